package io.ashlar.dataplane.store.file;

import io.ashlar.common.file.NativeFunction;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits direct writes with Linux native AIO. Killing the process does not cancel its writes: the
 * kernel completes them before the process exits.
 */
final class KernelQueue implements WriteQueue {
    private static final Logger LOG = LoggerFactory.getLogger(KernelQueue.class);

    private final Path path;
    private final NativeFile file;
    private final int alignment;
    private final MemorySegment request = allocate(Aio.REQUEST_BYTES);
    private final MemorySegment requests = allocate(Long.BYTES);
    private final MemorySegment events = allocate(DEPTH * Aio.EVENT_BYTES);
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
        this.path = path;
        this.file = Aio.supported(NativeFile.openToWriteDirect(path));
        this.alignment = file.directAlignment();
        request.set(JAVA_SHORT, Aio.OPCODE, Aio.PWRITE);
        request.set(JAVA_INT, Aio.DESCRIPTOR, file.descriptor());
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
        request.set(JAVA_LONG, Aio.TAG, at);
        request.set(JAVA_LONG, Aio.ADDRESS, MemorySegment.ofBuffer(source).address());
        request.set(JAVA_LONG, Aio.LENGTH, source.remaining());
        request.set(JAVA_LONG, Aio.OFFSET, at);
        return (context != 0 || setUp())
                && Aio.SUBMIT.with(context, 1, requests.address(), 0, 0) == 1;
    }

    private boolean setUp() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment made = arena.allocate(JAVA_LONG);
            if (Aio.SETUP.with(DEPTH, made.address(), 0, 0, 0) == 0) {
                context = made.get(JAVA_LONG, 0);
            } else if (!refused) {
                refused = true;
                LOG.warn(
                        "direct writes are unavailable for {}, using the page cache:"
                                + " io_setup failed with errno {}; check the limit fs.aio-max-nr",
                        path,
                        NativeFunction.errno());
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
        long count = Aio.GET_EVENTS.with(context, wait ? 1 : 0, DEPTH, events.address(), timeout);
        if (count < 0 && NativeFunction.errno() != Aio.INTERRUPTED) {
            throw NativeFile.failed("io_getevents for", path);
        }
        for (long event = 0; event < count * Aio.EVENT_BYTES; event += Aio.EVENT_BYTES) {
            listener.ended(
                    events.get(JAVA_LONG, event + Aio.TAG),
                    events.get(JAVA_LONG, event + Aio.RESULT));
        }
    }

    @Override
    public void close() {
        if (context != 0) {
            long _ = Aio.DESTROY.with(context, 0, 0, 0, 0);
        }
        file.close();
    }
}
