package io.ashlar.dataplane.server;

import java.time.Duration;

/** The defaults of a server that follow its machine's memory and its devices' sizes. */
public final class ServerSizing {

    /** The system property in which the launcher passes the machine's memory, in MiB. */
    private static final String MEMORY_PROPERTY = "ashlar.memory.mib";

    /** The block maps of all devices together may take this fraction of the machine's memory. */
    private static final int MEMORY_DIVISOR = 8;

    /**
     * A cached map page of 4 KiB also takes about 100 bytes of heap. With this limit, those objects
     * fill at most a fifth of the heap.
     */
    private static final int MAP_BYTES_PER_HEAP_BYTE = 8;

    /** With the locations, they may take this many sixteenths: enough for 8 GiB for each TiB. */
    private static final int SIXTEENTHS_WITH_LOCATIONS = 5;

    /** The objects of the pages of locations then fill less than a quarter of the heap. */
    private static final int LOCATION_BYTES_PER_HEAP_BYTE = 15;

    /** What a server needs besides its heap, its direct buffers and its caches. */
    private static final long RUNTIME_BYTES = 256L << 20;

    private static final long MIN_MAP_BYTES = 1L << 20;

    private static final Duration SCRUB_ROUND = Duration.ofDays(4);
    private static final long MAX_SCRUB_RATE = 128L << 20;

    private ServerSizing() {}

    /** Returns the default share of each device in the block map cache in this process. */
    public static long mapBytes(int devices) {
        return mapBytes(memoryBytes(), Runtime.getRuntime().maxMemory(), devices);
    }

    private static long memoryBytes() {
        return Long.getLong(MEMORY_PROPERTY, 0) << 20;
    }

    /** Returns the default memory for block locations in this process. */
    static long locationBytes(int devices) {
        return locationBytes(memoryBytes(), Runtime.getRuntime().maxMemory(), devices);
    }

    static long locationBytes(long memoryBytes, long heapBytes, int devices) {
        long pages = Math.max(memoryBytes / MEMORY_DIVISOR, devices * ServerConfig.DEFAULT_MAP);
        long total =
                Math.min(
                        memoryBytes / 16 * SIXTEENTHS_WITH_LOCATIONS,
                        cacheLimit(memoryBytes, heapBytes));
        return Math.clamp(total - pages, 0, heapBytes * LOCATION_BYTES_PER_HEAP_BYTE);
    }

    static long mapBytes(long memoryBytes, long heapBytes, int devices) {
        if (memoryBytes == 0) { // started without the launcher
            return ServerConfig.DEFAULT_MAP;
        }
        long total = Math.min(memoryBytes / MEMORY_DIVISOR, heapBytes * MAP_BYTES_PER_HEAP_BYTE);
        long wanted = Math.max(ServerConfig.DEFAULT_MAP, total / devices);
        return Math.max(
                MIN_MAP_BYTES, Math.min(wanted, cacheLimit(memoryBytes, heapBytes) / devices));
    }

    /**
     * All caches together get half of the memory that the process leaves, whose direct buffers may
     * be as large as its heap. The other half is for the maps' index and the page cache.
     */
    private static long cacheLimit(long memoryBytes, long heapBytes) {
        return Math.max(memoryBytes / 16, (memoryBytes - 2 * heapBytes - RUNTIME_BYTES) / 2);
    }

    /** Returns the bytes per second at which a device of this capacity is scrubbed. */
    static long scrubRate(ServerConfig.Scrub settings, long capacityBytes) {
        long forOneRound = Math.min(capacityBytes / SCRUB_ROUND.toSeconds(), MAX_SCRUB_RATE);
        return settings.followsCapacity()
                ? Math.max(settings.bytesPerSecond(), forOneRound)
                : settings.bytesPerSecond();
    }
}
