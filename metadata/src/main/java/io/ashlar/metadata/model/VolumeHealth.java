package io.ashlar.metadata.model;

/**
 * The lowest mirror counts among a volume's extents.
 *
 * @param inSync the mirrors that have every acknowledged write, according to the tables
 * @param reachable the in-sync mirrors on an online device of a live, reachable server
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
