package io.ashlar.dataplane.store.file;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares a bounded pool of {@link ReadBatch}es among the threads that read a file. The pool grows
 * on demand, and a thread waits while all batches are in use. Thread-safe.
 *
 * <p>The kernel writes back the dirty pages of a range before it reads the range directly. It does
 * not wait for direct writes, so ranges that overlap one are left to the caller.
 */
final class DirectBatchReader implements BatchReader, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectBatchReader.class);

    /** The size of the pool, which bounds its native memory and its share of fs.aio-max-nr. */
    static final int MAX_BATCHES = 8;

    private final Path path;
    private final ReadQueue.Factory queues;
    private final int alignment;
    private final CachedFile.InFlightWrites writes;
    private final Runnable closeFile;
    private final Semaphore permits = new Semaphore(MAX_BATCHES, /* fair= */ true);
    private final Deque<ReadBatch> idle = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean warned = new AtomicBoolean();

    /** Set after a queue has failed, so that no further buffers can be lost. */
    private volatile boolean failed;

    private boolean closed; // written with all permits held

    DirectBatchReader(
            Path path,
            ReadQueue.Factory queues,
            int alignment,
            CachedFile.InFlightWrites writes,
            Runnable closeFile) {
        this.path = path;
        this.queues = queues;
        this.alignment = alignment;
        this.writes = writes;
        this.closeFile = closeFile;
    }

    /**
     * Opens a second descriptor for {@code path}.
     *
     * @throws IOException if the architecture or file system is not supported
     */
    static DirectBatchReader open(Path path, CachedFile.InFlightWrites writes) throws IOException {
        NativeFile file = AioContext.supported(NativeFile.openDirect(path));
        return new DirectBatchReader(
                path,
                () -> new KernelReadQueue(file, new AioContext(ReadQueue.DEPTH)),
                file.directAlignment(),
                writes,
                file::close);
    }

    @Override
    public void read(List<Range> ranges, Listener listener) {
        permits.acquireUninterruptibly();
        try {
            if (!closed && !failed) {
                ReadBatch batch = idle.poll();
                read(batch != null ? batch : new ReadBatch(queues, alignment), ranges, listener);
            }
        } catch (IOException e) {
            if (!warned.getAndSet(true)) {
                LOG.warn(
                        "batched direct reads are unavailable for {}, using the page cache: {}",
                        path,
                        Reason.of(e));
            }
        } finally {
            permits.release();
        }
    }

    private void read(ReadBatch batch, List<Range> ranges, Listener listener) throws IOException {
        try {
            batch.read(ranges, writes, listener);
        } finally {
            if (batch.isIdle()) {
                idle.push(batch);
            } else {
                failed = true;
                batch.close();
            }
        }
    }

    /** Waits for the reads in flight. Later reads deliver nothing. */
    @Override
    public void close() {
        permits.acquireUninterruptibly(MAX_BATCHES);
        try {
            if (!closed) {
                closed = true;
                idle.forEach(ReadBatch::close);
                idle.clear();
                closeFile.run();
            }
        } finally {
            permits.release(MAX_BATCHES);
        }
    }
}
