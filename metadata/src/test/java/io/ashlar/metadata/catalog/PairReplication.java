package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.IdentityRow;
import io.ashlar.metadata.model.replication.ExtentReservation;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.PointTransfer;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import io.ashlar.metadata.table.Schema;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Models the runners of both clusters for a replication group of a {@link PairCluster}. They
 * transfer one point, half of it in each step.
 */
final class PairReplication {
    static final String GROUP = "shop";
    static final String REMOTE = "dr";
    static final RemoteSettings SETTINGS =
            new RemoteSettings(List.of("https://dr.example"), "/token", "", "", 0, 0, 1);
    static final String RECEIVED = "the remote's point";
    private static final UUID ID = new UUID(0xB, 3);

    private final PairCluster cluster;

    /** The offered points of which the remote has read one half. */
    final Set<Long> halfRead = new HashSet<>();

    boolean transferred;

    PairReplication(PairCluster cluster) {
        this.cluster = cluster;
    }

    static Command create(boolean replica) {
        return new Command.CreateReplication(
                GROUP,
                ID,
                REMOTE,
                List.of("db"),
                new ReplicationSettings(PairCluster.HOURLY, 1),
                replica);
    }

    static Command call(GroupRole caller, PeerCall.Action action, long point) {
        return new Command.ServePeer(
                GROUP, REMOTE, new PeerCall(ID, "remote", caller, -1, action, point));
    }

    /** Returns a command of each kind. */
    List<Command> commands() {
        List<Command> all =
                new ArrayList<>(
                        List.of(
                                create(false),
                                create(true),
                                new Command.SetRemote("third", SETTINGS),
                                new Command.RemoveRemote(REMOTE),
                                new Command.ReportRemote(
                                        REMOTE, PairCluster.RUNNER, "remote", "no answer"),
                                new Command.ConfigureReplication(
                                        GROUP, ReplicationSettings.DEFAULT),
                                new Command.DeleteReplication(GROUP, false),
                                new Command.DeleteReplication(GROUP, true),
                                new Command.RecordIdle(cluster.db, 1, 1),
                                new Command.AddToReplication(GROUP, List.of("db"), ID),
                                new Command.MatchVolumes(
                                        GROUP,
                                        ID,
                                        group().map(ReplicationRow::step).orElse(0L),
                                        1,
                                        List.of(),
                                        List.of()),
                                new Command.ReportPeriod(GROUP, ID, REMOTE, PairCluster.HOURLY),
                                new Command.RecordPeerSettings(GROUP, ID, GroupSettings.UNKNOWN),
                                new Command.AdoptIdentity(
                                        new IdentityRow(
                                                cluster.db,
                                                new DiskIdentity(new ClusterId(ID), cluster.db))),
                                new Command.AdvanceReplication(
                                        GROUP,
                                        ID,
                                        -1,
                                        ReplicationState.of(GroupRole.PRIMARY),
                                        ReplicationStatus.NONE)));
        long point =
                group().flatMap(row -> row.state().held().stream().findFirst())
                        .map(ReplicationPoint::id)
                        .orElse(0L);
        all.add(new Command.DropPoints(GROUP, List.of(point), "a full device"));
        for (RoleChange change : RoleChange.values()) {
            all.add(new Command.ChangeRole(GROUP, change));
        }
        for (PeerCall.Action action : PeerCall.Action.values()) {
            all.add(call(GroupRole.REPLICA, action, point));
        }
        return all;
    }

    private Optional<ReplicationRow> group() {
        return cluster.tables.table(Schema.REPLICATIONS).get(GROUP);
    }

    /** Makes {@code db} a replica, as after a split brain. */
    boolean rejoin() {
        return cluster.succeeds(create(false))
                && cluster.succeeds(call(GroupRole.PRIMARY, PeerCall.Action.STATUS, 0))
                && cluster.succeeds(new Command.ChangeRole(GROUP, RoleChange.REJOIN));
    }

    boolean isSettled() {
        return transferred || group().isEmpty();
    }

    void work() {
        group().filter(_ -> !transferred)
                .ifPresent(row -> {
                    if (row.state().role().offers()) {
                        send(row);
                    } else {
                        cluster.submit(
                                new Command.AdvanceReplication(
                                        GROUP,
                                        ID,
                                        row.step(),
                                        receive(row, row.state()),
                                        row.status()));
                    }
                });
    }

    private void send(ReplicationRow row) {
        if (ReplicationRule.stage(cluster.tables, row) != ReplicationView.Stage.READY) {
            cluster.submit(call(GroupRole.REPLICA, PeerCall.Action.REQUEST_POINT, 0));
            return;
        }
        long point = row.state().pending().orElseThrow().id();
        transferred =
                !halfRead.add(point)
                        && cluster.succeeds(
                                call(GroupRole.REPLICA, PeerCall.Action.RELEASE_POINT, point));
    }

    private ReplicationState receive(ReplicationRow row, ReplicationState state) {
        PointMarks marks =
                new PointMarks(
                        1, 1, List.of("mark"), List.of(cluster.volume(cluster.db).sizeBytes()));
        if (state.reverts()) {
            cluster.storage.setContent(
                    cluster.db,
                    cluster.storage
                            .read(cluster.db, state.points().getLast().name())
                            .orElseThrow());
            return state.promoted();
        }
        boolean own = state.content() == ReplicationState.Content.OWN;
        return switch (ReplicationRule.stage(cluster.tables, row)) {
            case WAITING -> state;
            case BROKEN -> state.withPending(Optional.empty());
            case READY -> {
                transferred = !own;
                yield own ? state.preserved() : state.committed(marks);
            }
            case NONE ->
                    own
                            ? state.taking(ReplicationPoint.Kind.DIVERGED, cluster.millis)
                            : state.transfer().isEmpty()
                                    ? state.opened(marks, 1, cluster.millis, cluster.millis)
                                    : write(state);
        };
    }

    private ReplicationState write(ReplicationState state) {
        Optional<PointTransfer.Cursor> cursor = state.transfer().flatMap(PointTransfer::cursor);
        long done = cursor.map(PointTransfer.Cursor::doneBytes).orElse(0L);
        if (done == PairStorage.WORK) {
            return state.taking(ReplicationPoint.Kind.RECEIVED, cluster.millis);
        }
        if (cursor.isPresent() && cluster.storage.write(cluster.db, PairStorage.WORK / 2)) {
            done += PairStorage.WORK / 2;
            cluster.storage.setContent(
                    cluster.db, done < PairStorage.WORK ? PairStorage.MIXED : RECEIVED);
        }
        return state.writing(
                new PointTransfer.Cursor(0, done, done, PairStorage.WORK),
                List.of(
                        new ExtentReservation(
                                cluster.extent(cluster.db).id(),
                                PairStorage.WORK,
                                PairStorage.WORK - done)));
    }
}
