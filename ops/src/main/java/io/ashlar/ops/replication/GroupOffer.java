package io.ashlar.ops.replication;

import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.replication.CommonPoint;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PointMarks;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A replication group as its cluster shows it to the other one.
 *
 * @param count how many points the cluster has offered or received
 * @param base its newest common point with the caller
 * @param point the point that can be read now
 * @param losses empty if the cluster runs an earlier version
 */
public record GroupOffer(
        String cluster,
        String role,
        long generation,
        long count,
        long periodSeconds,
        List<OfferedVolume> volumes,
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

    GroupRole groupRole() {
        return ReplicationGroups.parse(GroupRole.class, role);
    }

    boolean offers(PointMarks marks) {
        return point.filter(offered -> offered.marks().equals(marks)).isPresent();
    }

    boolean isUnchangedSince(PointMarks then) {
        return IntStream.range(0, volumes.size())
                .allMatch(i ->
                        volumes.get(i).isUnchangedSince(then.marks().get(i), then.sizes().get(i)));
    }
}
