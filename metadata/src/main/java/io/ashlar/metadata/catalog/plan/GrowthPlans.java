package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Validates the commands that grow a volume, and turns them into log events. */
final class GrowthPlans {
    private GrowthPlans() {}

    static Plan grow(TablesView tables, LeaderView leader, Command.GrowVolume c) {
        VolumeRow row = VolumePlans.existing(tables, c.volume());
        if (c.sizeBytes() == row.sizeBytes()) {
            return new Answered(Views.answer(tables, row.id()));
        }
        if (c.sizeBytes() < row.sizeBytes()) {
            throw Refusal.invalid(
                    "volume '%s' has %s, and volumes cannot shrink"
                            .formatted(row.name(), new ByteSize(row.sizeBytes())));
        }
        int has = row.extents().size();
        int count =
                VolumePlans.extents(row.name(), c.sizeBytes(), row.extentBytes(), row.blockBytes());
        Counters next = tables.cluster().next();
        VolumeRow grown = row.grown(c.sizeBytes(), VolumePlans.ids(next, count - has));
        checkCapacity(tables, grown, has - 1, grown.extentSize(has - 1) - row.extentSize(has - 1));
        NewExtents placed =
                count == has
                        ? new NewExtents(List.of(), List.of())
                        : NewExtents.from(has, grown, next, Placement.over(tables, leader));
        return new Proposed(
                new Event.VolumeGrown(
                        row.id(),
                        row.sizeBytes(),
                        c.sizeBytes(),
                        next,
                        placed.extents(),
                        placed.locations()));
    }

    /** Checks that the devices of the growing extent stay within the overcommit limit. */
    private static void checkCapacity(TablesView tables, VolumeRow volume, int index, long more) {
        ExtentRow extent = tables.extents().require(volume.extents().get(index));
        for (MirrorId mirror : extent.mirrors()) {
            LocationRow at = tables.locations().require(mirror);
            DeviceRow device = tables.devices().require(at.device());
            Usage usage = Views.usage(tables, device.id());
            if (more > 0 && !Placement.fits(device, usage.bytes() + more)) {
                throw new Refusal(
                        ErrorCode.NO_SPACE,
                        "volume '%s': device %s of server '%s' has no capacity for %s more (a device can be overcommitted to %s times its capacity): drain it, or add devices"
                                .formatted(
                                        volume.name(),
                                        device.path(),
                                        at.server(),
                                        new ByteSize(more),
                                        DeviceRow.OVERCOMMIT));
            }
        }
    }
}
