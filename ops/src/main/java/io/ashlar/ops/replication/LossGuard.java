package io.ashlar.ops.replication;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.KeptPoint;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Keeps a replica's newest point if it may have data that the primary has lost. It is called before
 * a transfer is opened, so the holds exist before a newer point can make that one expire.
 */
final class LossGuard {

    private LossGuard() {}

    static void protect(MetadataClient metadata, ReplicationRow row, GroupOffer offer) {
        Optional<ReplicationPoint> newest =
                row.state()
                        .newest()
                        .filter(point -> point.kind() != ReplicationPoint.Kind.DIVERGED);
        if (newest.isEmpty()) {
            return;
        }
        // A primary that was rolled back no longer has the newest point in common.
        if (row.state()
                .base()
                .map(base ->
                        base.local().point() < newest.get().id()
                                || lostWrites(base.remote(), offer))
                .orElse(true)) {
            keep(metadata, row, newest.get(), KeptPoint.LOST_WRITES);
        }
        if (offer.losses().orElseThrow().unreadable()) {
            keep(metadata, row, newest.get(), KeptPoint.LOST_BLOCKS);
        }
    }

    /** Whether the primary's sequence numbers have gone back, or it reports a later loss. */
    private static boolean lostWrites(PointMarks common, GroupOffer offer) {
        PrimaryLosses losses = offer.losses().orElseThrow();
        return IntStream.range(0, common.marks().size())
                .anyMatch(volume -> {
                    List<SnapshotMark.Place> then = places(common, volume);
                    List<SnapshotMark.Place> now =
                            offer.point().map(point -> places(point.marks(), volume)).orElse(then);
                    return IntStream.range(0, then.size())
                            .anyMatch(i ->
                                    i >= now.size()
                                            || now.get(i).seq() < then.get(i).seq()
                                            || losses.isAfter(volume, then.get(i).epoch()));
                });
    }

    private static List<SnapshotMark.Place> places(PointMarks marks, int volume) {
        return marks.marks().stream()
                .skip(volume)
                .findFirst()
                .flatMap(SnapshotMark::parse)
                .map(SnapshotMark::places)
                .orElse(List.of());
    }

    /** The first volume's hold is placed last, so it shows that the others exist. */
    private static void keep(
            MetadataClient metadata, ReplicationRow row, ReplicationPoint point, KeptPoint reason) {
        Predicate<Hold> onPoint = hold -> hold.snapshot().endsWith("@" + point.name());
        if (holds(metadata, row.volumes().getFirst(), Hold.Kind.PROCESS)
                .filter(hold -> reason == KeptPoint.LOST_BLOCKS || onPoint.test(hold))
                .flatMap(hold -> KeptPoint.of(UUID.fromString(hold.id())).stream())
                .anyMatch(reason::equals)) {
            return;
        }
        for (int i = row.volumes().size() - 1; i >= 0; i--) {
            SnapshotKey snapshot = new SnapshotKey(row.volumes().get(i), point.snapshot(i));
            // A volume that joined the group after the point has no snapshot to hold.
            if (holds(metadata, snapshot.volume(), Hold.Kind.REPLICATION).anyMatch(onPoint)) {
                HoldRow hold = reason.hold(snapshot, row.name());
                metadata.submit(new Command.HoldSnapshot(hold, false), Answer.Done.class);
            }
        }
    }

    private static Stream<Hold> holds(MetadataClient metadata, VolumeId volume, Hold.Kind kind) {
        return metadata
                .ask(new Query.ListHolds(Optional.of(volume)), Answer.Holds.class)
                .holds()
                .stream()
                .filter(hold -> hold.kind() == kind);
    }
}
