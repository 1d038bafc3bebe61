package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Validates what operators and the other cluster ask of a replication group. The demoted side alone
 * decides which cluster becomes the primary without force: either it promotes itself again, or it
 * hands over.
 */
final class RolePlans {
    /** A reported lag that differs by less is not stored. */
    private static final long LAG_RESOLUTION_MILLIS = 2000;

    private RolePlans() {}

    static Plan change(TablesView tables, Command.ChangeRole c) {
        ReplicationRow row = ReplicationRule.existing(tables, c.name());
        ReplicationState state = row.state();
        ReplicationState next =
                switch (c.change()) {
                    case DEMOTE ->
                            state.role().offers()
                                    ? state.as(GroupRole.DEMOTED)
                                    : state.reverts()
                                            ? state.abandoned().as(GroupRole.REPLICA)
                                            : state.as(GroupRole.REPLICA);
                    case PROMOTE -> promote(tables, row);
                    case FORCE_PROMOTE -> force(tables, row);
                    case REJOIN -> rejoin(tables, row);
                };
        if (next.equals(state)) {
            return Plan.DONE;
        }
        ReplicationStatus status = row.status().working();
        // A lost cluster is no split brain. One is reported when that cluster is heard from again.
        return ReplicationPlans.changed(
                tables,
                row,
                next,
                c.change() == RoleChange.FORCE_PROMOTE
                        ? status.withPeer(status.peerCluster(), Optional.empty())
                        : status);
    }

    private static ReplicationState promote(TablesView tables, ReplicationRow row) {
        ReplicationState state = row.state();
        return switch (state.role()) {
            case PRIMARY, PROMOTING -> state;
            case REPLICA -> {
                requireRemote(tables, row);
                yield state.as(GroupRole.PROMOTING);
            }
            case DEMOTED -> {
                if (row.status().peerRole().equals(Optional.of(GroupRole.PRIMARY))) {
                    throw Refusal.conflict(
                            "remote '%s' is the primary of group '%s': run 'ashlar replication rejoin' on the side that gives way"
                                    .formatted(row.remote(), row.name()));
                }
                yield state.abandoned().as(GroupRole.PRIMARY);
            }
        };
    }

    private static ReplicationState force(TablesView tables, ReplicationRow row) {
        ReplicationState state = row.state();
        if (state.role() == GroupRole.PRIMARY || state.reverts()) {
            return state;
        }
        if (ReplicationRule.extents(tables, row).stream().anyMatch(ExtentRow::overridden)) {
            throw Refusal.conflict(
                    "an override in group '%s' has not taken effect yet: try again"
                            .formatted(row.name()));
        }
        state =
                ReplicationRule.withoutLostPoints(
                        tables, row, state.afterLosses(ReplicationRule.losses(tables, row)));
        if (state.content() != ReplicationState.Content.OWN && state.points().isEmpty()) {
            throw Refusal.conflict(
                    "group '%s' has no complete point, so it has no consistent content"
                            .formatted(row.name()));
        }
        return state.promoting(/* byForce= */ true);
    }

    private static ReplicationState rejoin(TablesView tables, ReplicationRow row) {
        if (!row.state().role().offers()) {
            return row.state();
        }
        requireRemote(tables, row);
        if (!row.isSplit()) {
            throw Refusal.conflict(
                    "remote '%s' is not known to be a primary of group '%s': see 'ashlar replication show %s'"
                            .formatted(row.remote(), row.name(), row.name()));
        }
        return row.state().rejoined();
    }

    private static void requireRemote(TablesView tables, ReplicationRow row) {
        if (tables.table(Schema.REMOTES).get(row.remote()).isEmpty()) {
            throw Refusal.notFound(
                    "this cluster cannot reach remote '%s': add it with 'ashlar remote add'"
                            .formatted(row.remote()));
        }
    }

    static Plan serve(TablesView tables, LeaderView leader, Command.ServePeer c) {
        PeerCall call = c.call();
        ReplicationRow row =
                tables.table(Schema.REPLICATIONS)
                        .get(c.name())
                        .filter(found ->
                                found.id().equals(call.group())
                                        && found.remote().equals(c.remote()))
                        .orElseThrow(() -> ReplicationRule.notFound(c.name()));
        ReplicationStatus status = row.status();
        if (tables.cluster().id().orElseThrow().toString().equals(call.cluster())
                || !(status.peerCluster().isEmpty()
                        || status.peerCluster().equals(call.cluster()))) {
            throw new Refusal(
                    ErrorCode.WRONG_CLUSTER,
                    "group '%s' is replicated with another cluster: to replace that, delete the group and create it again"
                            .formatted(c.name()));
        }
        // A call that a former primary sent before its handover is no split brain.
        if (call.role().offers()
                && !row.state().forced()
                && call.generation() < row.state().generation()
                && call.action() == PeerCall.Action.STATUS) {
            return Plan.DONE;
        }
        status = status.withPeer(call.cluster(), Optional.of(call.role()));
        long synced = Math.max(1, leader.clockMillis() - call.lagMillis());
        if (row.state().role().offers()
                && call.lagMillis() >= 0
                && Math.abs(synced - status.syncedMillis()) > LAG_RESOLUTION_MILLIS) {
            status = status.syncedAt(synced).transferred(call.lastBytes(), call.lastMillis());
        }
        ReplicationState state = row.state();
        // The time passes that of the final point exactly when the replica has it.
        if (state.pending()
                .filter(last -> last.kind() == ReplicationPoint.Kind.FINAL)
                .isPresent()) {
            ReplicationPoint last = state.pending().get();
            status =
                    status.syncedAt(
                            last.id() == call.point()
                                    ? Math.max(status.syncedMillis(), last.atMillis() + 1)
                                    : Math.min(status.syncedMillis(), last.atMillis()));
        }
        ReplicationState next =
                switch (call.action()) {
                    case STATUS -> state;
                    case REQUEST_POINT -> offer(tables, leader, row);
                    case RELEASE_POINT ->
                            state.role().offers()
                                    ? state.withPending(
                                            state.pending()
                                                    .filter(point -> point.id() != call.point()))
                                    : state;
                    case HAND_OVER -> handOver(tables, row, call.point());
                };
        return ReplicationPlans.changed(tables, row, next, status);
    }

    /** At most one point is on offer, however long the replica is away. */
    private static ReplicationState offer(
            TablesView tables, LeaderView leader, ReplicationRow row) {
        ReplicationState state = row.state();
        ReplicationPoint.Kind kind =
                state.role() == GroupRole.DEMOTED
                        ? ReplicationPoint.Kind.FINAL
                        : ReplicationPoint.Kind.OFFERED;
        if (!state.role().offers()
                || (state.pending().filter(point -> point.kind() == kind).isPresent()
                        && ReplicationRule.stage(tables, row) != ReplicationView.Stage.BROKEN)) {
            return state;
        }
        PointSpacePlans.checkOffer(tables, leader, row);
        return state.afterLosses(ReplicationRule.losses(tables, row))
                .taking(kind, leader.clockMillis());
    }

    private static ReplicationState handOver(TablesView tables, ReplicationRow row, long point) {
        ReplicationState state = row.state();
        if (state.role() == GroupRole.DEMOTED
                && state.pending()
                        .filter(last ->
                                last.id() == point && last.kind() == ReplicationPoint.Kind.FINAL)
                        .isPresent()
                && ReplicationRule.stage(tables, row) == ReplicationView.Stage.READY) {
            return state.handedOver();
        }
        if (state.role() == GroupRole.REPLICA
                && state.newest().filter(last -> last.id() == point).isPresent()) {
            return state;
        }
        throw Refusal.conflict(
                "group '%s' has the role %s, and the caller does not have its final point"
                        .formatted(row.name(), state.role()));
    }
}
