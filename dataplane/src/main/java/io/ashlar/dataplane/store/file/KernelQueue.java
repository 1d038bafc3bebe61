package io.ashlar.dataplane.store.file;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits direct writes with Linux native AIO. AIO is used because containers allow it, whereas
 * they often forbid io_uring. Killing the process does not cancel its writes: the kernel completes
 * them before the process exits.
 */
final class KernelQueue implements WriteQueue {
    private static final Logger LOG = LoggerFactory.getLogger(KernelQueue.class);

    /** System calls that the C library does not wrap. */
    private enum Call {
        SETUP(206, 0),
        DESTROY(207, 1),
        SUBMIT(209, 2),
        GET_EVENTS(208, 4);

        private final int number;

        Call(int onX86, int onArm) {
            number = NativeFile.ARM ? onArm : onX86;
        }

        long with(long a, long b, long c, long d, long e) {
            return SystemCall.SYSCALL.call(number, a, b, c, d, e);
        }
    }

    // struct iocb
    private static final int REQUEST_BYTES = 64;
    private static final int TAG = 0;
    private static final int OPCODE = 16;
    private static final int DESCRIPTOR = 20;
    private static final int ADDRESS = 24;
    private static final int LENGTH = 32;
    private static final int OFFSET = 40;
    private static final short PWRITE = 1;

    // struct io_event, which also starts with the tag
    private static final int EVENT_BYTES = 32;
    private static final int RESULT = 16;

    private static final int INTERRUPTED = 4;

    /**
     * The magic numbers of ext4, XFS and btrfs, which keep the page cache coherent with direct
     * writes. On FUSE, a read of an adjacent range can leave stale data in the cache.
     */
    private static final Set<Long> COHERENT = Set.of(0xEF53L, 0x58465342L, 0x9123683EL);

    private final Path path;
    private final NativeFile file;
    private final int alignment;
    private final MemorySegment request = allocate(REQUEST_BYTES);
    private final MemorySegment requests = allocate(Long.BYTES);
    private final MemorySegment events = allocate(DEPTH * EVENT_BYTES);
    private final MemorySegment noTime = allocate(2 * Long.BYTES);

    /**
     * The AIO context. It is created at the first write, because it delays process exit by a few
     * milliseconds.
     */
    private long context;

    private boolean refused;

    /**
     * Opens a second descriptor for {@code path}.
     *
     * @throws IOException if the architecture or file system is not supported
     */
    KernelQueue(Path path) throws IOException {
        if (!NativeFile.ARM && !NativeFile.X86) {
            throw new IOException("Linux AIO is supported only on x86-64 and AArch64");
        }
        this.path = path;
        this.file = NativeFile.openToWriteDirect(path);
        try {
            if (!COHERENT.contains(file.fileSystem())) {
                throw new IOException("the file system is not ext4, XFS or btrfs");
            }
        } catch (IOException e) {
            file.close();
            throw e;
        }
        this.alignment = file.directAlignment();
        request.set(JAVA_SHORT, OPCODE, PWRITE);
        request.set(JAVA_INT, DESCRIPTOR, file.descriptor());
        requests.set(JAVA_LONG, 0, request.address());
    }

    private static MemorySegment allocate(int bytes) {
        return Arena.ofAuto().allocate(bytes, Long.BYTES);
    }

    @Override
    public int alignment() {
        return alignment;
    }

    @Override
    public boolean begin(ByteBuffer source, long at) {
        request.set(JAVA_LONG, TAG, at);
        request.set(JAVA_LONG, ADDRESS, MemorySegment.ofBuffer(source).address());
        request.set(JAVA_LONG, LENGTH, source.remaining());
        request.set(JAVA_LONG, OFFSET, at);
        return (context != 0 || setUp())
                && Call.SUBMIT.with(context, 1, requests.address(), 0, 0) == 1;
    }

    private boolean setUp() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment made = arena.allocate(JAVA_LONG);
            if (Call.SETUP.with(DEPTH, made.address(), 0, 0, 0) == 0) {
                context = made.get(JAVA_LONG, 0);
            } else if (!refused) {
                refused = true;
                LOG.warn(
                        "direct writes are unavailable for {}, using the page cache:"
                                + " io_setup failed with errno {}; check the limit fs.aio-max-nr",
                        path,
                        SystemCall.errno());
            }
        }
        return context != 0;
    }

    @Override
    public boolean extend(long at, long length) {
        return file.extend(at, length);
    }

    @Override
    public void collect(boolean wait, Listener listener) throws IOException {
        long timeout = wait ? 0 : noTime.address();
        long count = Call.GET_EVENTS.with(context, wait ? 1 : 0, DEPTH, events.address(), timeout);
        if (count < 0 && SystemCall.errno() != INTERRUPTED) {
            throw NativeFile.failed("io_getevents for", path);
        }
        for (long event = 0; event < count * EVENT_BYTES; event += EVENT_BYTES) {
            listener.ended(
                    events.get(JAVA_LONG, event + TAG), events.get(JAVA_LONG, event + RESULT));
        }
    }

    @Override
    public void close() {
        if (context != 0) {
            long _ = Call.DESTROY.with(context, 0, 0, 0, 0);
        }
        file.close();
    }
}
