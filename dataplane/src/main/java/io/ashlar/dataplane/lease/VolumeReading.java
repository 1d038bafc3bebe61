package io.ashlar.dataplane.lease;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.metrics.Meaning;
import io.ashlar.dataplane.coordinator.Redundancy;

/** A metrics sample of a volume, taken by the server that coordinates it. */
public record VolumeReading(
        @Meaning("Whether clients are served; not during a takeover.") boolean serving,
        @Meaning("The lease's epoch; each takeover has the next.") long epoch,
        @Meaning("Mirrors that each extent should have.") int mirrorsWanted,
        @Meaning("In-sync mirrors of the extent that has the fewest.") int mirrorsInSync,
        @Meaning("Mirrors that are missing, over all extents.") int mirrorsMissing,
        @Meaning("Bytes that resyncs and flattening still have to copy.") long resyncLeftBytes,
        @Meaning("How long the oldest change has waited for a mirror.") double mirrorLagSeconds,
        @Meaning("Total time for which the volume's limits have throttled its clients.")
                double limitedSeconds) {

    public static VolumeReading of(boolean serving, long epoch, Redundancy now, long limitedNanos) {
        return new VolumeReading(
                serving,
                epoch,
                now.wanted(),
                now.inSync(),
                now.missing(),
                now.blocksToCopy() << Blocks.SHIFT,
                now.longestLag() / 1e9,
                limitedNanos / 1e9);
    }
}
