package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.PendingChanges;
import io.ashlar.dataplane.store.log.write.LogTail;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Short reads that need not pass by the device's thread: looked up by whoever submits them,
 * answered on the spot from the page cache, else by {@link DiskReads}. What a submitting thread
 * does here never waits, neither for the disk nor for the device's thread. Whenever something is
 * not as it should be the read is left to the device's thread, which has the last word.
 *
 * <p>Why the bytes are those that the map named at some moment between question and answer:
 *
 * <ol>
 *   <li>Nothing submitted before is overtaken: changes of the same pages, of the whole mirror, its
 *       making and its end count in its {@link PendingChanges} until they are answered, and then
 *       they are in the map and in the file. Reads may overtake each other, syncs and the rest.
 *   <li>What was seen of the map belongs together, though pages come, go and change meanwhile: the
 *       {@code MapSeqLock} is even and the same before and after.
 *   <li>The bytes are in the file: {@code LogTail.maybeUnwritten} is asked after the map, and turns
 *       true before the map names a place and false after the write. That matters for what the
 *       cleaner moves and other mirrors append.
 *   <li>They are still there: a segment that is used again has another generation before the first
 *       byte of it is written. It is compared with that of the look-up after the bytes were read.
 *       So no segment is pinned, and one that is read does not keep the cleaner waiting.
 *   <li>The device has not failed when the look-up begins, and is not closed before its end: who
 *       closes forbids it first, then waits until every lane is empty and the disk's reads are
 *       done.
 * </ol>
 *
 * <p>All of it holds without the checksum, which is verified nevertheless (P10). A block that does
 * not match it, and one whose bytes are known to be lost, is for the device's thread to judge.
 */
public final class FastPathReads implements AutoCloseable {

    private static final int MAX_BLOCKS = CachedBytes.MOST / Blocks.SIZE;

    private final Device device;
    private final LogTail tail;
    private final BooleanSupplier failed;
    private final DiskReads disk;
    private final Fallback fallback;
    private final @Nullable CachedBytes cache;
    private volatile boolean closed;

    /** Takes reads that cannot be answered here. */
    public interface Fallback {
        void read(MirrorId mirror, StoreRequest.Read request, Consumer<StoreAnswer> reply);
    }

    public FastPathReads(
            Device device,
            LogTail tail,
            BooleanSupplier failed,
            DiskReads disk,
            Fallback fallback) {
        this.device = device;
        this.tail = tail;
        this.failed = failed;
        this.disk = disk;
        this.fallback = fallback;
        this.cache = device.cached;
    }

    /** Takes a read, from any thread; false if it is for the device's thread. */
    public boolean take(MirrorId id, StoreRequest.Read request, Consumer<StoreAnswer> reply) {
        PendingChanges pending = device.pendingByMirror.known(id);
        if (cache == null || pending == null || request.range().count() > MAX_BLOCKS) {
            return false;
        }
        Lookup lookup;
        pending.enter();
        try {
            lookup = closed ? null : lookup(pending, request.range());
            if (lookup != null && !lookup.read.runCached(cache)) {
                disk.add(new DiskRead(id, request, lookup, reply));
                return true;
            }
        } finally {
            pending.leave();
        }
        if (lookup == null || !lookup.isValid()) {
            return false;
        }
        reply.accept(
                lookup.answer()); // outside the lane: it may do anything, close the device even
        return true;
    }

    private @Nullable Lookup lookup(PendingChanges pending, BlockRange range) {
        if (failed.getAsBoolean() || !pending.settled(range)) {
            return null;
        }
        MirrorState mirror = pending.mirror();
        if (mirror == null || !mirror.contains(range)) {
            return null;
        }
        BlockRead read = new BlockRead(device.readable, range.count());
        long[] generations = new long[range.count()];
        long stamp = device.stamp.beginRead();
        for (int i = 0; i < range.count(); i++) {
            long block = range.first() + i;
            Optional<MapPage> page = mirror.map.peek(block);
            if (page.isEmpty()) {
                return null;
            }
            read.add(i, page.get(), BlockMap.indexOf(block));
            generations[i] = device.segments.generationAt(read.locations()[i]);
        }
        if (!read.allValid() || !device.stamp.validate(stamp) || pending.mirror() != mirror) {
            return null; // one that is dropped loses its blocks before anybody hears of it
        }
        for (long at : read.locations()) {
            if (at != 0 && tail.maybeUnwritten(at)) {
                return null;
            }
        }
        return new Lookup(read, generations);
    }

    /** What the map said, and of which use of its segments. */
    private final class Lookup {

        private final BlockRead read;
        private final long[] generations;

        Lookup(BlockRead read, long[] generations) {
            this.read = read;
            this.generations = generations;
        }

        /** Whether the bytes that were read since are the right ones. */
        boolean isValid() {
            VarHandle.loadLoadFence();
            for (int i = 0; i < generations.length; i++) {
                if (device.segments.generationAt(read.locations()[i]) != generations[i]) {
                    return false;
                }
            }
            return read.allValid();
        }

        StoreAnswer answer() {
            return new StoreAnswer.Blocks(new Payload(read.bytes(), read.checksums()));
        }
    }

    /** A read some of whose bytes the disk has to fetch. */
    private final class DiskRead implements DiskReads.Read {

        private final MirrorId id;
        private final StoreRequest.Read request;
        private final Lookup lookup;
        private final Consumer<StoreAnswer> reply;
        private boolean readable = true;

        DiskRead(
                MirrorId id,
                StoreRequest.Read request,
                Lookup lookup,
                Consumer<StoreAnswer> reply) {
            this.id = id;
            this.request = request;
            this.lookup = lookup;
            this.reply = reply;
        }

        @Override
        public boolean begin() {
            return cache != null && lookup.read.fetch(cache);
        }

        @Override
        public void finish() {
            readable = false;
            try {
                lookup.read.run();
                readable = true;
            } catch (IOException e) {
                // the device's thread reads it again, and judges
            }
        }

        @Override
        public void answer() {
            if (readable && lookup.isValid()) {
                reply.accept(lookup.answer());
            } else {
                fallback.read(id, request, reply);
            }
        }
    }

    /** Whether reads that were taken are not answered. */
    public boolean busy() {
        return disk.busy();
    }

    /** Takes no more. */
    public void refuse() {
        closed = true;
    }

    /** After {@link #refuse}: when this returns nobody looks any more, but the disk may be busy. */
    public void awaitLast() {
        device.pendingByMirror.awaitEmpty();
    }

    /** When nothing is under way any more. */
    @Override
    public void close() {
        disk.close();
    }
}
