package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.LogTail;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Serves the block reads that do not take the fast path. It looks up the blocks on the device
 * thread, and answers a short read from the page cache if it can. Otherwise it pins the blocks'
 * segments so that they are not reused, and reads the blocks in an {@link IoTask}.
 */
public final class Reads {

    private final Device device;
    private final LogTail tail;
    private final IoTaskRunner ioTasks;
    private final KnownDamage known;
    private final DirectReads direct;
    private final AtomicInteger longReads = new AtomicInteger();

    private boolean probing;

    public Reads(Device device, LogTail tail, IoTaskRunner ioTasks, DirectReads direct) {
        this.device = device;
        this.tail = tail;
        this.ioTasks = ioTasks;
        this.known = new KnownDamage(device);
        this.direct = direct;
    }

    public void blocks(MirrorState mirror, BlockRange range, Consumer<StoreAnswer> reply)
            throws IOException {
        BlockRead read = new BlockRead(device.readable, range.count());
        for (int i = 0; i < range.count(); i++) {
            long block = range.first() + i;
            read.add(i, mirror.map.pageOf(block), BlockMap.indexOf(block));
        }
        start(mirror, range, read, reply);
    }

    private void start(
            MirrorState mirror, BlockRange range, BlockRead read, Consumer<StoreAnswer> reply)
            throws IOException {
        if (!read.isShort() && read.isScattered()) {
            mirror.scattered.set(
                    (int) (range.first() / Blocks.PER_PAGE),
                    (int) Math.ceilDiv(range.end(), Blocks.PER_PAGE));
        }
        MirrorId id = mirror.row.id();
        start(read, () -> reportingDamage(id, answer(range, read)), reply);
    }

    private static StoreAnswer answer(BlockRange range, BlockRead read) {
        return answer(
                read,
                i -> range.first() + i,
                () -> new StoreAnswer.Blocks(new Payload(read.bytes(), read.checksums())));
    }

    /** Reads blocks from a snapshot. The mirror must have that snapshot. */
    public void asOf(MirrorState mirror, Cut cut, BlockRange range, Consumer<StoreAnswer> reply)
            throws IOException {
        BlockRead read = new BlockRead(device.readable, range.count());
        for (int i = 0; i < range.count(); i++) {
            long block = range.first() + i;
            read.add(i, mirror.versions.asOf(block, cut.at().seq()), BlockMap.indexOf(block));
        }
        start(mirror, range, read, reply);
    }

    private StoreAnswer reportingDamage(MirrorId mirror, StoreAnswer answer) {
        if (answer instanceof StoreAnswer.Corrupt corrupt) {
            Arrays.stream(corrupt.bad())
                    .mapToInt(block -> (int) (block / Blocks.PER_PAGE))
                    .distinct()
                    .forEach(page -> device.damage.suspect(mirror, page));
        } else if (answer instanceof StoreAnswer.Image(PageImage image) && hasLostVersion(image)) {
            device.damage.suspect(mirror, image.page());
        }
        return answer;
    }

    private static boolean hasLostVersion(PageImage image) {
        return Arrays.stream(image.lostMask()).anyMatch(word -> word != 0);
    }

    /** Asks for a scrub of the page if a repair or a copy may have changed its bad blocks. */
    public void appended(MirrorId mirror, JournalRecord record) {
        if (record instanceof JournalRecord.CopyPage(PageImage image)
                && (known.has(mirror, image.page()) || hasLostVersion(image))) {
            device.damage.suspect(mirror, image.page());
        } else if (record instanceof JournalRecord.CopyZeros(ZeroRun run)) {
            known.forget(mirror, run.firstPage(), run.firstPage() + run.pages());
        } else if (record instanceof JournalRecord.Repair repair) {
            device.damage.suspect(mirror, (int) (repair.block() / Blocks.PER_PAGE));
        }
    }

    public KnownDamage knownDamage() {
        return known;
    }

    public void image(MirrorState mirror, int page, long[] mask, Consumer<StoreAnswer> reply)
            throws IOException {
        PageImageBuilder builder = new PageImageBuilder(mirror, page, mask);
        BlockRead read = builder.read(device.readable);
        MirrorId id = mirror.row.id();
        start(read, () -> reportingDamage(id, builder.answer(read)), reply);
    }

    /** Measures the disk's latency with one read, unless such a read is in flight. */
    public void probe() {
        if (!probing) {
            probing = true;
            ioTasks.background(new LatencyProbe(device, () -> probing = false));
        }
    }

    /** Scrubs one page of a mirror, reading from the disk. */
    public void verify(MirrorState mirror, int page, Consumer<StoreAnswer> reply)
            throws IOException {
        tail.flush();
        PageScrub scrub = new PageScrub(device, mirror, page, known, reply);
        if (scrub.needsIo()) {
            ioTasks.background(scrub);
        } else {
            scrub.done();
        }
    }

    private void start(BlockRead read, Supplier<StoreAnswer> answer, Consumer<StoreAnswer> reply)
            throws IOException {
        boolean anywhere = false;
        boolean buffered = false;
        for (long at : read.locations()) {
            anywhere |= at != 0;
            buffered |= at != 0 && tail.buffered(at);
        }
        if (buffered) {
            tail.flush();
        }
        CachedBytes cache = device.cached;
        if (anywhere && (cache == null || !read.isShort())) {
            ioTasks.read(new ReadTask(read, answer, reply));
        } else if (cache == null || read.runCached(cache)) {
            reply.accept(answer.get());
        } else {
            ioTasks.shortRead(new ReadTask(read, answer, reply));
        }
    }

    /** Returns the result of {@code ifValid}, or {@code Corrupt} if any block is damaged. */
    static StoreAnswer answer(
            BlockRead read, LongUnaryOperator blockOf, Supplier<StoreAnswer> ifValid) {
        int[] bad = read.bad();
        if (bad.length == 0) {
            return ifValid.get();
        }
        return new StoreAnswer.Corrupt(
                Arrays.stream(bad).mapToLong(i -> blockOf.applyAsLong(i)).toArray(),
                Arrays.stream(bad).mapToLong(read::seq).toArray());
    }

    private final class ReadTask implements IoTask {

        private final BlockRead read;
        private final Supplier<StoreAnswer> answer;
        private final Consumer<StoreAnswer> reply;
        private boolean answered;

        ReadTask(BlockRead read, Supplier<StoreAnswer> answer, Consumer<StoreAnswer> reply) {
            this.read = read;
            this.answer = answer;
            this.reply = reply;
            device.segments.pin(read.locations());
        }

        @Override
        public boolean begin() {
            return device.cached != null && read.fetch(device.cached);
        }

        /** Replies from the reading thread, which saves a handoff to the device thread. */
        @Override
        public void run() throws IOException {
            if (read.isShort()) {
                read.run();
            } else {
                runLong();
            }
            StoreAnswer found = answer.get();
            answered = true;
            reply.accept(found);
        }

        private void runLong() throws IOException {
            try {
                direct.fetch(read, longReads.getAndIncrement() == 0);
                if (device.cached == null) {
                    read.run();
                } else {
                    read.runConcurrently(device.cached);
                }
            } finally {
                longReads.decrementAndGet();
            }
        }

        @Override
        public void done() {
            device.segments.unpin(read.locations());
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }

        @Override
        public void failed(StoreAnswer.Failed failure) {
            device.segments.unpin(read.locations());
            if (!answered) {
                reply.accept(failure);
            }
        }
    }
}
