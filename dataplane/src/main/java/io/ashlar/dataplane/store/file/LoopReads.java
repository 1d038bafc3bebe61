package io.ashlar.dataplane.store.file;

import io.ashlar.common.error.Reason;
import io.ashlar.dataplane.store.ReadLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The direct reads of one event loop, for all devices. It submits the reads of an iteration
 * together, in one call for each file, so that a disk that blocks the call holds up only its own
 * reads. Runs on the loop, except for that call.
 */
final class LoopReads {
    private static final Logger LOG = LoggerFactory.getLogger(LoopReads.class);

    /** The caller wants {@code length} bytes, {@code skip} bytes into the first sector. */
    private record Read(int skip, int length, AsyncReader.Listener ended) {}

    private final ReadLoop loop;
    private final @Nullable Read[] reads = new Read[SignallingQueue.SLOTS];
    private final BitSet used = new BitSet();

    /** The slots to submit, by file descriptor. */
    private final Map<Integer, List<Integer>> unsubmitted = new HashMap<>();

    /** Null if the system has refused it, or the loop has ended. */
    private @Nullable SignallingQueue queue;

    LoopReads(ReadLoop loop) {
        this.loop = loop;
        try {
            SignallingQueue opened = new SignallingQueue();
            queue = opened;
            if (!loop.watch(
                    opened.eventDescriptor(),
                    () -> opened.collect((slot, result) -> end((int) slot, result)),
                    this::close)) {
                close();
            }
        } catch (IOException | OutOfMemoryError e) {
            LOG.warn(
                    "an event loop cannot use direct reads, and uses the page cache: {}",
                    Reason.of(e));
        }
    }

    /** Returns a reader for a file that is open for direct I/O. */
    static AsyncReader of(NativeFile file, CachedFile.InFlightWrites writes) {
        int sector = file.directAlignment();
        return (loop, at, length, ended) -> {
            int skip = (int) (at % sector);
            int whole = Math.ceilDiv(skip + length, sector) * sector;
            return whole <= SignallingQueue.SLOT_BYTES
                    && !writes.test(at - skip, whole)
                    && loop.shared(LoopReads.class, LoopReads::new)
                            .add(
                                    file.descriptor(),
                                    at - skip,
                                    whole,
                                    new Read(skip, length, ended));
        };
    }

    private boolean add(int descriptor, long at, int length, Read read) {
        int slot = used.nextClearBit(0);
        if (queue == null || slot == reads.length) {
            return false;
        }
        queue.prepare(slot, descriptor, at, length);
        if (!unsubmitted.containsKey(descriptor)) {
            loop.execute(() -> schedule(descriptor));
        }
        unsubmitted.computeIfAbsent(descriptor, _ -> new ArrayList<>()).add(slot);
        reads[slot] = read;
        used.set(slot);
        return true;
    }

    private void schedule(int descriptor) {
        List<Integer> slots = unsubmitted.remove(descriptor);
        if (slots != null) {
            loop.lendSoon(() -> submit(slots), () -> fail(slots));
        }
    }

    private void submit(List<Integer> slots) {
        int accepted = queue == null ? slots.size() : queue.submit(slots);
        if (accepted < slots.size()) {
            loop.execute(() -> fail(slots.subList(accepted, slots.size())));
        }
    }

    private void fail(List<Integer> slots) {
        slots.forEach(slot -> end(slot, -1));
    }

    private void end(int slot, long result) {
        Read read = reads[slot];
        if (read == null) {
            return; // close() has ended it
        }
        try {
            read.ended.accept(
                    queue != null && result >= read.skip + read.length
                            ? queue.bytes(slot, read.skip, read.length)
                            : null);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("cannot deliver the result of a read", e);
        } finally {
            reads[slot] = null;
            used.clear(slot);
        }
    }

    private void close() {
        if (queue != null) {
            queue.close();
            queue = null;
            fail(used.stream().boxed().toList());
        }
    }
}
