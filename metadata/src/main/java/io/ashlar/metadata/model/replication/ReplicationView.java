package io.ashlar.metadata.model.replication;

import java.util.List;

/**
 * A group with what the other tables say about it.
 *
 * @param losses the present sum of the extents' lossy activations
 * @param pending the progress of the pending snapshots
 */
public record ReplicationView(
        ReplicationRow row, List<Member> members, long losses, Stage pending, GroupHealth health) {

    /** How far snapshots are. */
    public enum Stage {
        NONE,
        WAITING,
        READY,
        /** One was given up or deleted, or was taken while a former writer still had access. */
        BROKEN
    }

    /**
     * One volume.
     *
     * @param publication the number with which the runner attaches it; 0 on a primary
     * @param idleEpoch its last epoch, if that is known to have ended at {@code idleSeqs};
     *     otherwise 0
     */
    public record Member(String name, long size, long publication, long idleEpoch, long idleSeqs) {}

    /** Copies the list. */
    public ReplicationView {
        members = List.copyOf(members);
    }

    public ReplicationState state() {
        return row.state();
    }
}
