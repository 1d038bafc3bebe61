package io.ashlar.metadata.model;

import java.util.UUID;

/**
 * A hold that a process has placed on a snapshot while it reads it. The row stays until it is
 * released, or the snapshot is deleted.
 *
 * @param owner the process and its purpose, for display
 * @param updatedAtMillis the leader's clock at the owner's last heartbeat, in ms since 1970
 */
public record HoldRow(UUID id, SnapshotKey snapshot, String owner, long updatedAtMillis) {

    /** Whether the owner still sends heartbeats. */
    public boolean active(long nowMillis) {
        return Liveness.isRecent(updatedAtMillis, nowMillis);
    }
}
