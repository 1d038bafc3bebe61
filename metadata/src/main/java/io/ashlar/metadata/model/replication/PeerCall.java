package io.ashlar.metadata.model.replication;

import java.util.UUID;

/**
 * A request from the other cluster of a group, which also tells that cluster's state.
 *
 * @param point the point to release or to hand over at; with {@code STATUS}, the one that the
 *     caller has
 * @param lagMillis the age of the caller's content, if it is a replica with a point; otherwise
 *     negative
 * @param lastBytes the data in its last transfer
 * @param lastMillis the duration of that transfer
 */
public record PeerCall(
        UUID group,
        String cluster,
        GroupRole role,
        long lagMillis,
        Action action,
        long point,
        long lastBytes,
        long lastMillis,
        long generation) {

    /** What the caller wants. Each can be repeated. */
    public enum Action {
        STATUS,
        REQUEST_POINT,
        RELEASE_POINT,
        HAND_OVER
    }

    /** Creates the request of a cluster that has received nothing. */
    public PeerCall(
            UUID group, String cluster, GroupRole role, long lagMillis, Action action, long point) {
        this(group, cluster, role, lagMillis, action, point, 0, 0, 0);
    }
}
