package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.replication.CommonPoint;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.ReplicationRow;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * A replication group as its cluster shows it to the other one.
 *
 * @param count how many points the cluster has offered or received
 * @param additions see {@link ReplicationRow}
 * @param base its newest common point with the caller
 * @param point the point that can be read now
 * @param losses present, like {@code additions}, in every offer that {@link HttpRemote} accepts
 */
public record GroupOffer(
        String cluster,
        String role,
        long generation,
        long count,
        long periodSeconds,
        List<OfferedVolume> volumes,
        Optional<List<String>> additions,
        Optional<CommonPoint> base,
        Optional<OfferedPoint> point,
        Optional<PrimaryLosses> losses) {

    /** One volume. See {@link ReplicationView.Member} for the fields on idleness. */
    public record OfferedVolume(
            String name,
            long size,
            long extentSize,
            int blockSize,
            int mirrors,
            boolean encrypted,
            String compression,
            long idleEpoch,
            long idleSeqs) {

        /** Whether the volume is certainly as it was at a snapshot. */
        boolean isUnchangedSince(String mark, long sizeThen) {
            List<SnapshotMark.Place> places =
                    SnapshotMark.parse(mark).map(SnapshotMark::places).orElse(List.of());
            return size == sizeThen
                    && !places.isEmpty()
                    && places.stream().allMatch(place -> place.epoch() == idleEpoch)
                    && places.stream().mapToLong(SnapshotMark.Place::seq).sum() == idleSeqs;
        }
    }

    /**
     * A point on offer.
     *
     * @param last whether it is the final point of a demoted primary
     */
    public record OfferedPoint(PointMarks marks, long ageMillis, boolean last) {}

    /** Returns the id of the request that has added a volume, if one has. */
    Optional<UUID> addition(int volume) {
        List<String> ids = additions.orElseThrow();
        int index = volume - (volumes.size() - ids.size());
        return index < 0 ? Optional.empty() : Optional.of(PeerMessages.uuid(ids.get(index)));
    }

    /** Returns how many volumes, from the first on, are the same in the caller's group. */
    int commonVolumes(ReplicationRow row) {
        int initial = row.initialVolumes();
        return (int)
                IntStream.range(0, Math.min(volumes.size(), row.volumes().size()))
                        .takeWhile(i ->
                                i < initial
                                        || addition(i).stream()
                                                .allMatch(row.additions().get(i - initial)::equals))
                        .count();
    }

    boolean hasVolumesOf(ReplicationRow row) {
        return volumes.size() == row.volumes().size() && commonVolumes(row) == volumes.size();
    }

    /**
     * Refuses an answer whose lists do not fit together. The common point lacks the volumes that
     * were added since.
     */
    void check() {
        int common = base.map(both -> both.local().marks().size()).orElse(0);
        if (volumes.size() > ReplicationRow.MAX_VOLUMES
                || common > volumes.size()
                || !point.stream().allMatch(offered -> covers(offered.marks(), volumes.size()))
                || !base.stream()
                        .allMatch(both ->
                                covers(both.local(), common) && covers(both.remote(), common))) {
            throw new StorageException(
                    ErrorCode.CORRUPT, "the remote's group has another number of volumes");
        }
    }

    private static boolean covers(PointMarks marks, int count) {
        return marks.marks().size() == count && marks.sizes().size() == count;
    }

    GroupRole groupRole() {
        return ReplicationGroups.parse(GroupRole.class, role);
    }

    /**
     * Whether the cluster's history can include this point of it. After a rollback it has counted
     * fewer points, or offers another one under the same number.
     */
    boolean follows(PointMarks earlier) {
        return earlier.count() < count
                || (earlier.count() == count && (point.isEmpty() || offers(earlier)));
    }

    boolean offers(PointMarks marks) {
        return point.filter(offered -> offered.marks().equals(marks)).isPresent();
    }

    boolean isUnchangedSince(PointMarks then) {
        return then.marks().size() == volumes.size()
                && IntStream.range(0, volumes.size())
                        .allMatch(i ->
                                volumes.get(i)
                                        .isUnchangedSince(
                                                then.marks().get(i), then.sizes().get(i)));
    }
}
