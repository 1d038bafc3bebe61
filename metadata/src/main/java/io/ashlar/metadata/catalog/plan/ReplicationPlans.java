package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Hold;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PointTransfer;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Validates the commands that create, advance and delete replication groups, and turns them into
 * log events.
 */
final class ReplicationPlans {
    static final int MAX_FAILURE = 600;

    private ReplicationPlans() {}

    static Plan create(TablesView tables, LeaderView leader, Command.CreateReplication c) {
        VolumePlans.checkName("replication group", c.name());
        Optional<ReplicationRow> existing = tables.table(Schema.REPLICATIONS).get(c.name());
        if (existing.filter(row -> row.id().equals(c.id())).isPresent()) {
            return Plan.DONE;
        }
        if (existing.isPresent()) {
            throw Refusal.alreadyExists(
                    "another replication group has the name '" + c.name() + "'");
        }
        if (tables.table(Schema.REMOTES).get(c.remote()).isEmpty()
                && tables.tokens().rows().stream()
                        .noneMatch(token ->
                                token.prefix().equals(RemoteRow.tokenPrefix(c.remote())))) {
            throw Refusal.notFound(
                    "remote '%s' is unknown: give it a token with 'ashlar token create NAME --role replication --remote REMOTE'"
                            .formatted(c.remote()));
        }
        if (c.volumes().isEmpty()
                || c.volumes().size() > ReplicationRow.MAX_VOLUMES
                || Set.copyOf(c.volumes()).size() < c.volumes().size()) {
            throw Refusal.invalid(
                    "a replication group has 1 to %s different volumes"
                            .formatted(ReplicationRow.MAX_VOLUMES));
        }
        List<VolumeRow> volumes =
                c.volumes().stream().map(name -> Views.named(tables, name)).toList();
        if (volumes.stream().mapToInt(volume -> volume.extents().size()).sum()
                        > VolumePlans.MAX_EXTENTS
                || tables.table(Schema.REPLICATIONS).rows().size() >= ReplicationRow.MAX_GROUPS) {
            throw Refusal.invalid(
                    "a cluster has at most %s replication groups, and a new group at most %s extents"
                            .formatted(ReplicationRow.MAX_GROUPS, VolumePlans.MAX_EXTENTS));
        }
        return proposed(
                tables,
                Optional.empty(),
                new ReplicationRow(
                        c.name(),
                        c.id(),
                        c.remote(),
                        volumes.stream().map(VolumeRow::id).toList(),
                        c.settings(),
                        leader.clockMillis(),
                        0,
                        0,
                        ReplicationState.of(c.replica() ? GroupRole.REPLICA : GroupRole.PRIMARY),
                        ReplicationStatus.NONE,
                        List.of()));
    }

    static Plan configure(TablesView tables, Command.ConfigureReplication c) {
        ReplicationRow row = ReplicationRule.existing(tables, c.name());
        return proposed(
                tables,
                Optional.of(row),
                row.next(
                        c.settings(),
                        retained(tables, row, row.state(), c.settings().keep()),
                        row.status()));
    }

    static Plan delete(TablesView tables, Command.DeleteReplication c) {
        ReplicationRow row = ReplicationRule.existing(tables, c.name());
        if (row.state().role().offers() == c.volumes()) {
            throw Refusal.conflict(
                    (c.volumes()
                                    ? "group '%s' is not a replica, so its volumes are not deleted with it"
                                    : "group '%s' is a replica: promote it to keep its volumes, or add --volumes to delete them too")
                            .formatted(c.name()));
        }
        if (c.volumes()) {
            HoldRule holds = HoldRule.withoutClock(tables);
            Refusal.throwIfPresent(
                    row.volumes().stream()
                            .flatMap(id -> holds.list(Optional.of(id)).stream())
                            .filter(hold -> hold.kind() == Hold.Kind.PROCESS)
                            .findAny()
                            .map(HoldRule::refusal));
        }
        return new Plan.Proposed(
                new Event.ReplicationDeleted(row.name(), row.id(), row.version(), c.volumes()));
    }

    static Plan advance(TablesView tables, LeaderView leader, Command.AdvanceReplication c) {
        ReplicationRow row = ReplicationRule.existing(tables, c.name());
        ReplicationState next = ReplicationRule.withoutLostPoints(tables, row, c.state());
        if (!row.id().equals(c.id())
                || row.step() != c.step()
                || (!next.equals(row.state())
                        && next.losses() != ReplicationRule.losses(tables, row))) {
            throw new Refusal(
                    ErrorCode.FENCED, "replication group '" + c.name() + "' has changed meanwhile");
        }
        if (next.runner() != row.state().runner()) {
            RemotePlans.checkRunner(
                    tables,
                    tables.table(Schema.REMOTES)
                            .get(row.remote())
                            .map(RemoteRow::runner)
                            .orElse(row.state().runner()),
                    next.runner());
        }
        if (writes(next) && !writes(row.state()) && !next.reverts()) {
            leader.requireReports(tables);
            Optional<String> shortage = SpaceRule.shortage(tables, leader, next.reserved());
            if (shortage.isPresent()) {
                return PointSpacePlans.makeRoom(
                        tables, leader, row, next.reserved(), shortage.get());
            }
        }
        // The replica reports a primary's lag, and may just have done so.
        ReplicationStatus status =
                row.state().role().offers()
                        ? c.status()
                                .syncedAt(row.status().syncedMillis())
                                .transferred(row.status().lastBytes(), row.status().lastMillis())
                        : c.status();
        if (!next.newest().equals(c.state().newest())) {
            status = status.syncedAt(next.newest().map(ReplicationPoint::atMillis).orElse(0L));
        }
        status = status.failed(Utf8.oneLine(status.failure(), MAX_FAILURE), status.unreachable());
        if (next.role() == GroupRole.PRIMARY && !row.state().points().isEmpty()) {
            return revised(tables, row, row.next(row.settings(), next, status));
        }
        return changed(tables, row, retained(tables, row, next, row.settings().keep()), status);
    }

    private static boolean writes(ReplicationState state) {
        return state.transfer().flatMap(PointTransfer::cursor).isPresent();
    }

    /**
     * Drops the points beyond the newest {@code keep}, unless something still reads them. Those
     * that came early go first, so that a remote cannot displace old points quickly.
     */
    private static ReplicationState retained(
            TablesView tables, ReplicationRow row, ReplicationState state, int keep) {
        HoldRule holds = HoldRule.withoutClock(tables);
        List<ReplicationPoint> points = new ArrayList<>(state.points());
        Predicate<ReplicationPoint> unused =
                point ->
                        ReplicationRule.snapshots(tables, row, point).stream()
                                .noneMatch(holds::neededBeyondReplication);
        long halfPeriod = row.settings().every().seconds() * 500;
        for (int i = points.size() - 2; i > 0 && points.size() > keep; i--) {
            if (points.get(i).atMillis() - points.get(i - 1).atMillis() < halfPeriod
                    && unused.test(points.get(i))) {
                points.remove(i);
            }
        }
        points.subList(0, Math.max(0, points.size() - keep)).removeIf(unused);
        return state.withPoints(points);
    }

    static Plan idle(TablesView tables, Command.RecordIdle c) {
        return !tables.table(Schema.REPLICATED)
                        .has(c.volume(), entry -> entry.idleEpoch() < c.epoch())
                ? Plan.DONE
                : new Plan.Proposed(new Event.IdleRecorded(c.volume(), c.epoch(), c.seqs()));
    }

    static Plan changed(
            TablesView tables,
            ReplicationRow row,
            ReplicationState state,
            ReplicationStatus status) {
        return state.equals(row.state()) && status.equals(row.status())
                ? Plan.DONE
                : proposed(tables, Optional.of(row), row.next(row.settings(), state, status));
    }

    private static Plan proposed(
            TablesView tables, Optional<ReplicationRow> before, ReplicationRow next) {
        Refusal.throwIfPresent(ReplicationRule.obstacle(tables, before, next));
        return new Plan.Proposed(
                new Event.ReplicationChanged(next, ReplicationRule.losses(tables, next)));
    }

    static Plan revised(TablesView tables, ReplicationRow before, ReplicationRow next) {
        Refusal.throwIfPresent(ReplicationRule.obstacle(tables, Optional.of(before), next));
        return new Plan.Proposed(
                new Event.ReplicationRevised(next, ReplicationRule.losses(tables, next)));
    }
}
