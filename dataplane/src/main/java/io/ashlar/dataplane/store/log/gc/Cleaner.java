package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.PayloadBlocks;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.SegmentReader;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.StoredPage;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.LogTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The log's garbage collector. It picks a segment (the victim) and appends that segment's live data
 * to the log again, so that the next checkpoint can free the segment. It works record by record on
 * the device thread, between requests.
 *
 * <p>Live data consists of:
 *
 * <ul>
 *   <li>the blocks that a block map points to;
 *   <li>the complete records of changes that the mirror does not yet know to be committed, because
 *       a new coordinator may need to replay them on other mirrors;
 *   <li>the stored pages of the block maps.
 * </ul>
 *
 * <p>Victims are chosen by the cost-benefit policy of Rosenblum and Ousterhout, The Design and
 * Implementation of a Log-Structured File System, section 3.5: the space gained, times the age,
 * divided by the bytes moved.
 */
public final class Cleaner {

    private static final long RECORD_COST = 512;

    /** The budget charged for loading a map page, which takes about 0.1 ms. */
    private static final long FETCH_COST = 64 << 10;

    /** A record is split to fill the current segment only if at least this much of it remains. */
    private static final long MIN_SPLIT_BYTES = 64 << 10;

    private final Device device;
    private final LogTail tail;
    private final Appender appender;

    private Optional<Victim> victim = Optional.empty();
    private long movedBytes;

    private static final class Victim {
        final int segment;
        final long generation;
        final SegmentReader reader;
        long at;

        Victim(int segment, long generation, SegmentReader reader, long at) {
            this.segment = segment;
            this.generation = generation;
            this.reader = reader;
            this.at = at;
        }
    }

    public Cleaner(Device device, LogTail tail, Appender appender) {
        this.device = device;
        this.tail = tail;
        this.appender = appender;
    }

    /** Returns the bytes of block data moved since the device was opened. */
    long movedBytes() {
        return movedBytes;
    }

    boolean active() {
        return victim.isPresent();
    }

    /** Returns whether a segment with a utilization of at most {@code full} can be cleaned. */
    boolean mayPick(double full) {
        long now = tail.position().generation();
        for (int i = 0; i < device.segments.count(); i++) {
            if (device.segments.cleanable(i, now, full)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Starts on the best segment with a utilization of at most {@code full}; false if there is
     * none.
     */
    public boolean pick(double full) {
        long now = tail.position().generation();
        int best = -1;
        double bestScore = 0;
        for (int i = 0; i < device.segments.count(); i++) {
            double score = device.segments.cleanable(i, now, full) ? score(i, now) : 0;
            if (score > bestScore) {
                best = i;
                bestScore = score;
            }
        }
        if (best >= 0) {
            begin(best);
        }
        return best >= 0;
    }

    /**
     * Returns the highest cleanable segment from {@code first} on, within the utilization limit.
     */
    OptionalInt last(int first, double full) {
        long now = tail.position().generation();
        return IntStream.iterate(device.segments.count() - 1, i -> i >= first, i -> i - 1)
                .filter(i -> device.segments.cleanable(i, now, full))
                .findFirst();
    }

    /** Starts cleaning a segment. */
    void begin(int segment) {
        long start = device.segments.start(segment);
        SegmentReader reader =
                new SegmentReader(
                        device.readable,
                        start + device.segments.segmentBytes(),
                        device.segments.salt(segment));
        long generation = device.segments.generation(segment);
        victim =
                Optional.of(
                        new Victim(segment, generation, reader, start + device.superblock.unit()));
    }

    private double score(int segment, long now) {
        double used = device.segments.used(segment);
        double age = now - device.segments.generation(segment);
        return (1 - used) * age / (1 + used);
    }

    /** Moves about {@code budget} bytes, or fewer if map pages must be loaded. */
    public void step(long budget) throws IOException {
        step(budget, Long.MAX_VALUE);
    }

    /**
     * Like {@link #step(long)}, but also scans at most about {@code distance} bytes, live or dead.
     */
    void step(long budget, long distance) throws IOException {
        long left = budget;
        long passed = 0;
        while (left > 0 && passed < distance && victim.isPresent()) {
            Victim v = victim.get();
            Optional<RecordFrame> frame = v.reader.record(v.at);
            if (frame.isEmpty()) {
                // This is the end of the segment, or a damaged record. Live data after a damaged
                // record stays where it is, and keeps the segment in use.
                device.segments.cleaned(v.segment, v.generation);
                victim = Optional.empty();
                return;
            }
            long fetches = device.cache.fetches();
            long moved = move(v.reader, frame.get(), v.at);
            movedBytes += moved;
            left -= RECORD_COST + moved;
            left -= (device.cache.fetches() - fetches) * FETCH_COST;
            v.at += frame.get().recordBytes();
            passed += frame.get().recordBytes();
        }
    }

    private long move(SegmentReader reader, RecordFrame frame, long at) throws IOException {
        LogRecord record = frame.record();
        MirrorState mirror = device.mirrors.get(new MirrorId(record.owner().mirror()));
        if (mirror == null || !mirror.row.owner().equals(record.owner())) {
            return 0;
        }
        long payloadAt = at + RecordFrame.payloadOffset(frame.bodyBytes());
        if (record.type().isOfMap()) {
            BlockMap map = mirror.versions.map(record.layer());
            if (map != null) {
                markForRewrite(map, record, payloadAt);
            }
            return 0;
        }
        if (isTail(mirror, record, at) && reader.payloadIsIntact(frame, at)) {
            return moveChange(mirror, frame, payloadAt);
        }
        return moveBlocks(mirror, record, payloadAt);
    }

    /** If the map still refers to this record, makes the next checkpoint store a new copy. */
    private void markForRewrite(BlockMap map, LogRecord record, long payloadAt) {
        int number = (int) record.first();
        if (record.type() == RecordType.MAP_INDEX) {
            MapRoot.IndexPart part = map.index().part(number);
            if (part != null && part.at() == payloadAt) {
                map.index().touch(number);
                appender.changed();
            }
            return;
        }
        StoredPage stored = map.index().get(number);
        if (stored == null) {
            return;
        }
        if (stored.at() == payloadAt) {
            map.markForRewrite(number);
            appender.changed();
        } else if (stored.changesAt() == payloadAt) {
            map.markChangesForRewrite(number);
            appender.changed();
        }
    }

    private static boolean isTail(MirrorState mirror, LogRecord record, long at) {
        return switch (record.type()) {
            case WRITE, ZERO, CUT, TAIL ->
                    mirror.tail.contains(record.position().seq())
                            && mirror.tail.at(record.position().seq()) == at;
            case COPY, RELOCATE, REPAIR, RESYNC, KEEP, MAP_PAGE, MAP_CHANGES, MAP_INDEX -> false;
        };
    }

    private long moveChange(MirrorState mirror, RecordFrame frame, long payloadAt)
            throws IOException {
        LogRecord r = frame.record();
        byte[] payload = new byte[frame.payloadBytes()];
        if (device.readable.read(ByteBuffer.wrap(payload), payloadAt) < payload.length) {
            return moveBlocks(mirror, r, payloadAt);
        }
        appender.append(
                mirror,
                new LogRecord(
                        RecordType.TAIL,
                        r.trim(),
                        r.owner(),
                        r.position(),
                        r.first(),
                        r.blocks(),
                        r.floor(),
                        r.body()),
                payload);
        return payload.length;
    }

    private long moveBlocks(MirrorState mirror, LogRecord record, long payloadAt)
            throws IOException {
        long[] blocks = PayloadBlocks.of(record);
        long moved = 0;
        int i = 0;
        while (i < blocks.length) {
            int page = (int) (blocks[i] / Blocks.PER_PAGE);
            int end = i + 1;
            while (end < blocks.length && blocks[end] / Blocks.PER_PAGE == page) {
                end++;
            }
            moved += movePage(mirror, page, blocks, i, end, payloadAt);
            i = end;
        }
        return moved;
    }

    /**
     * Moves the live blocks among {@code blocks[from..to)}, which belong to one page. If the new
     * record does not fit into the rest of the current segment, it is split in two. Without
     * splitting, the unused ends of small segments could waste as much space as cleaning frees.
     */
    private long movePage(
            MirrorState mirror, int pageIndex, long[] blocks, int from, int to, long payloadAt)
            throws IOException {
        ByteBuffer body =
                ByteBuffer.allocate((to - from) * BlockEntry.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer payload = ByteBuffer.allocate((to - from) << Blocks.SHIFT);
        byte[] block = new byte[Blocks.SIZE];
        long moved = 0;
        for (int i = from; i < to; i++) {
            int index = BlockMap.indexOf(blocks[i]);
            long at = payloadAt + ((long) i << Blocks.SHIFT);
            MapPage page = mirror.versions.pagePointingTo(blocks[i], at);
            if (page == null) {
                continue;
            }
            if (device.readable.read(ByteBuffer.wrap(block), at) < Blocks.SIZE) {
                continue; // keep the block and its segment: a later read may succeed
            }
            boolean whole = Checksum.ofBlock(block, 0) == page.checksum(index);
            if (fillsSegment(body.position(), payload.position())) {
                moved += relocate(mirror, pageIndex, body, payload);
            }
            // A damaged block is not moved. It is marked lost, so that reads report it.
            byte kind = whole ? BlockEntry.DATA : BlockEntry.LOST;
            new BlockEntry(index, kind, whole ? page.checksum(index) : 0, page.seq(index))
                    .write(body);
            if (whole) {
                payload.put(block);
            }
        }
        return moved + relocate(mirror, pageIndex, body, payload);
    }

    private boolean fillsSegment(int bodyBytes, int payloadBytes) {
        long more = tail.paddedBytes(bodyBytes + BlockEntry.BYTES, payloadBytes + Blocks.SIZE);
        return bodyBytes > 0
                && tail.remainingBytes() >= MIN_SPLIT_BYTES
                && more > tail.remainingBytes();
    }

    private long relocate(MirrorState mirror, int page, ByteBuffer body, ByteBuffer payload)
            throws IOException {
        byte[] entries = taken(body);
        byte[] blocks = taken(payload);
        if (entries.length > 0) {
            LogRecord record =
                    new LogRecord(
                            RecordType.RELOCATE,
                            false,
                            mirror.row.owner(),
                            Position.START,
                            page,
                            entries.length / BlockEntry.BYTES,
                            0,
                            entries);
            appender.append(mirror, record, blocks);
        }
        return blocks.length;
    }

    private static byte[] taken(ByteBuffer from) {
        byte[] bytes = new byte[from.position()];
        from.flip().get(bytes);
        from.clear();
        return bytes;
    }
}
