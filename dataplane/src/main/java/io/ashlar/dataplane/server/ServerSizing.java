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

    private static final Duration SCRUB_ROUND = Duration.ofDays(4);
    private static final long MAX_SCRUB_RATE = 128L << 20;

    private ServerSizing() {}

    /** Returns the default share of each device in the block map cache in this process. */
    public static long mapBytes(int devices) {
        long memoryBytes = Long.getLong(MEMORY_PROPERTY, 0) << 20;
        return mapBytes(memoryBytes, Runtime.getRuntime().maxMemory(), devices);
    }

    static long mapBytes(long memoryBytes, long heapBytes, int devices) {
        long total = Math.min(memoryBytes / MEMORY_DIVISOR, heapBytes * MAP_BYTES_PER_HEAP_BYTE);
        return Math.max(ServerConfig.DEFAULT_MAP, total / devices);
    }

    /** Returns the bytes per second at which a device of this capacity is scrubbed. */
    static long scrubRate(ServerConfig.Scrub settings, long capacityBytes) {
        long forOneRound = Math.min(capacityBytes / SCRUB_ROUND.toSeconds(), MAX_SCRUB_RATE);
        return settings.followsCapacity()
                ? Math.max(settings.bytesPerSecond(), forOneRound)
                : settings.bytesPerSecond();
    }
}
