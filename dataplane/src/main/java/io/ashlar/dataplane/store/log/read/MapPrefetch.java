package io.ashlar.dataplane.store.log.read;

import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.LogRange;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads parts of block maps into the page cache, so that the device thread can load them without
 * blocking. A failed read is left to that load.
 */
public final class MapPrefetch implements IoTask {
    private final Device device;

    private final CachedBytes cache;
    private final List<LogRange> missing;
    private final Runnable then;
    private final long[] pinned;

    /**
     * Starts the reads, and runs {@code then} on the device thread afterwards, or at once if there
     * are none.
     */
    public static void start(
            Device device, IoTaskRunner ioTasks, List<LogRange> ranges, Runnable then) {
        CachedBytes cache = device.cached;
        if (cache == null || ranges.isEmpty()) {
            then.run();
        } else {
            ioTasks.shortRead(new MapPrefetch(device, cache, ranges, then));
        }
    }

    private MapPrefetch(Device device, CachedBytes cache, List<LogRange> ranges, Runnable then) {
        this.device = device;
        this.cache = cache;
        this.missing = new ArrayList<>(ranges.stream().distinct().toList());
        this.then = then;
        // A buffered read that overlapped a direct write to a reused segment could leave stale
        // pages in the cache.
        this.pinned = missing.stream().mapToLong(LogRange::at).toArray();
        device.segments.pin(pinned);
    }

    @Override
    public boolean begin() {
        missing.removeIf(range -> range.prefetch(cache));
        return missing.isEmpty();
    }

    @Override
    public void run() throws IOException {
        // A range that has arrived must not count as a fast read in the disk's latency.
        while (!begin()) {
            LogRange range = missing.removeFirst();
            device.readable.read(ByteBuffer.allocate(range.length()), range.at());
        }
    }

    @Override
    public void done() {
        device.segments.unpin(pinned);
        then.run();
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
