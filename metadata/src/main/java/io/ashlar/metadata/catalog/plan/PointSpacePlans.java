package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.space.SpaceOrder;
import io.ashlar.metadata.catalog.space.TransferRoom;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.replication.ExtentReservation;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the {@link SpaceOrder} to the points of replication groups. */
final class PointSpacePlans {
    private PointSpacePlans() {}

    /**
     * Refuses a new point without space. A demoted primary has no writers, so its point needs none.
     */
    static void checkOffer(TablesView tables, LeaderView leader, ReplicationRow row) {
        if (row.state().role() == GroupRole.PRIMARY) {
            new SpaceOrder(tables, leader)
                    .preventsOffer(row)
                    .ifPresent(device -> {
                        throw new Refusal(
                                ErrorCode.NO_SPACE,
                                "the primary takes no point while device %s of its server '%s' is nearly full: see 'ashlar df' there"
                                        .formatted(device.path(), device.server()));
                    });
        }
    }

    /** Ignores the points that are gone, or that the group needs by now. */
    static Plan drop(TablesView tables, Command.DropPoints c) {
        ReplicationRow row = ReplicationRule.existing(tables, c.name());
        ReplicationState state = row.state();
        List<ReplicationPoint> dropped =
                Stream.concat(
                                state
                                        .pending()
                                        .filter(point ->
                                                point.kind() == ReplicationPoint.Kind.OFFERED)
                                        .stream(),
                                ReplicationRule.expendablePoints(tables, row).stream())
                        .filter(point -> c.points().contains(point.id()))
                        .toList();
        Predicate<ReplicationPoint> stays = point -> !dropped.contains(point);
        Plan decision =
                ReplicationPlans.changed(
                        tables,
                        row,
                        state.withPending(state.pending().filter(stays))
                                .withPoints(state.points().stream().filter(stays).toList()),
                        row.status());
        if (decision instanceof Plan.Proposed(Event.ReplicationChanged change)) {
            String names =
                    dropped.stream().map(ReplicationPoint::name).collect(Collectors.joining(", "));
            return new Plan.Proposed(
                    new Event.PointsDropped(
                            change,
                            "dropped %s to free space on device %s".formatted(names, c.device())));
        }
        return decision;
    }

    /**
     * Drops earlier points instead of beginning a transfer, or refuses it. The runner then asks
     * again.
     */
    static Plan makeRoom(
            TablesView tables,
            LeaderView leader,
            ReplicationRow row,
            List<ExtentReservation> wanted,
            String shortage) {
        String remedy =
                ReplicationRule.expendablePoints(tables, row).isEmpty()
                        ? ""
                        : "; if that lasts, add space, or keep fewer points with 'ashlar replication set %s --keep N'"
                                .formatted(row.name());
        return new TransferRoom(tables, leader)
                .next(wanted)
                .map(points -> drop(tables, points))
                .orElseThrow(() ->
                        new Refusal(
                                ErrorCode.NO_SPACE,
                                "there is no room for the next point: " + shortage + remedy));
    }
}
