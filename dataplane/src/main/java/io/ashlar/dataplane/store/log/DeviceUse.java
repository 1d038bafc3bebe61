package io.ashlar.dataplane.store.log;

import io.ashlar.common.metrics.Latency;

/**
 * A device's usage, and its counters since it was opened.
 *
 * @param capacityBytes the formatted capacity
 * @param liveBytes the bytes of block data that mirrors hold
 * @param roomBytes the free space for new block data
 * @param logBytes the bytes written to the log
 * @param cleanedBytes the bytes that garbage collection rewrote, which are included in {@code
 *     logBytes}
 * @param syncs the distribution of sync latencies
 */
public record DeviceUse(
        long capacityBytes,
        long liveBytes,
        long roomBytes,
        long logBytes,
        long cleanedBytes,
        Latency.Counted syncs) {}
