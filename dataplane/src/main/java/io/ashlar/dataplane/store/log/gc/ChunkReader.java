package io.ashlar.dataplane.store.log.gc;

import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Reads chunks for the cleaner, if possible in advance and on another thread. At most one such
 * prefetch is in flight. Runs on the device thread.
 */
final class ChunkReader {

    /** One buffer for the chunk that is being cleaned, and one for the next. */
    private static final int BUFFERS = 2;

    private final Device device;
    private final IoTaskRunner ioTasks;
    private final int chunkBytes;
    private final ArrayDeque<byte[]> buffers = new ArrayDeque<>();

    /** The latest prefetch, until its chunk is taken. */
    private Optional<Prefetch> latest = Optional.empty();

    private boolean reading;

    ChunkReader(Device device, IoTaskRunner ioTasks, int chunkBytes) {
        this.device = device;
        this.ioTasks = ioTasks;
        this.chunkBytes = Math.min(chunkBytes, device.segments.segmentBytes());
    }

    /** Returns whether a prefetch is in flight. */
    boolean reading() {
        return reading;
    }

    /**
     * Starts reading a chunk, unless that was done before or another read is in flight. The chunk's
     * segment must be in use.
     */
    void prefetch(Chunk.Start start) {
        if (!reading && latestAt(start).isEmpty()) {
            Prefetch prefetch = new Prefetch(start, buffer());
            latest = Optional.of(prefetch);
            reading = true;
            // If the segment were reused meanwhile, this buffered read could overlap a direct
            // write, and leave stale pages in the page cache.
            device.segments.pin(start.at());
            ioTasks.background(prefetch);
        }
    }

    /** Returns a chunk. Blocks on the disk unless the chunk has been prefetched. */
    Chunk take(Chunk.Start start) throws IOException {
        Optional<Chunk> prefetched =
                reading ? Optional.empty() : latestAt(start).flatMap(prefetch -> prefetch.chunk);
        latest = Optional.empty();
        return prefetched.isPresent()
                ? prefetched.get()
                : new Chunk(device.readable, start, buffer());
    }

    /** Takes back the buffer of a chunk that is no longer used. */
    void recycle(Chunk chunk) {
        if (buffers.size() < BUFFERS) {
            buffers.add(chunk.buffer());
        }
    }

    /** Discards the prefetched chunk and the buffers, because the cleaner has left its segment. */
    void discard() {
        latest = Optional.empty();
        buffers.clear();
    }

    private Optional<Prefetch> latestAt(Chunk.Start start) {
        return latest.filter(prefetch -> prefetch.start.equals(start));
    }

    private byte[] buffer() {
        return buffers.isEmpty() ? new byte[chunkBytes] : buffers.remove();
    }

    private final class Prefetch implements IoTask {

        private final Chunk.Start start;
        private final byte[] buffer;
        private Optional<Chunk> chunk = Optional.empty();

        Prefetch(Chunk.Start start, byte[] buffer) {
            this.start = start;
            this.buffer = buffer;
        }

        @Override
        public void run() throws IOException {
            chunk = Optional.of(new Chunk(device.readable, start, buffer));
        }

        @Override
        public void done() {
            reading = false;
            device.segments.unpin(start.at());
            if (!latest.equals(Optional.of(this))) {
                chunk.ifPresent(ChunkReader.this::recycle);
            }
        }

        @Override
        public void failed(StoreAnswer.Failed answer) {
            done();
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }
    }
}
