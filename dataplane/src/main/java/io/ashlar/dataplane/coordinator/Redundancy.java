package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.ServerId;
import java.util.Map;

/**
 * A volume's current redundancy and replication lag.
 *
 * @param wanted the number of mirrors per extent that the volume's policy requires
 * @param inSync the size of the smallest in-sync set of any extent
 * @param missing the number of missing mirrors, summed over all extents
 * @param blocksToCopy the number of blocks that resyncs have yet to copy
 * @param lags for each server with a mirror that must acknowledge writes, the age in nanoseconds of
 *     the oldest change that the server has not acknowledged
 */
public record Redundancy(
        int wanted, int inSync, int missing, long blocksToCopy, Map<ServerId, Long> lags) {

    /** Returns a copy with more blocks to copy. */
    public Redundancy plusBlocksToCopy(long blocks) {
        return new Redundancy(wanted, inSync, missing, blocksToCopy + blocks, lags);
    }

    /** Returns the lag of the slowest mirror. */
    public long longestLag() {
        return lags.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }
}
