package io.ashlar.metadata.model;

/**
 * The health of a volume, as two counts of mirrors. Each is the minimum over all extents of the
 * volume.
 *
 * @param inSync the number of mirrors that have every acknowledged write, according to the tables
 * @param reachable the number of in-sync mirrors that clients can use. It is 0 if the volume is
 *     unavailable for any reason
 */
public record VolumeHealth(int inSync, int reachable) {

    /**
     * Returns the state of the volume.
     *
     * @param mirrors the number of mirrors that its policy requires
     */
    public VolumeState state(int mirrors) {
        return reachable == 0
                ? VolumeState.UNAVAILABLE
                : reachable < mirrors ? VolumeState.DEGRADED : VolumeState.HEALTHY;
    }
}
