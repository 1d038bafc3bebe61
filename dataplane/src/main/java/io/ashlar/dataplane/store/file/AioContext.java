package io.ashlar.dataplane.store.file;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.ashlar.common.file.NativeFunction;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * A context of Linux native AIO, with a numbered slot for each request that can be submitted at
 * once. AIO is used because containers allow it, whereas they often forbid io_uring. The C library
 * does not wrap its system calls. One thread may {@link #submit} while another uses the other
 * methods.
 */
final class AioContext {

    static final short PREAD = 0;
    static final short PWRITE = 1;

    private static final NativeFunction SYSCALL = NativeFunction.named("syscall");
    private static final int IO_SETUP = NativeFile.ARM ? 0 : 206;
    private static final int IO_DESTROY = NativeFile.ARM ? 1 : 207;
    private static final int IO_SUBMIT = NativeFile.ARM ? 2 : 209;
    private static final int IO_GETEVENTS = NativeFile.ARM ? 4 : 208;

    // struct iocb
    private static final int REQUEST_BYTES = 64;
    private static final int TAG = 0;
    private static final int READ_FLAGS = 12;
    private static final int OPCODE = 16;
    private static final int DESCRIPTOR = 20;
    private static final int ADDRESS = 24;
    private static final int LENGTH = 32;
    private static final int OFFSET = 40;
    private static final int FLAGS = 56;
    private static final int EVENT_DESCRIPTOR = 60;
    private static final int RWF_NOWAIT = 8;
    private static final int IOCB_FLAG_RESFD = 1;

    // struct io_event, which also starts with the tag
    private static final int EVENT_BYTES = 32;
    private static final int RESULT = 16;

    private static final int INTERRUPTED = 4;

    /**
     * The magic numbers of ext4, XFS and btrfs, which keep the page cache coherent with direct I/O.
     * On FUSE, a read next to a direct write can leave stale data in the cache.
     */
    private static final Set<Long> COHERENT = Set.of(0xEF53L, 0x58465342L, 0x9123683EL);

    /** Receives completions. */
    interface Listener {
        /**
         * Called with a request's tag, and the number of bytes transferred or a negative number.
         */
        void ended(long tag, long result);
    }

    private final int slots;
    private final MemorySegment requests;
    private final MemorySegment pointers;
    private final MemorySegment events;
    private final MemorySegment noTimeout;
    private final long id;

    /**
     * Creates a context.
     *
     * @throws IOException if the kernel refuses another one
     */
    AioContext(int slots) throws IOException {
        Arena arena = Arena.ofAuto();
        this.slots = slots;
        requests = arena.allocate((long) slots * REQUEST_BYTES, Long.BYTES);
        pointers = arena.allocate(JAVA_LONG, slots);
        events = arena.allocate((long) slots * EVENT_BYTES, Long.BYTES);
        noTimeout = arena.allocate(JAVA_LONG, 2);
        MemorySegment made = arena.allocate(JAVA_LONG);
        if (SYSCALL.call(IO_SETUP, slots, made.address(), 0) != 0) {
            int error = NativeFunction.errno();
            throw new IOException(
                    "io_setup failed with errno " + error + "; check the limit fs.aio-max-nr");
        }
        id = made.get(JAVA_LONG, 0);
    }

    /**
     * Returns {@code file} if AIO may be used on it, and closes it otherwise.
     *
     * @throws IOException if the architecture or file system is not supported
     */
    static NativeFile supported(NativeFile file) throws IOException {
        try {
            if (!NativeFile.ARM && !NativeFile.X86) {
                throw new IOException("Linux AIO is supported only on x86-64 and AArch64");
            }
            if (!COHERENT.contains(file.fileSystem())) {
                throw new IOException("the file system is not ext4, XFS or btrfs");
            }
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Describes the request of a slot: {@link #PREAD} or {@link #PWRITE} of native memory. */
    void prepare(int slot, long tag, short opcode, int descriptor, MemorySegment memory, long at) {
        long request = (long) slot * REQUEST_BYTES;
        requests.set(JAVA_LONG, request + TAG, tag);
        requests.set(JAVA_SHORT, request + OPCODE, opcode);
        requests.set(JAVA_INT, request + DESCRIPTOR, descriptor);
        requests.set(JAVA_LONG, request + ADDRESS, memory.address());
        requests.set(JAVA_LONG, request + LENGTH, memory.byteSize());
        requests.set(JAVA_LONG, request + OFFSET, at);
    }

    /**
     * Makes all reads signal an eventfd, and fail rather than wait for a lock, dirty pages or a
     * full disk queue.
     */
    void makeNonBlocking(int eventDescriptor) {
        for (long request = 0; request < requests.byteSize(); request += REQUEST_BYTES) {
            requests.set(JAVA_INT, request + READ_FLAGS, RWF_NOWAIT);
            requests.set(JAVA_INT, request + FLAGS, IOCB_FLAG_RESFD);
            requests.set(JAVA_INT, request + EVENT_DESCRIPTOR, eventDescriptor);
        }
    }

    /**
     * Submits the requests of {@code count} slots. Returns how many the kernel has accepted,
     * counted from the first.
     */
    int submit(int count, IntUnaryOperator slotAt) {
        for (int i = 0; i < count; i++) {
            pointers.setAtIndex(
                    JAVA_LONG, i, requests.address() + (long) slotAt.applyAsInt(i) * REQUEST_BYTES);
        }
        return (int) Math.max(0, SYSCALL.call(IO_SUBMIT, id, count, pointers.address()));
    }

    /**
     * Blocks until {@code minimum} requests have ended or a signal arrives. Reports all that have
     * ended, and returns their number.
     */
    int collect(int minimum, Listener listener) throws IOException {
        long timeout = minimum > 0 ? 0 : noTimeout.address();
        long ended = SYSCALL.call(IO_GETEVENTS, id, minimum, slots, events.address(), timeout);
        int error = ended < 0 ? NativeFunction.errno() : 0;
        if (ended < 0 && error != INTERRUPTED) {
            throw new IOException("io_getevents failed with errno " + error);
        }
        for (long event = 0; event < ended * EVENT_BYTES; event += EVENT_BYTES) {
            listener.ended(
                    events.get(JAVA_LONG, event + TAG), events.get(JAVA_LONG, event + RESULT));
        }
        return (int) Math.max(0, ended);
    }

    /** Waits for the requests in flight. Returns false if the kernel may still use their memory. */
    boolean destroy() {
        return SYSCALL.call(IO_DESTROY, id) == 0;
    }
}
