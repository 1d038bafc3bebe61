package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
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

    /**
     * The AIO context. It is created at the first write, because it delays process exit by a few
     * milliseconds.
     */
    private @Nullable AioContext context;

    private boolean refused;

    /**
     * Opens a second descriptor for {@code path}.
     *
     * @throws IOException if the architecture or file system is not supported
     */
    KernelQueue(Path path) throws IOException {
        this.path = path;
        this.file = AioContext.supported(NativeFile.openToWriteDirect(path));
        this.alignment = file.directAlignment();
    }

    @Override
    public int alignment() {
        return alignment;
    }

    @Override
    public boolean begin(ByteBuffer source, long at) {
        if (context == null) {
            try {
                context = new AioContext(DEPTH);
            } catch (IOException e) {
                if (!refused) {
                    LOG.warn(
                            "direct writes are unavailable for {}, using the page cache: {}",
                            path,
                            e.getMessage());
                }
                refused = true;
                return false;
            }
        }
        context.prepare(
                0, at, AioContext.PWRITE, file.descriptor(), MemorySegment.ofBuffer(source), at);
        return context.submit(1, _ -> 0) == 1;
    }

    @Override
    public boolean extend(long at, long length) {
        return file.extend(at, length);
    }

    @Override
    public void collect(boolean wait, AioContext.Listener listener) throws IOException {
        if (context != null) {
            int _ = context.collect(wait ? 1 : 0, listener);
        }
    }

    @Override
    public void close() {
        if (context != null) {
            boolean _ = context.destroy();
        }
        file.close();
    }
}
