package io.ashlar.dataplane.store.file;

import io.ashlar.common.file.NativeFunction;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;

/**
 * A context of Linux native AIO whose reads signal an eventfd. Each read has a numbered slot with a
 * buffer. One thread may {@link #submit} while another uses the other methods.
 */
final class SignallingQueue {
    static final int SLOTS = 64;
    static final int SLOT_BYTES = 24 << 10; // the longest range, in whole sectors of 4 KiB

    /** Receives the number of bytes that a slot's read has returned; negative after a failure. */
    interface Listener {
        void ended(int slot, long result);
    }

    private final Arena arena = Arena.ofShared(); // not freed by the garbage collector
    private final MemorySegment buffers =
            arena.allocate((long) SLOTS * SLOT_BYTES, NativeFile.PAGE);
    private final MemorySegment requests = arena.allocate(SLOTS * Aio.REQUEST_BYTES, Long.BYTES);
    private final MemorySegment pointers = arena.allocate(JAVA_LONG, SLOTS);
    private final MemorySegment events = arena.allocate(SLOTS * Aio.EVENT_BYTES, Long.BYTES);
    private final MemorySegment noTimeout = arena.allocate(JAVA_LONG, 2);
    private final int eventDescriptor;
    private final long context;

    SignallingQueue() throws IOException {
        MemorySegment made = arena.allocate(JAVA_LONG);
        eventDescriptor = (int) NativeFunction.named("eventfd").call(0, NativeFile.CLOSE_ON_EXEC);
        if (eventDescriptor < 0 || Aio.SETUP.with(SLOTS, made.address(), 0, 0, 0) != 0) {
            int error = NativeFunction.errno();
            NativeFile.close(eventDescriptor);
            arena.close();
            throw new IOException(
                    "errno " + error + "; check the limits on open files and fs.aio-max-nr");
        }
        context = made.get(JAVA_LONG, 0);
    }

    int eventDescriptor() {
        return eventDescriptor;
    }

    MemorySegment bytes(int slot, int skip, int length) {
        return buffers.asSlice((long) slot * SLOT_BYTES + skip, length);
    }

    /**
     * Describes a read that fails rather than wait for a lock, dirty pages or a full disk queue.
     */
    void prepare(int slot, int descriptor, long at, int length) {
        long request = (long) slot * Aio.REQUEST_BYTES;
        requests.set(JAVA_LONG, request + Aio.TAG, slot);
        requests.set(JAVA_INT, request + Aio.READ_FLAGS, Aio.RWF_NOWAIT);
        requests.set(JAVA_SHORT, request + Aio.OPCODE, Aio.PREAD);
        requests.set(JAVA_INT, request + Aio.DESCRIPTOR, descriptor);
        requests.set(JAVA_LONG, request + Aio.ADDRESS, bytes(slot, 0, length).address());
        requests.set(JAVA_LONG, request + Aio.LENGTH, length);
        requests.set(JAVA_LONG, request + Aio.OFFSET, at);
        requests.set(JAVA_INT, request + Aio.FLAGS, Aio.IOCB_FLAG_RESFD);
        requests.set(JAVA_INT, request + Aio.EVENT_DESCRIPTOR, eventDescriptor);
    }

    /**
     * Returns how many reads the kernel has accepted, counted from the first. It may block on the
     * file system's metadata.
     */
    int submit(List<Integer> slots) {
        for (int i = 0; i < slots.size(); i++) {
            pointers.setAtIndex(
                    JAVA_LONG, i, requests.address() + (long) slots.get(i) * Aio.REQUEST_BYTES);
        }
        return (int) Math.max(0, Aio.SUBMIT.with(context, slots.size(), pointers.address(), 0, 0));
    }

    /** Reports all reads that have ended, without waiting. */
    void collect(Listener listener) {
        long ended = Aio.GET_EVENTS.with(context, 0, SLOTS, events.address(), noTimeout.address());
        for (long event = 0; event < ended * Aio.EVENT_BYTES; event += Aio.EVENT_BYTES) {
            listener.ended(
                    (int) events.get(JAVA_LONG, event + Aio.TAG),
                    events.get(JAVA_LONG, event + Aio.RESULT));
        }
    }

    /**
     * Waits for the reads in flight, and frees the memory unless the kernel may still write to it.
     */
    void close() {
        if (Aio.DESTROY.with(context, 0, 0, 0, 0) == 0) {
            arena.close();
        }
        NativeFile.close(eventDescriptor);
    }
}
