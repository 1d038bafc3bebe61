package io.ashlar.dataplane.server.metrics;

import io.ashlar.common.metrics.Latency;
import io.ashlar.common.metrics.Meaning;

/** The metrics of one device. Counters start at zero when the device is opened. */
record DeviceReading(
        @Meaning("Capacity of the device in bytes, as formatted or grown.") long capacityBytes,
        @Meaning("Bytes of live data that mirrors store on the device.") long liveBytes,
        @Meaning("Free space: bytes that clients can still write.") long freeBytes,
        @Meaning("Bytes written to the device's log.") long logWrittenBytes,
        @Meaning("Bytes of the log that garbage collection rewrote.") long cleanedBytes,
        @Meaning("Bytes of the log that defragmentation rewrote.") long defragmentedBytes,
        @Meaning("Bytes of the log that were written with direct I/O.") long logDirectBytes,
        @Meaning("Block map pages that were needed, but not in the map cache.") long mapCacheMisses,
        @Meaning("Memory that holds the locations of blocks whose maps are not cached.")
                long locationBytes,
        @Meaning("Live data that the conversion to format 6 has yet to move.")
                long unconvertedBytes,
        @Meaning("How long each sync of the log took.") Latency.Counted sync,
        @Meaning("Whether the device has failed. Its mirrors are then rebuilt elsewhere.")
                boolean failed,
        @Meaning("Whether the device is much slower than the others of its class.") boolean slow,
        @Meaning("How long the device's thread has been unresponsive; 0 if it responds.")
                double silentSeconds,
        @Meaning("Time since the last complete scrub ended; NaN if none has.")
                double scrubAgeSeconds,
        @Meaning("Bad blocks found by scrubbing.") long scrubBadBlocks,
        @Meaning("Days until it is full at its recent rate; NaN without enough history.")
                double daysUntilFull) {}
