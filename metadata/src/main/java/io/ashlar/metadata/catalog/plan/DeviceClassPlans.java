package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.Dependents;
import io.ashlar.metadata.catalog.rules.Eligibility;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Validates the command that assigns a class to a device, and turns it into a log event. */
final class DeviceClassPlans {
    private DeviceClassPlans() {}

    static Plan set(TablesView tables, LeaderView leader, Command.SetDeviceClass c) {
        DeviceRow row = ServerPlans.device(tables, c.server(), c.device());
        DeviceRow next = row.assigned(c.deviceClass(), c.source());
        if (next.equals(row)) {
            return Plan.DONE;
        }
        // A server cannot act on a refusal, so its configuration always applies.
        if (c.source() == DeviceClass.Source.OPERATOR) {
            checkMirrorsCanLeave(tables, Placement.over(tables, leader).exclude(row.id()), next);
        }
        return new Proposed(
                new Event.DeviceClassSet(c.server(), c.device(), c.deviceClass(), c.source()));
    }

    /** Refuses the new class if a mirror that needs the current one has nowhere to go. */
    private static void checkMirrorsCanLeave(TablesView tables, Placement others, DeviceRow next) {
        Map<VolumeId, VolumeRow> volumes = new HashMap<>();
        for (var placed : Views.firstMirrors(tables, next.id(), Integer.MAX_VALUE)) {
            VolumeRow volume =
                    volumes.computeIfAbsent(
                            placed.getValue().volume(), id -> tables.volumes().require(id));
            VolumePolicy policy = volume.policy();
            if (Eligibility.matchesClass(policy, next)) {
                continue;
            }
            ExtentRow extent = tables.extents().require(placed.getValue().extent());
            List<MirrorId> staying =
                    new ArrayList<>(Eligibility.compliant(tables, policy, extent.mirrors()));
            if (staying.remove(placed.getKey().mirror())
                    && staying.size() < policy.mirrors()
                    && others.placeBeside(
                                    policy, staying, volume.extentSize(extent.index()), _ -> true)
                            .isEmpty()) {
                throw new Refusal(
                        ErrorCode.UNPLACEABLE,
                        "device %s of server '%s' holds a mirror of volume '%s', which needs class '%s', and no other device of that class can take it: %s"
                                .formatted(
                                        next.path(),
                                        next.server(),
                                        Views.reference(tables, volume),
                                        policy.deviceClass().orElseThrow(),
                                        Dependents.classRemedy(tables, volume)));
            }
        }
    }
}
