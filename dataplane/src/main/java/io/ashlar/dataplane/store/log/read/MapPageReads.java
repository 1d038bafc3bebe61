package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.ReadLoop;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.FetchedPage;
import io.ashlar.dataplane.store.log.state.LogRange;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads a map page with direct I/O on the caller's event loop, so that a short read needs neither
 * the device thread nor waits for other misses. Thread-safe.
 */
final class MapPageReads {
    private final Device device;
    private final DirectReads direct;

    /** The reads that it admits reach the device thread, which then caches the fetched pages. */
    private final CacheAdmission admission = new CacheAdmission();

    MapPageReads(Device device, DirectReads direct) {
        this.device = device;
        this.direct = direct;
    }

    /**
     * Starts to read the page of a range, or returns false if the device thread should load it.
     *
     * @param then runs on the loop, with no page if it could not be read
     */
    boolean fetch(
            ReadLoop loop, BlockMap map, BlockRange range, Consumer<Optional<FetchedPage>> then) {
        int number = (int) (range.first() / Blocks.PER_PAGE);
        CachedBytes cache = device.cached;
        FetchedPage page = FetchedPage.locate(device, map, number).orElse(null);
        if (page == null || cache == null || number != (range.end() - 1) / Blocks.PER_PAGE) {
            return false;
        }
        LogRange copy = page.ranges().getFirst();
        if (copy.isCached(cache)) {
            admission.hit();
            return false;
        }
        return !admission.admits(copy)
                && direct.fetch(loop, page.ranges(), page::take, () -> then.accept(decode(page)));
    }

    private Optional<FetchedPage> decode(FetchedPage page) {
        try {
            if (!page.decode()) {
                return Optional.empty();
            }
            device.cache.offer(page);
            return Optional.of(page);
        } catch (OutOfMemoryError _) {
            return Optional.empty();
        }
    }
}
