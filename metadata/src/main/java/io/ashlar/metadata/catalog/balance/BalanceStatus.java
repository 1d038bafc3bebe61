package io.ashlar.metadata.catalog.balance;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorMove.Reason;
import io.ashlar.metadata.model.MoveView;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Answers the query for the balancer's state and its plan. */
public final class BalanceStatus {

    /** The most moves in a plan. */
    private static final int MAX_PLANNED = 1000;

    /** The most extents that a plan checks for class and zones, so that the query ends in time. */
    private static final int MAX_EXTENTS = 16_384;

    /** The most devices whose mirrors a plan reads. */
    private static final int MAX_SOURCES = 128;

    /** The most mirrors of a draining device that are checked for a target. */
    private static final int MAX_CHECKED_MIRRORS = 256;

    private BalanceStatus() {}

    public static Answer.Balance answer(TablesView tables, LeaderView leader, Query.ShowBalance q) {
        ClusterModel model = new ClusterModel(tables, leader);
        List<MoveView> running =
                model.running().stream().map(transfer -> view(model, transfer)).toList();
        return new Answer.Balance(
                tables.cluster().balancerEnabled(),
                model.pause().orElse(""),
                BalancePlanner.spread(model.devices()),
                running,
                q.plan() ? plan(tables, new ClusterModel(tables, leader)) : List.of(),
                stuckDrains(model));
    }

    private static MoveView view(ClusterModel model, Transfer transfer) {
        ExtentRow row = model.extent(transfer.extent());
        boolean inSync = transfer.to().filter(row.inSync()::contains).isPresent();
        return new MoveView(
                model.volume(row.volume()).name(),
                row.index(),
                transfer.source(),
                transfer.target(),
                transfer.reason(),
                transfer.bytes(),
                inSync ? transfer.bytes() : model.copiedBytes(transfer));
    }

    /**
     * Plans as if the balancer were enabled, not paused, and not limited in what it runs at once.
     */
    private static List<MoveView> plan(TablesView tables, ClusterModel model) {
        List<MirrorModel> misplaced = new ArrayList<>();
        for (DeviceModel device : model.devices()) {
            if (device.row.draining() && misplaced.size() < MAX_PLANNED) {
                misplaced.addAll(
                        model.movable(
                                model.placed(DeviceMirror.first(device.row.id()), MAX_PLANNED)));
            }
        }
        if (model.hasChoiceOfClassOrZone()) {
            tables
                    .extents()
                    .page(ClusterModel.FIRST_EXTENT, ClusterModel.LAST_EXTENT, MAX_EXTENTS)
                    .stream()
                    .flatMap(entry -> model.misplaced(entry.getValue()).stream())
                    .limit(2L * MAX_PLANNED)
                    .forEach(misplaced::add);
        }
        boolean levels = BalancePlanner.spread(model.devices()) > BalancePlanner.TOLERANCE;
        Set<DeviceModel> read = new HashSet<>();
        return new BalancePlanner(
                        model.devices(),
                        device ->
                                read.size() < MAX_SOURCES && read.add(device)
                                        ? model.movableOn(device)
                                        : List.of(),
                        model::isLocal,
                        new BalancePlanner.Limits(
                                MAX_PLANNED,
                                Long.MAX_VALUE,
                                false,
                                levels ? BalancePlanner.GOAL : BalancePlanner.TOLERANCE,
                                Set.of(Reason.values())))
                .plan(misplaced, List.of()).stream().map(PlannedMove::view).toList();
    }

    private static List<Problem> stuckDrains(ClusterModel model) {
        List<Problem> problems = new ArrayList<>();
        for (DeviceModel device : model.devices()) {
            try {
                if (device.row.draining() && device.available) {
                    MoveRequests.checkTargets(model, device, MAX_CHECKED_MIRRORS);
                }
            } catch (Refusal refusal) {
                problems.add(
                        ProblemKind.DEVICE_STUCK.of(
                                device.toString(),
                                Advice.of(
                                        "device %s cannot be drained completely: %s; add a device, or keep this one with %s",
                                        device,
                                        refusal.answer().message(),
                                        Action.UNDRAIN_DEVICE.on(
                                                device.row.server(), device.row.path()))));
            }
        }
        return problems;
    }
}
