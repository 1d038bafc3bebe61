package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicatedVolume;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies the events of replication. A group's row changes together with its volumes' labels,
 * publications, snapshots and reservations.
 */
final class ReplicationChanges {
    private ReplicationChanges() {}

    static Outcome remote(Tables tables, Event.RemoteChanged e) {
        Table<String, RemoteRow> remotes = tables.table(Schema.REMOTES);
        if (!remotes.get(e.name()).equals(e.expected())) {
            return new Outcome.Stale("remote '" + e.name() + "' changed");
        }
        e.next().ifPresentOrElse(row -> remotes.put(e.name(), row), () -> remotes.remove(e.name()));
        return Outcome.DONE;
    }

    static Outcome changed(Tables tables, Event.ReplicationChanged e) {
        return put(tables, e.row(), e.losses(), e.row().state().forced());
    }

    static Outcome revised(Tables tables, Event.ReplicationRevised e) {
        return put(tables, e.row(), e.losses(), /* promotionKeepsPoints= */ true);
    }

    private static Outcome put(
            Tables tables, ReplicationRow row, long losses, boolean promotionKeepsPoints) {
        Optional<ReplicationRow> before = tables.table(Schema.REPLICATIONS).get(row.name());
        if (!before.map(old -> old.id().equals(row.id()) && old.version() + 1 == row.version())
                        .orElse(row.version() == 0)
                || ReplicationRule.obstacle(tables, before, row).isPresent()
                || ReplicationRule.losses(tables, row) != losses) {
            return new Outcome.Stale(
                    "replication group '" + row.name() + "' or its volumes changed");
        }
        ReplicationState old =
                before.map(ReplicationRow::state).orElse(ReplicationState.of(GroupRole.PRIMARY));
        ReplicationState state = row.state();
        if (before.isEmpty()) {
            setMembership(tables, row, true);
        }
        if (state.role() == GroupRole.PRIMARY
                && old.role() != GroupRole.PRIMARY
                && state.forced()
                && tables.version().isAtLeast(ClusterVersion.V0_4_0)) {
            old.newest()
                    .ifPresent(point -> inheritMissingData(tables, before.orElseThrow(), point));
        }
        // After a promotion, an older point may be the only good data.
        before.ifPresent(previous ->
                release(
                        tables,
                        previous,
                        state.role() == GroupRole.PRIMARY && promotionKeepsPoints
                                ? Stream.concat(old.points().stream(), state.held().stream())
                                        .toList()
                                : state.held()));
        before.filter(previous -> !previous.volumes().equals(row.volumes()))
                .ifPresent(previous -> changeVolumes(tables, previous, row));
        if (old.content() == ReplicationState.Content.MIXED && state.content() != old.content()) {
            // A complete point has replaced any lost writes, so no flush needs to fail for them.
            ReplicationRule.extents(tables, row).forEach(extent -> LossReports.end(tables, extent));
        }
        boolean fenced = state.role() != GroupRole.PRIMARY;
        if (fenced != (old.role() != GroupRole.PRIMARY)
                || (fenced && state.fence() != old.fence())) {
            publish(tables, row, fenced);
        }
        state.reserved().forEach(space -> tables.put(Schema.REPLICA_SPACE, space.extent(), space));
        tables.put(
                Schema.REPLICATIONS,
                row.name(),
                row.with(
                        state.withPending(
                                state.pending()
                                        .map(point ->
                                                point.id() == 0
                                                        ? request(tables, row, point)
                                                        : point))));
        return Outcome.DONE;
    }

    /**
     * The label of a replica ends with its primary's, which is before the repaired data arrives.
     */
    private static void inheritMissingData(
            Tables tables, ReplicationRow row, ReplicationPoint point) {
        for (SnapshotRow snapshot : ReplicationRule.snapshots(tables, row, point)) {
            VolumeRow volume = tables.volumes().require(snapshot.volume());
            tables.put(
                    Schema.VOLUMES,
                    volume.id(),
                    volume.withLabels(
                            MissingData.labels(
                                    volume.labels(),
                                    MissingData.ofSnapshot(
                                            volume, Views.labels(tables, snapshot.key())))));
        }
    }

    private static void changeVolumes(Tables tables, ReplicationRow before, ReplicationRow next) {
        ReplicationRow leaving = without(before, next.volumes());
        publish(tables, leaving, false);
        setMembership(tables, leaving, false);
        setMembership(tables, without(next, before.volumes()), true);
    }

    private static ReplicationRow without(ReplicationRow row, List<VolumeId> volumes) {
        return row.withVolumes(
                row.volumes().stream().filter(id -> !volumes.contains(id)).toList(), List.of());
    }

    private static void setMembership(Tables tables, ReplicationRow row, boolean member) {
        for (VolumeRow volume : ReplicationRule.volumes(tables, row)) {
            Map<String, String> labels = new HashMap<>(volume.labels());
            if (member) {
                labels.put(ReplicationRow.LABEL, row.name());
                tables.put(
                        Schema.REPLICATED, volume.id(), new ReplicatedVolume(row.name(), 0, 0, 0));
            } else {
                labels.remove(ReplicationRow.LABEL);
                tables.remove(Schema.REPLICATED, volume.id());
            }
            tables.put(Schema.VOLUMES, volume.id(), volume.withLabels(labels));
        }
    }

    /** A fenced volume always has a publication, because an empty list would admit every client. */
    private static void publish(Tables tables, ReplicationRow row, boolean fenced) {
        for (VolumeRow volume : ReplicationRule.volumes(tables, row)) {
            Publications none = new Publications(volume.publications().changes(), List.of());
            tables.put(
                    Schema.VOLUMES,
                    volume.id(),
                    volume.published(
                            fenced ? none.with(ReplicationRow.NODE, false, false) : none.empty()));
            tables.put(
                    Schema.REPLICATED,
                    volume.id(),
                    new ReplicatedVolume(row.name(), volume.lease().epoch(), 0, 0));
            RewriteChanges.countChange(tables, volume);
        }
    }

    /**
     * Ends a row's reservations, and deletes its points except {@code kept}. Snapshots that are
     * diverged or still read become the user's.
     */
    private static void release(Tables tables, ReplicationRow row, List<ReplicationPoint> kept) {
        row.state()
                .reserved()
                .forEach(space -> tables.remove(Schema.REPLICA_SPACE, space.extent()));
        for (ReplicationPoint point : row.state().held()) {
            if (kept.contains(point)
                    || (point.kind() == ReplicationPoint.Kind.DIVERGED
                            && (row.state().points().contains(point)
                                    || ReplicationRule.stage(tables, row)
                                            == ReplicationView.Stage.READY))) {
                continue;
            }
            for (SnapshotRow listed : ReplicationRule.snapshots(tables, row, point)) {
                // Deleting a planned snapshot deletes the rest of its group.
                tables.snapshots()
                        .get(listed.key())
                        .filter(snapshot ->
                                !HoldRule.withoutClock(tables).neededBeyondReplication(snapshot))
                        .ifPresent(snapshot -> CloneReferences.delete(tables, snapshot));
            }
        }
    }

    /** Plans a point's snapshots. It skips the ids whose name a user has taken. */
    private static ReplicationPoint request(
            Tables tables, ReplicationRow row, ReplicationPoint wanted) {
        Set<String> taken =
                row.volumes().stream()
                        .flatMap(id -> Views.namedSnapshots(tables, id).stream())
                        .map(SnapshotRow::name)
                        .collect(Collectors.toSet());
        ReplicationPoint point =
                new ReplicationPoint(
                        tables.cluster().next().nextVolume(), wanted.kind(), wanted.atMillis());
        while (taken.contains(point.name())) {
            tables.putCluster(tables.cluster().withNext(tables.cluster().next().afterSnapshots(1)));
            point = new ReplicationPoint(point.id() + 1, point.kind(), point.atMillis());
        }
        List<SnapshotRow> snapshots = new ArrayList<>();
        for (VolumeRow volume : ReplicationRule.volumes(tables, row)) {
            SnapshotRow snapshot =
                    new SnapshotRow(
                                    point.snapshot(snapshots.size()),
                                    volume.id(),
                                    point.name(),
                                    volume.sizeBytes(),
                                    point.atMillis(),
                                    List.of())
                            .withOrigin(volume.origin());
            // Only a primary has writers that must be paused together.
            snapshots.add(
                    point.kind() == ReplicationPoint.Kind.OFFERED && row.volumes().size() > 1
                            ? snapshot.inGroup(
                                    new SnapshotGroup(
                                            point.snapshot(0),
                                            row.volumes().size(),
                                            SnapshotGroup.Stage.PLANNED,
                                            0))
                            : snapshot);
        }
        SnapshotChanges.put(tables, snapshots);
        return point;
    }

    static Outcome deleted(Tables tables, Event.ReplicationDeleted e) {
        Optional<ReplicationRow> found =
                tables.table(Schema.REPLICATIONS)
                        .get(e.name())
                        .filter(row -> row.id().equals(e.id()) && row.version() == e.version());
        if (found.isEmpty()) {
            return new Outcome.Stale("replication group '" + e.name() + "' changed");
        }
        ReplicationRow row = found.get();
        release(tables, row, List.of());
        if (row.state().role() == GroupRole.DEMOTED) {
            publish(tables, row, false);
        }
        setMembership(tables, row, false);
        tables.remove(Schema.REPLICATIONS, row.name());
        tables.remove(Schema.PEER_SETTINGS, row.name());
        if (e.volumes()) {
            row.volumes()
                    .forEach(id ->
                            CloneReferences.delete(
                                    tables,
                                    tables.volumes().require(id),
                                    /* keepSnapshots= */ true));
        }
        return Outcome.DONE;
    }

    static Outcome peerSettings(Tables tables, Event.PeerSettingsRecorded e) {
        Table<String, ReplicationRow> groups = tables.table(Schema.REPLICATIONS);
        Optional<ReplicationRow> found =
                groups.get(e.name()).filter(row -> row.id().equals(e.id()));
        if (found.isEmpty()) {
            return new Outcome.Stale("replication group '" + e.name() + "' was deleted");
        }
        tables.put(Schema.PEER_SETTINGS, e.name(), e.settings());
        found.filter(row -> row.state().role().offers())
                .ifPresent(row ->
                        groups.put(
                                e.name(),
                                row.next(
                                        row.settings().with(e.every(), Optional.empty()),
                                        row.state(),
                                        row.status())));
        return Outcome.DONE;
    }

    static Outcome idle(Tables tables, Event.IdleRecorded e) {
        Optional<ReplicatedVolume> entry = tables.table(Schema.REPLICATED).get(e.volume());
        if (entry.isEmpty()) {
            return new Outcome.Stale("volume " + e.volume() + " is no longer replicated");
        }
        tables.put(
                Schema.REPLICATED,
                e.volume(),
                new ReplicatedVolume(
                        entry.get().group(), entry.get().fencedIn(), e.epoch(), e.seqs()));
        return Outcome.DONE;
    }
}
