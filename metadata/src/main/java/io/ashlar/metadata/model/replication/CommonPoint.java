package io.ashlar.metadata.model.replication;

/**
 * A point of each cluster, with equal content. A volume that is larger on one side has zeros in the
 * rest.
 */
public record CommonPoint(long generation, PointMarks local, PointMarks remote) {
    /** Returns it as the other cluster sees it. */
    public CommonPoint swapped() {
        return new CommonPoint(generation, remote, local);
    }
}
