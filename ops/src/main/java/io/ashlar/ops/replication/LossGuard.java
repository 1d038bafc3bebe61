package io.ashlar.ops.replication;

import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.KeptPoint;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.ops.cluster.MetadataRequests;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Keeps a replica's newest point if it may have data that the primary has lost. It is called before
 * a transfer is opened, so the hold exists before a newer point can make that one expire.
 */
final class LossGuard {

    private LossGuard() {}

    static void protect(MetadataRequests metadata, ReplicationRow row, GroupOffer offer) {
        Optional<ReplicationPoint> newest =
                row.state()
                        .newest()
                        .filter(point -> point.kind() != ReplicationPoint.Kind.DIVERGED);
        if (newest.isEmpty()) {
            return;
        }
        SnapshotKey first = new SnapshotKey(row.volumes().getFirst(), newest.get().snapshot(0));
        // A primary that was rolled back no longer has the newest point in common.
        if (row.state()
                .base()
                .map(base ->
                        base.local().point() < newest.get().id()
                                || lostWrites(base.remote(), offer))
                .orElse(true)) {
            place(metadata, KeptPoint.LOST_WRITES.hold(first, row.name()));
        }
        if (offer.losses().filter(PrimaryLosses::unreadable).isPresent()) {
            place(metadata, KeptPoint.LOST_BLOCKS.hold(first, row.name()));
        }
    }

    /** A primary of an earlier version tells no losses, but its sequence numbers may go back. */
    private static boolean lostWrites(PointMarks common, GroupOffer offer) {
        return IntStream.range(0, common.marks().size())
                .anyMatch(volume -> {
                    List<SnapshotMark.Place> then = places(common, volume);
                    List<SnapshotMark.Place> now =
                            offer.point().map(point -> places(point.marks(), volume)).orElse(then);
                    return IntStream.range(0, then.size())
                            .anyMatch(i ->
                                    i >= now.size()
                                            || now.get(i).seq() < then.get(i).seq()
                                            || offer.losses()
                                                    .filter(losses ->
                                                            losses.isAfter(
                                                                    volume, then.get(i).epoch()))
                                                    .isPresent());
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

    private static void place(MetadataRequests metadata, HoldRow hold) {
        if (metadata
                .ask(new Query.ListHolds(Optional.of(hold.snapshot().volume())), Answer.Holds.class)
                .holds()
                .stream()
                .noneMatch(placed -> placed.id().equals(hold.id().toString()))) {
            metadata.submit(new Command.HoldSnapshot(hold, false), Answer.Done.class);
        }
    }
}
