package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.GroupHealth;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicatedVolume;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Lookups and checks on replication groups, shared by planning, applying and queries. */
public final class ReplicationRule {
    private static final int MAX_PAGE = 500;

    /** A page ends after this many extents and lost ranges, which bounds its size. */
    private static final int MAX_PAGE_EXTENTS = 8192;

    private ReplicationRule() {}

    public static Optional<ReplicationRow> groupOf(TablesView tables, VolumeId volume) {
        return tables.table(Schema.REPLICATED)
                .get(volume)
                .flatMap(entry -> tables.table(Schema.REPLICATIONS).get(entry.group()));
    }

    /** Returns a volume's group, if that refuses clients. */
    public static Optional<ReplicationRow> fencing(TablesView tables, VolumeId volume) {
        return groupOf(tables, volume).filter(row -> row.state().role() != GroupRole.PRIMARY);
    }

    public static List<VolumeRow> volumes(TablesView tables, ReplicationRow row) {
        return row.volumes().stream().flatMap(id -> tables.volumes().get(id).stream()).toList();
    }

    public static List<ExtentRow> extents(TablesView tables, ReplicationRow row) {
        return volumes(tables, row).stream()
                .flatMap(volume -> Views.extents(tables, volume))
                .toList();
    }

    public static long losses(TablesView tables, ReplicationRow row) {
        return extents(tables, row).stream().mapToLong(ExtentRow::lossyActivations).sum();
    }

    /**
     * Drops the points that an override has lost since the row was stored. A promotion to such a
     * point is cancelled.
     */
    public static ReplicationState withoutLostPoints(
            TablesView tables, ReplicationRow row, ReplicationState state) {
        if (state.losses() == row.state().losses()) {
            return state;
        }
        ReplicationState next =
                state.withPoints(
                        state.points().stream()
                                .filter(point ->
                                        snapshots(tables, row, point).stream()
                                                .flatMap(snapshot -> snapshot.cuts().stream())
                                                .noneMatch(cut ->
                                                        tables.extents()
                                                                .require(cut.extent())
                                                                .mayHaveLost(cut)))
                                .toList());
        return next.reverts() && !next.newest().equals(state.newest())
                ? next.as(GroupRole.REPLICA)
                : next;
    }

    /** Returns the earlier points of a replica that may be deleted for space, oldest first. */
    public static List<ReplicationPoint> expendablePoints(TablesView tables, ReplicationRow row) {
        HoldRule holds = HoldRule.withoutClock(tables);
        List<ReplicationPoint> points = row.state().points();
        return points.stream()
                .limit(Math.max(0, points.size() - 1))
                .filter(point -> point.kind() != ReplicationPoint.Kind.DIVERGED)
                .filter(point ->
                        snapshots(tables, row, point).stream()
                                .noneMatch(holds::neededBeyondReplication))
                .toList();
    }

    /** Returns those of a point's snapshots that exist. */
    public static List<SnapshotRow> snapshots(
            TablesView tables, ReplicationRow row, ReplicationPoint point) {
        return IntStream.range(0, row.volumes().size())
                .mapToObj(i -> Views.snapshot(tables, row.volumes().get(i), point.snapshot(i)))
                .flatMap(Optional::stream)
                .filter(snapshot -> !snapshot.deleted())
                .toList();
    }

    /** Returns the progress of the pending snapshots. */
    public static ReplicationView.Stage stage(TablesView tables, ReplicationRow row) {
        if (row.state().pending().isEmpty()) {
            return ReplicationView.Stage.NONE;
        }
        ReplicationPoint point = row.state().pending().get();
        List<SnapshotRow> snapshots = snapshots(tables, row, point);
        if (snapshots.size() < row.volumes().size()) {
            return ReplicationView.Stage.BROKEN;
        }
        if (!snapshots.stream().allMatch(SnapshotRow::taken)) {
            return ReplicationView.Stage.WAITING;
        }
        boolean fenced =
                snapshots.stream()
                        .allMatch(snapshot ->
                                snapshot.cuts().getFirst().epoch()
                                        > tables.table(Schema.REPLICATED)
                                                .require(snapshot.volume())
                                                .fencedIn());
        return fenced || point.kind() == ReplicationPoint.Kind.OFFERED
                ? ReplicationView.Stage.READY
                : ReplicationView.Stage.BROKEN;
    }

    /**
     * Returns the group that needs a snapshot. Deleting an offered one only makes the replica ask
     * for another.
     */
    static Optional<ReplicationRow> holding(TablesView tables, SnapshotRow snapshot) {
        return groupOf(tables, snapshot.volume())
                .filter(row ->
                        row.state().held().stream()
                                .anyMatch(point ->
                                        point.kind() != ReplicationPoint.Kind.OFFERED
                                                && point.snapshot(
                                                                row.volumes()
                                                                        .indexOf(snapshot.volume()))
                                                        .equals(snapshot.id())));
    }

    /** Returns the reason why clients cannot use a volume, if its group is not the primary. */
    public static Optional<String> fenced(TablesView tables, VolumeId volume) {
        return fencing(tables, volume)
                .map(row ->
                        "volume '%s' is not the primary of replication group '%s': use one of its snapshots, or run 'ashlar replication promote %s'"
                                .formatted(Views.name(tables, volume), row.name(), row.name()));
    }

    /**
     * Whether a schedule of these volumes waits for a promotion. It then neither runs, nor deletes
     * snapshots, nor is overdue.
     */
    public static boolean pauses(TablesView tables, List<VolumeId> volumes) {
        return !volumes.isEmpty()
                && volumes.stream().allMatch(id -> fencing(tables, id).isPresent());
    }

    /** Whether a volume is a replica that no runner has attached by its name. */
    public static boolean isBetweenTransfers(TablesView tables, VolumeId volume) {
        return groupOf(tables, volume)
                .map(ReplicationRow::state)
                .filter(state ->
                        state.content() != ReplicationState.Content.OWN
                                && state.transfer().isEmpty())
                .isPresent();
    }

    /** Whether a replica must grow to this size for its transfer. */
    static boolean needsSize(TablesView tables, VolumeId volume, long bytes) {
        return groupOf(tables, volume)
                .flatMap(row ->
                        row.state()
                                .transfer()
                                .filter(transfer ->
                                        transfer.source().size(row.volumes().indexOf(volume))
                                                == bytes))
                .isPresent();
    }

    /**
     * Returns the reason why the volumes do not allow a group's change. It is checked when the
     * change is planned, and again when it is applied.
     */
    public static Optional<Answer.Rejected> obstacle(
            TablesView tables, Optional<ReplicationRow> before, ReplicationRow next) {
        for (VolumeId id : next.volumes()) {
            Optional<VolumeRow> volume = tables.volumes().get(id).filter(VolumeRow::live);
            Optional<String> reason =
                    volume.isEmpty()
                            ? Optional.of("a volume of the group was deleted")
                            : obstacle(
                                    tables,
                                    before.filter(row -> row.volumes().contains(id))
                                            .map(ReplicationRow::state),
                                    next.state(),
                                    volume.get());
            if (reason.isPresent()) {
                return reason.map(text -> new Answer.Rejected(ErrorCode.IN_USE, text));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> obstacle(
            TablesView tables,
            Optional<ReplicationState> before,
            ReplicationState next,
            VolumeRow volume) {
        String name = "volume '" + volume.name() + "' ";
        if (before.isEmpty() && groupOf(tables, volume.id()).isPresent()) {
            return Optional.of(name + "is in a replication group already");
        }
        if (volume.hasSource()) {
            return SourceRule.busy(tables, volume.id());
        }
        if (before.isEmpty()
                && next.role() != GroupRole.PRIMARY
                && (!volume.lease().equals(Lease.NEVER) || volume.origin().isPresent())) {
            return Optional.of(
                    name + "has been used, so it cannot become a replica: rename or delete it");
        }
        boolean fences =
                next.role() != GroupRole.PRIMARY
                        && before.map(state -> state.role() == GroupRole.PRIMARY).orElse(true);
        if (fences && !volume.publications().rows().isEmpty()) {
            return RewriteRule.busy(tables, volume.id())
                    .or(() -> volume.publications().obstacle(volume.name()));
        }
        boolean mixes =
                next.content() == ReplicationState.Content.MIXED
                        && next.transfer().isPresent()
                        && before.filter(state -> state.content() != next.content()).isPresent();
        if (mixes
                && !Views.namedSnapshots(tables, volume.id()).stream()
                        .allMatch(SnapshotRow::taken)) {
            return Optional.of(name + "has a snapshot that is not taken yet");
        }
        if (next.pending().filter(point -> point.id() == 0).isEmpty()) {
            return Optional.empty();
        }
        if (Views.snapshots(tables, volume.id()).size() >= FlattenRule.MAX_SNAPSHOTS) {
            return Optional.of(name + "has the maximum number of snapshots: delete one");
        }
        return RewriteRule.busy(tables, volume.id());
    }

    public static Answer answer(
            TablesView tables,
            Query.ListReplications q,
            long nowMillis,
            Function<ReplicationRow, GroupHealth> health) {
        int most = Math.clamp(q.most(), 1, MAX_PAGE);
        List<ReplicationView> views = new ArrayList<>();
        String first = q.after().compareTo(q.prefix()) < 0 ? q.prefix() : q.after() + " ";
        String last = q.prefix() + Character.MAX_VALUE;
        String next = "";
        int extents = 0;
        for (Map.Entry<String, ReplicationRow> entry :
                tables.table(Schema.REPLICATIONS)
                        .page(first.compareTo(last) < 0 ? first : last, last, most + 1)) {
            if (views.size() == most || extents > MAX_PAGE_EXTENTS) {
                next = views.getLast().row().name();
                break;
            }
            ReplicationRow row = entry.getValue();
            List<VolumeRow> volumes = volumes(tables, row);
            views.add(
                    new ReplicationView(
                            row,
                            volumes.stream().map(volume -> member(tables, volume)).toList(),
                            losses(tables, row),
                            stage(tables, row),
                            health.apply(row)));
            extents += views.getLast().health().lost().size();
            extents += volumes.stream().mapToInt(volume -> volume.extents().size()).sum();
        }
        return new Answer.Replications(views, next, tables.cluster().id().orElseThrow(), nowMillis);
    }

    private static ReplicationView.Member member(TablesView tables, VolumeRow volume) {
        ReplicatedVolume entry = tables.table(Schema.REPLICATED).require(volume.id());
        boolean idle = volume.lease().equals(new Lease(entry.idleEpoch(), Optional.empty()));
        return new ReplicationView.Member(
                volume.name(),
                volume.sizeBytes(),
                volume.publications()
                        .of(ReplicationRow.NODE)
                        .map(Publications.Publication::number)
                        .orElse(0L),
                idle ? entry.idleEpoch() : 0,
                entry.idleSeqs());
    }

    public static Answer.Remotes remotes(TablesView tables) {
        return new Answer.Remotes(
                tables.table(Schema.REMOTES).rows().stream()
                        .map(row ->
                                tables.runners().get(row.runner()).isPresent()
                                        ? row
                                        : new RemoteRow(
                                                row.name(),
                                                row.settings(),
                                                0,
                                                row.cluster(),
                                                row.failure()))
                        .toList());
    }

    /** Finds a group, or refuses the request. */
    public static ReplicationRow existing(TablesView tables, String name) {
        return tables.table(Schema.REPLICATIONS).get(name).orElseThrow(() -> notFound(name));
    }

    public static Refusal notFound(String name) {
        return Refusal.notFound("there is no replication group '" + name + "'");
    }
}
