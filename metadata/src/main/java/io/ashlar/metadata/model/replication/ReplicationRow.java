package io.ashlar.metadata.model.replication;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A group of volumes that is replicated to or from another cluster. Both clusters have it under the
 * same name and id, with the volumes in the same order.
 *
 * @param remote this cluster's name for the other one
 * @param version the number of changes of the row, for compare-and-set
 * @param step the number of changes of {@code state}, which a runner's transition must name
 * @param additions for each volume that was appended later, the id of that request. It tells them
 *     apart if both sides of a split brain have added some
 */
public record ReplicationRow(
        String name,
        UUID id,
        String remote,
        List<VolumeId> volumes,
        ReplicationSettings settings,
        long createdMillis,
        long version,
        long step,
        ReplicationState state,
        ReplicationStatus status,
        List<UUID> additions) {

    /** The only node to which the volumes are published, unless the group is the primary. */
    public static final String NODE = "ashlar.io/replication";

    /** The label that names a volume's group. */
    public static final String LABEL = "ashlar.io/replication";

    /** What the devices append to the name of a volume that is published to {@link #NODE}. */
    public static final String MIRROR_SUFFIX = "+replica";

    public static final int MAX_GROUPS = 2000;
    public static final int MAX_VOLUMES = 100;

    /** A replica is late after three periods, but no sooner than a minute after one. */
    private static final long GRACE_MILLIS = 60_000;

    /** Copies the lists. */
    public ReplicationRow {
        volumes = List.copyOf(volumes);
        additions = List.copyOf(additions);
    }

    /** Returns the next version. */
    public ReplicationRow next(
            ReplicationSettings newSettings,
            ReplicationState newState,
            ReplicationStatus newStatus) {
        return copy().with(ReplicationRow::settings, newSettings)
                .with(ReplicationRow::version, version + 1)
                .with(ReplicationRow::step, step + (newState.equals(state) ? 0 : 1))
                .with(ReplicationRow::state, newState)
                .with(ReplicationRow::status, newStatus)
                .build();
    }

    /** Returns the same version with another state. */
    public ReplicationRow with(ReplicationState other) {
        return copy().with(ReplicationRow::state, other).build();
    }

    /** Returns the same version with other volumes. */
    public ReplicationRow withVolumes(List<VolumeId> others, List<UUID> added) {
        return copy().with(ReplicationRow::volumes, others)
                .with(ReplicationRow::additions, added)
                .build();
    }

    /**
     * Returns the number of volumes that the group was created with. Older points may lack the
     * others.
     */
    public int initialVolumes() {
        return volumes.size() - additions.size();
    }

    /** Returns the age of the replica's content, or that of the group before its first point. */
    public long lagMillis(long nowMillis) {
        return Math.max(0, nowMillis - currentAsOf());
    }

    private long currentAsOf() {
        return status.syncedMillis() == 0 ? createdMillis : status.syncedMillis();
    }

    public boolean isLate(long nowMillis) {
        return nowMillis > lateAfterMillis();
    }

    /** The time after which the replica is late, unless it gets a point. */
    public long lateAfterMillis() {
        long period = settings.every().seconds() * 1000;
        return currentAsOf() + Math.max(3 * period, period + GRACE_MILLIS);
    }

    /** Whether neither cluster admits clients, as far as this one knows. */
    public boolean lacksPrimary() {
        return switch (state.role()) {
            case PRIMARY -> false;
            case DEMOTED, PROMOTING -> !status.peerRole().equals(Optional.of(GroupRole.PRIMARY));
            // A remote that is promoting itself reports the gap, and may have finished since.
            case REPLICA ->
                    status.peerRole()
                            .filter(role -> role == GroupRole.DEMOTED || role == GroupRole.REPLICA)
                            .isPresent();
        };
    }

    /** Whether both clusters may have writes that the other lacks. */
    public boolean isSplit() {
        return state.role().offers() && status.peerRole().filter(GroupRole::offers).isPresent();
    }

    private Copy<ReplicationRow> copy() {
        return Copy.of(ReplicationRow.class, this);
    }
}
