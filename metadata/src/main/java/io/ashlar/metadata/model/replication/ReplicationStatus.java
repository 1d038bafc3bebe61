package io.ashlar.metadata.model.replication;

import java.util.Optional;

/**
 * What a group has last learned from and about the other cluster.
 *
 * @param peerCluster the id of the other cluster, which is recorded at the first contact
 * @param syncedMillis the time up to which the replica has all writes, in ms since 1970; 0 before
 *     its first point
 * @param failure why the runner's last attempt failed; empty if it did not
 * @param unreachable whether that was because the other cluster did not answer
 * @param lastBytes the data in the last transfer, before compression
 * @param lastMillis the duration of that transfer
 */
public record ReplicationStatus(
        String peerCluster,
        Optional<GroupRole> peerRole,
        long syncedMillis,
        String failure,
        boolean unreachable,
        long lastBytes,
        long lastMillis) {

    public static final ReplicationStatus NONE =
            new ReplicationStatus("", Optional.empty(), 0, "", false, 0, 0);

    public ReplicationStatus withPeer(String cluster, Optional<GroupRole> role) {
        return new ReplicationStatus(
                cluster, role, syncedMillis, failure, unreachable, lastBytes, lastMillis);
    }

    public ReplicationStatus syncedAt(long millis) {
        return new ReplicationStatus(
                peerCluster, peerRole, millis, failure, unreachable, lastBytes, lastMillis);
    }

    public ReplicationStatus failed(String reason, boolean noAnswer) {
        return new ReplicationStatus(
                peerCluster, peerRole, syncedMillis, reason, noAnswer, lastBytes, lastMillis);
    }

    public ReplicationStatus working() {
        return failed("", false);
    }

    public ReplicationStatus transferred(long bytes, long millis) {
        return new ReplicationStatus(
                peerCluster, peerRole, syncedMillis, failure, unreachable, bytes, millis);
    }
}
