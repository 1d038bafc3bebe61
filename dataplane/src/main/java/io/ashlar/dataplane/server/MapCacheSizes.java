package io.ashlar.dataplane.server;

import io.ashlar.common.api.Internal;
import io.ashlar.common.config.ByteSize;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The off-heap memory for the block maps of a server.
 *
 * @param pageBytes each device's share of the cache of whole map pages
 * @param locationBytes the memory in which all devices together keep the locations of further pages
 */
@Internal
public record MapCacheSizes(long pageBytes, long locationBytes) {

    private static final Logger LOG = LoggerFactory.getLogger(MapCacheSizes.class);

    private static final long MIB = 1 << 20;

    // Each page in memory also has objects on the heap.
    private static final int PAGE_BYTES_PER_HEAP_BYTE = 40;
    private static final int LOCATION_BYTES_PER_HEAP_BYTE = 54;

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
        return new MapCacheSizes(pageBytes, locationBytes)
                .within(Runtime.getRuntime().maxMemory(), devices, LOG::warn);
    }

    /** Reduces both sizes as far as the heap requires, and then reports the heap that they need. */
    MapCacheSizes within(long heapBytes, int devices, Consumer<String> warnings) {
        double needed =
                HEAP_DIVISOR
                        * ((double) pageBytes * devices / PAGE_BYTES_PER_HEAP_BYTE
                                + (double) locationBytes / LOCATION_BYTES_PER_HEAP_BYTE);
        if (needed <= heapBytes) {
            return this;
        }
        double factor = heapBytes / needed;
        warnings.accept(
                ("the heap of %d MiB is too small for --map-memory and --location-memory, so only %d %%"
                                + " of them is used: set ASHLAR_DAEMON_JAVA_OPTS=-Xmx%dm")
                        .formatted(
                                heapBytes / MIB,
                                (int) (100 * factor),
                                // The serial collector reports a thirtieth less than -Xmx.
                                (long) Math.ceil(needed * 1.05 / MIB)));
        return new MapCacheSizes((long) (pageBytes * factor), (long) (locationBytes * factor));
    }
}
