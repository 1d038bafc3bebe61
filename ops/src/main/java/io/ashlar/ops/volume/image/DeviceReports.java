package io.ashlar.ops.volume.image;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.BadBlock;
import io.ashlar.dataplane.store.log.DeviceReport;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.ops.machine.DeviceInspection;
import io.ashlar.ops.machine.VerifyReport;
import java.util.List;

/** Converts the results of a device inspection into reports. */
public final class DeviceReports {

    private DeviceReports() {}

    public static DeviceInspection of(DeviceReport found) {
        return new DeviceInspection(
                found.device().toString(),
                found.cluster().toString(),
                found.capacityBytes(),
                found.freeBytes(),
                found.clean(),
                found.failed(),
                found.bootId(),
                found.nextRecord(),
                found.syncedThrough(),
                found.mirrors().stream().map(DeviceReports::of).toList());
    }

    private static DeviceInspection.Mirror of(DeviceReport.MirrorCount count) {
        StoredMirror mirror = count.mirror();
        return new DeviceInspection.Mirror(
                mirror.id().value(),
                mirror.label().volume().value(),
                mirror.label().volumeName(),
                mirror.label().volumeBytes(),
                mirror.label().extent().value(),
                mirror.label().extentIndex(),
                mirror.label().extentBlocks() << Blocks.SHIFT,
                mirror.last().epoch(),
                mirror.last().seq(),
                mirror.standing().accepted(),
                mirror.standing().suspect(),
                mirror.standing().roster().inSync().contains(mirror.id()),
                mirror.standing().roster().setVersion(),
                mirror.standing().roster().inSync().stream().map(m -> m.value()).toList(),
                mirror.standing().roster().history().stream().map(DeviceReports::of).toList(),
                mirror.stale().size(),
                count.dataBlocks(),
                count.zeroBlocks(),
                count.lostBlocks(),
                mirror.cuts().stream().map(DeviceReports::of).toList(),
                count.oldBlocks());
    }

    private static DeviceInspection.Snapshot of(Cut cut) {
        return new DeviceInspection.Snapshot(
                cut.snapshot().value(), cut.at().epoch(), cut.at().seq());
    }

    private static DeviceInspection.Epoch of(EpochStart start) {
        return new DeviceInspection.Epoch(start.epoch(), start.firstSeq());
    }

    public static List<VerifyReport.Bad> of(List<BadBlock> bad) {
        return bad.stream()
                .map(b -> new VerifyReport.Bad(b.mirror().value(), b.block(), b.seq()))
                .toList();
    }
}
