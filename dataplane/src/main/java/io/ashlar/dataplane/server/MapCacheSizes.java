package io.ashlar.dataplane.server;

import io.ashlar.common.config.ByteSize;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The off-heap memory for the block maps of a server.
 *
 * @param pageBytes each device's share of the cache of whole map pages
 * @param locationBytes the memory in which all devices together keep the locations of further pages
 */
public record MapCacheSizes(long pageBytes, long locationBytes) {

    private static final Logger LOG = LoggerFactory.getLogger(MapCacheSizes.class);

    private static final long MIB = 1 << 20;

    // Each page in memory also has objects on the heap.
    private static final int PAGE_BYTES_PER_HEAP_BYTE = 40;
    private static final int LOCATION_BYTES_PER_HEAP_BYTE = 62;

    /** Those objects may fill at most half of the heap. */
    private static final int HEAP_DIVISOR = 2;

    /**
     * Returns the sizes for this process, with {@link ServerSizing}'s defaults. An operator who has
     * limited the cache of pages gets no memory for locations in addition, unless that is set too.
     */
    public static MapCacheSizes of(
            int devices, Optional<ByteSize> pages, Optional<ByteSize> locations) {
        long pageBytes = pages.map(ByteSize::bytes).orElseGet(() -> ServerSizing.mapBytes(devices));
        if (pageBytes < MIB) {
            LOG.warn("--map-memory must be at least 1MiB, so that size is used");
        }
        long locationBytes =
                locations
                        .map(ByteSize::bytes)
                        .orElseGet(
                                () -> pages.isPresent() ? 0 : ServerSizing.locationBytes(devices));
        MapCacheSizes wanted = new MapCacheSizes(pageBytes, locationBytes);
        long heapBytes = Runtime.getRuntime().maxMemory();
        MapCacheSizes sizes = wanted.within(heapBytes, devices);
        if (sizes.pageBytes < pageBytes || (locations.isPresent() && !sizes.equals(wanted))) {
            LOG.warn(
                    "the heap is too small for the block map caches, so they get {} of {} MiB:"
                            + " set ASHLAR_DAEMON_JAVA_OPTS=-Xmx{}m",
                    sizes.bytes(devices) / MIB,
                    wanted.bytes(devices) / MIB,
                    wanted.neededHeapMib(devices));
        }
        return sizes;
    }

    private long bytes(int devices) {
        return pageBytes * devices + locationBytes;
    }

    /** Reduces the sizes as far as the heap requires. The locations get what the pages leave. */
    MapCacheSizes within(long heapBytes, int devices) {
        long budget = heapBytes / HEAP_DIVISOR;
        long pages = Math.min(pageBytes, budget * PAGE_BYTES_PER_HEAP_BYTE / devices);
        long left = budget - pages * devices / PAGE_BYTES_PER_HEAP_BYTE;
        return new MapCacheSizes(
                pages, Math.min(locationBytes, left * LOCATION_BYTES_PER_HEAP_BYTE));
    }

    /** Returns the value of {@code -Xmx} with which these sizes fit. */
    long neededHeapMib(int devices) {
        double objects =
                (double) pageBytes * devices / PAGE_BYTES_PER_HEAP_BYTE
                        + (double) locationBytes / LOCATION_BYTES_PER_HEAP_BYTE;
        // The serial collector reports a thirtieth less than -Xmx.
        return (long) Math.ceil(HEAP_DIVISOR * objects * 1.05 / MIB);
    }
}
