package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Dependents;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorMove.Reason;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Validates requests to move mirrors and to drain devices. A request is refused as a whole if any
 * of its mirrors cannot move.
 */
public final class MoveRequests {

    /** The most mirrors that one command moves, and that a drain is checked for. */
    private static final int MAX_MIRRORS = 4096;

    private MoveRequests() {}

    /** Returns the event that starts the moves; empty if they are all running already. */
    public static Optional<Event> start(
            TablesView tables, LeaderView leader, Command.MoveMirrors c) {
        if (c.mirrors().isEmpty() || c.mirrors().size() > MAX_MIRRORS || c.targets().isEmpty()) {
            throw Refusal.invalid(
                    "a move needs 1 to %s mirrors, and a target device".formatted(MAX_MIRRORS));
        }
        ClusterModel model = new ClusterModel(tables, leader);
        List<DeviceModel> targets = c.targets().stream().map(id -> device(model, id)).toList();
        Counters next = tables.cluster().next();
        Set<ExtentId> extents = new HashSet<>();
        List<Event.MovesStarted.Start> starts = new ArrayList<>();
        for (MirrorId id : c.mirrors()) {
            ExtentRow row =
                    model.extent(
                            tables.locations()
                                    .get(id)
                                    .orElseThrow(() -> Refusal.notFound("no mirror " + id))
                                    .extent());
            if (!extents.add(row.id())) {
                throw Refusal.invalid("only one mirror of an extent can move at a time");
            }
            if (Transfer.of(tables, row)
                    .filter(t -> t.from().equals(id) && c.targets().contains(t.target()))
                    .isPresent()) {
                continue; // a repeated request
            }
            MirrorModel mirror = model.mirror(row, id);
            model.hindrance(row, id)
                    .ifPresent(why -> {
                        throw Refusal.conflict(mirror + " cannot move now: " + why);
                    });
            DeviceRow target = place(mirror, targets, c.reason()).row;
            MirrorId added = new MirrorId(next.nextMirror() + starts.size());
            starts.add(
                    new Event.MovesStarted.Start(
                            row.planVersion(),
                            id,
                            new LocationRow(added, row.id(), target.server(), target.id()),
                            mirror.bytes()));
        }
        return starts.isEmpty()
                ? Optional.empty()
                : Optional.of(new Event.MovesStarted(next, c.reason(), starts));
    }

    /** Refuses to drain a device unless other devices can take all its mirrors. */
    public static void checkDrain(TablesView tables, LeaderView leader, DeviceId id) {
        ClusterModel model = new ClusterModel(tables, leader);
        DeviceModel device = device(model, id);
        try {
            checkClass(tables, model, device);
            checkTargets(model, device, MAX_MIRRORS);
        } catch (Refusal refusal) {
            throw new Refusal(
                    refusal.answer().code(),
                    "device %s cannot be drained: %s"
                            .formatted(device, refusal.answer().message()));
        }
    }

    private static void checkClass(TablesView tables, ClusterModel model, DeviceModel device) {
        Optional<DeviceClass> name = device.deviceClass();
        if (name.isEmpty()
                || model.devices().stream()
                        .anyMatch(other ->
                                !other.row.id().equals(device.row.id())
                                        && other.deviceClass().equals(name)
                                        && !other.row.draining()
                                        && other.row.online())) {
            return;
        }
        tables.volumes()
                .scan((_, volume) -> {
                    if (volume.policy().deviceClass().equals(name)) {
                        throw new Refusal(
                                ErrorCode.UNPLACEABLE,
                                "it is the last device of class '%s', which volume '%s' requires: %s"
                                        .formatted(
                                                name.get(),
                                                Views.reference(tables, volume),
                                                Dependents.classRemedy(tables, volume)));
                    }
                });
    }

    /** Projects the moves of a device's first mirrors, and refuses if one has no target. */
    static void checkTargets(ClusterModel model, DeviceModel device, int most) {
        List<DeviceModel> targets = model.devices();
        for (Map.Entry<DeviceMirror, VolumeExtent> at :
                model.placed(DeviceMirror.first(device.row.id()), most)) {
            ExtentRow row = model.extent(at.getValue().extent());
            if (!row.retiring().contains(at.getKey().mirror())) {
                var _ = place(model.mirror(row, at.getKey().mirror()), targets, Reason.DRAIN);
            }
        }
    }

    private static DeviceModel place(MirrorModel mirror, List<DeviceModel> targets, Reason reason) {
        DeviceModel target =
                MoveRule.bestTarget(mirror, targets, reason)
                        .orElseThrow(() -> MoveRule.refusal(mirror, targets, reason));
        new PlannedMove(mirror, target, reason).project();
        return target;
    }

    private static DeviceModel device(ClusterModel model, DeviceId id) {
        return model.device(id).orElseThrow(() -> Refusal.notFound("no device " + id));
    }
}
