package io.ashlar.dataplane.store.file;

import io.ashlar.common.file.NativeFunction;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    private final Arena arena = Arena.ofShared(); // not freed by the garbage collector
    private final MemorySegment buffers =
            arena.allocate((long) SLOTS * SLOT_BYTES, NativeFile.PAGE);
    private final int eventDescriptor;
    private final AioContext context;

    SignallingQueue() throws IOException {
        eventDescriptor = (int) NativeFunction.named("eventfd").call(0, NativeFile.CLOSE_ON_EXEC);
        try {
            if (eventDescriptor < 0) {
                throw new IOException(
                        "eventfd failed with errno "
                                + NativeFunction.errno()
                                + "; check the limit on open files");
            }
            context = new AioContext(SLOTS);
        } catch (IOException e) {
            NativeFile.close(eventDescriptor);
            arena.close();
            throw e;
        }
        context.makeNonBlocking(eventDescriptor);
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
        context.prepare(slot, slot, AioContext.PREAD, descriptor, bytes(slot, 0, length), at);
    }

    /**
     * Returns how many reads the kernel has accepted, counted from the first. It may block on the
     * file system's metadata.
     */
    int submit(List<Integer> slots) {
        return context.submit(slots.size(), slots::get);
    }

    /** Reports all reads that have ended, with their slots as tags. It does not wait. */
    void collect(AioContext.Listener listener) {
        try {
            int _ = context.collect(0, listener);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits for the reads in flight, and frees the memory unless the kernel may still write to it.
     */
    void close() {
        if (context.destroy()) {
            arena.close();
        }
        NativeFile.close(eventDescriptor);
    }
}
