package io.ashlar.dataplane.server;

import io.ashlar.common.metrics.Latency;
import io.ashlar.common.metrics.Meaning;

/** What a server shows of one of its devices; everything is counted since it was opened. */
record DeviceReading(
        @Meaning("Bytes that the device was made for.") long capacityBytes,
        @Meaning("Bytes of blocks that mirrors hold.") long liveBytes,
        @Meaning("Bytes that clients may still write before there is no space left.")
                long freeBytes,
        @Meaning("Bytes written to its log.") long logWrittenBytes,
        @Meaning("Of those, bytes that were moved to make room.") long cleanedBytes,
        @Meaning("Bytes of the log that bypassed the page cache.") long logDirectBytes,
        @Meaning("How long each sync of the log took.") Latency.Counted sync,
        @Meaning("Whether it has failed: its mirrors are copied elsewhere.") boolean failed,
        @Meaning("For how long the device's thread has not answered; 0 while it does.")
                double silentSeconds,
        @Meaning("Since the last scrub of all that it holds ended; NaN if none did.")
                double scrubAgeSeconds,
        @Meaning("Blocks that scrubs have found bad.") long scrubBadBlocks) {}
