package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.ReadLoop;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.FetchedPage;
import io.ashlar.dataplane.store.log.state.LogRange;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.PendingChanges;
import io.ashlar.dataplane.store.log.write.LogTail;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves short reads, also of snapshots, without the device thread. The submitting thread looks up
 * the blocks and answers from the page cache, or on a miss hands the read to {@link DirectReads} or
 * {@link DiskReads}. The submitting thread never waits for the disk or for the device thread. If
 * any check below fails, the read is repeated on the device thread.
 *
 * <p>A read returns the data that the block map pointed to at some moment between request and
 * reply, for these reasons:
 *
 * <ol>
 *   <li>The read overtakes no earlier change. It proceeds only if {@link PendingChanges} shows no
 *       unanswered change to the pages being read, and none to the mirror as a whole, such as its
 *       creation or deletion. A change that has been answered is already in the map and in the
 *       file. A read may overtake other reads, syncs and all other requests.
 *   <li>The read sees a consistent map, because {@link MapSeqLock} validates the lookup. A map page
 *       that is not in memory may be read first ({@link MapPageReads}). All checks then start
 *       again, and include that this copy is still current.
 *   <li>The data has been written to the file. After the lookup, the read checks that {@code
 *       LogTail.maybeUnwritten} is false for the data's offset. That method returns true from
 *       before any map points to the offset until the data has been written. This check matters for
 *       blocks that garbage collection is moving.
 *   <li>The data has not been overwritten. A reused segment gets a new generation number before its
 *       first write, and the read compares the generation before and after reading. Reads therefore
 *       need not pin segments, and never delay garbage collection.
 *   <li>The device had not failed when the lookup began, and stays open until the read ends.
 *       Closing first refuses new reads, and then waits for all readers and disk reads.
 * </ol>
 *
 * <p>This argument does not rely on checksums, but they are still verified (protocol.md, guarantee
 * P10), with the block's tag if only its location is in memory. The device thread handles checksum
 * mismatches and lost blocks.
 */
public final class FastPathReads implements AutoCloseable {

    private final Device device;
    private final LogTail tail;
    private final BooleanSupplier failed;
    private final DiskReads disk;
    private final DirectReads direct;
    private final MapPageReads mapPages;
    private final CacheAdmission admission = new CacheAdmission();
    private final Fallback fallback;
    private final @Nullable CachedBytes cache;
    private volatile boolean closed;

    /** Receives the reads that must be repeated on the device thread. */
    public interface Fallback {
        void read(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply);
    }

    public FastPathReads(
            Device device,
            LogTail tail,
            BooleanSupplier failed,
            DiskReads disk,
            DirectReads direct,
            Fallback fallback) {
        this.device = device;
        this.tail = tail;
        this.failed = failed;
        this.disk = disk;
        this.direct = direct;
        this.mapPages = new MapPageReads(device, direct);
        this.fallback = fallback;
        this.cache = device.cached;
    }

    /**
     * Tries to serve a request. Returns false if the caller must submit it to the device thread.
     * Thread-safe.
     *
     * @param loop the event loop of the caller, if that can read from the disk
     */
    public boolean take(
            MirrorId id,
            StoreRequest request,
            Consumer<StoreAnswer> reply,
            @Nullable ReadLoop loop) {
        ShortRead query = ShortRead.of(request);
        return query != null && take(id, query, reply, loop, null);
    }

    private boolean take(
            MirrorId id,
            ShortRead query,
            Consumer<StoreAnswer> reply,
            @Nullable ReadLoop loop,
            @Nullable FetchedPage fetched) {
        PendingChanges pending = device.pendingByMirror.known(id);
        if (cache == null || pending == null) {
            return false;
        }
        Lookup lookup;
        pending.enter();
        try {
            MirrorState mirror = readableMirror(pending, query.range());
            if (mirror == null) {
                return false;
            }
            lookup = Lookup.of(device, mirror, query, fetched);
            if (lookup == null) {
                return loop != null
                        && fetched == null
                        && mapPages.fetch(
                                loop,
                                mirror.map,
                                query.range(),
                                page -> resume(id, query, reply, loop, page));
            }
            // A dropped mirror loses its blocks before the drop is answered.
            if (pending.mirror() != mirror || maybeUnwritten(lookup.read())) {
                return false;
            }
            if (!query.statusOnly() && !lookup.read().runCached(cache)) {
                DiskRead miss = new DiskRead(id, query.request(), lookup, reply);
                if (loop == null || !miss.fetchDirectly(loop)) {
                    disk.add(miss);
                }
                return true;
            }
        } catch (OutOfMemoryError _) {
            return false; // nothing has taken the read yet
        } finally {
            pending.leave();
        }
        if (!lookup.isValid()) {
            return false;
        }
        if (!query.statusOnly() && lookup.read().dataBytes() > 0) {
            admission.hit();
        }
        reply.accept(lookup.answer()); // after leave(): the reply may close the device
        return true;
    }

    private void resume(
            MirrorId id,
            ShortRead query,
            Consumer<StoreAnswer> reply,
            ReadLoop loop,
            Optional<FetchedPage> page) {
        if (page.isEmpty() || !take(id, query, reply, loop, page.get())) {
            fallback.read(id, query.request(), reply);
        }
    }

    private @Nullable MirrorState readableMirror(PendingChanges pending, BlockRange range) {
        if (closed || failed.getAsBoolean() || !pending.settled(range)) {
            return null;
        }
        MirrorState mirror = pending.mirror();
        return mirror != null && mirror.contains(range) ? mirror : null;
    }

    private boolean maybeUnwritten(BlockRead read) {
        for (long at : read.locations()) {
            if (at != 0 && tail.maybeUnwritten(at)) {
                return true;
            }
        }
        return false;
    }

    /** A read that missed the page cache. */
    private final class DiskRead implements DiskReads.Read {

        private final MirrorId id;
        private final StoreRequest request;
        private final Lookup lookup;
        private final Consumer<StoreAnswer> reply;
        private boolean readable = true;

        DiskRead(MirrorId id, StoreRequest request, Lookup lookup, Consumer<StoreAnswer> reply) {
            this.id = id;
            this.request = request;
            this.lookup = lookup;
            this.reply = reply;
        }

        boolean fetchDirectly(ReadLoop loop) {
            BlockRead.Piece first = lookup.read().missingPieces(CachedBytes.MOST).getFirst();
            return !admission.admits(new LogRange(first.at(), first.length()))
                    && direct.fetch(loop, lookup.read(), this::fetchedDirectly);
        }

        /** Only a read through the page cache can declare a block bad. */
        private void fetchedDirectly() {
            if (lookup.read().isComplete()) {
                answer();
            } else {
                disk.add(this);
            }
        }

        @Override
        public boolean begin() {
            return cache != null && lookup.read().fetch(cache);
        }

        @Override
        public void finish() {
            readable = false;
            try {
                lookup.read().run();
                readable = true;
            } catch (IOException e) {
                // The device thread repeats the read, and reports any error.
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

    /** Returns whether disk reads are in flight. */
    public boolean busy() {
        return direct.busy() || disk.busy(); // in the order in which a read passes them
    }

    /** Refuses all further reads. */
    public void refuse() {
        closed = true;
    }

    /** After {@link #refuse}, waits for all lookups to end. Disk reads may still be in flight. */
    public void awaitLast() {
        device.pendingByMirror.awaitEmpty();
    }

    /** Stops the read threads. No read may be in flight. */
    @Override
    public void close() {
        disk.close();
    }
}
