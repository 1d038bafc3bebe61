package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SettingsRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates the commands of restore drills, and turns them into log events. */
final class DrillPlans {
    private static final int MAX_TEXT = 500;

    private DrillPlans() {}

    static Plan request(TablesView tables, LeaderView leader, Command.RequestDrill c) {
        JobRow job = JobPlans.job(tables, c.job());
        if (job.state().succeededMillis() == 0) {
            throw Refusal.conflict(
                    "the schedule has no backup to restore yet: run 'ashlar backup run %s' first"
                            .formatted(Views.name(tables, job.volumes().getFirst())));
        }
        boolean satisfied =
                tables.table(Schema.DRILLS)
                        .get(c.job())
                        .filter(row -> row.state().requested() || row.state().epoch() != c.epoch())
                        .isPresent();
        return satisfied
                ? Plan.DONE
                : new Proposed(new Event.DrillRequested(c.job(), c.epoch(), leader.clockMillis()));
    }

    static Plan start(TablesView tables, LeaderView leader, Command.StartDrill c) {
        if (DrillRule.running(tables, c.run()).isPresent()) {
            return Plan.DONE; // a repeated command
        }
        if (DrillRule.claimable(tables, c.run()).isEmpty()) {
            throw Refusal.conflict(
                    "the drill cannot start: it has started already, or the runner is not free");
        }
        return new Proposed(new Event.DrillStarted(c.run(), leader.clockMillis()));
    }

    static Plan createVolume(TablesView tables, LeaderView leader, Command.CreateDrillVolume c) {
        String name = DrillVolume.name(c.request());
        Optional<VolumeId> made =
                running(tables, c.run())
                        .volume()
                        .map(DrillVolume::id)
                        .filter(id -> Views.name(tables, id).equals(name));
        if (made.isPresent()) {
            return new Answered(Views.answer(tables, made.get()));
        }
        if (!JobPlans.job(tables, c.run().job()).volumes().contains(c.source())) {
            throw Refusal.notFound("the schedule has no volume with id " + c.source());
        }
        VolumeRow source = VolumePlans.existing(tables, c.source());
        int count =
                VolumePlans.extents(
                        source.name(), c.sizeBytes(), source.extentBytes(), source.blockBytes());
        if (c.bytesByExtent().size() < count
                || c.bytesByExtent().stream().anyMatch(bytes -> bytes < 0)) {
            throw Refusal.invalid("a drill must state the space that it needs in every extent");
        }
        leader.requireReports(tables);
        Counters next = tables.cluster().next();
        VolumePolicy policy =
                EncryptionRule.withKey(
                        tables,
                        leader,
                        c.request(),
                        new VolumePolicy(1, 1)
                                .withKey(source.policy().key())
                                .withDeviceClass(source.policy().deviceClass()));
        VolumeRow volume =
                new VolumeRow(
                                new VolumeId(next.nextVolume()),
                                name,
                                c.sizeBytes(),
                                source.extentBytes(),
                                VolumePlans.ids(next, count),
                                policy,
                                Lease.NEVER)
                        .withBlockBytes(source.blockBytes())
                        .withLabels(
                                SettingsRule.compresses(source) && policy.key().isEmpty()
                                        ? Map.of(
                                                VolumeCompression.LABEL,
                                                VolumeCompression.ZSTD.toString())
                                        : Map.of());
        List<Long> reserved = c.bytesByExtent().subList(0, count);
        NewExtents placed = place(tables, leader, source.name(), volume, reserved);
        return new Proposed(
                new Event.DrillVolumeCreated(
                        c.run(), next, volume, placed.extents(), placed.locations(), reserved));
    }

    /** Places each extent on a device that has room for its data. */
    private static NewExtents place(
            TablesView tables,
            LeaderView leader,
            String source,
            VolumeRow volume,
            List<Long> reserved) {
        Placement placement = Placement.over(tables, leader);
        placement.checkServers(source, volume.policy());
        SpaceRule space = SpaceRule.of(tables, leader);
        List<ExtentRow> extents = new ArrayList<>();
        List<LocationRow> locations = new ArrayList<>();
        for (int i = 0; i < reserved.size(); i++) {
            long bytes = reserved.get(i);
            DeviceRow device =
                    placement
                            .placeBeside(
                                    volume.policy(),
                                    List.of(),
                                    volume.extentSize(i),
                                    id -> space.fits(id, bytes))
                            .orElseThrow(() -> noRoom(placement, space, source, volume, bytes));
            space.reserve(SpaceRule.Work.REWRITE, device.id(), bytes);
            MirrorId mirror = new MirrorId(tables.cluster().next().nextMirror() + i);
            ExtentId extent = volume.extents().get(i);
            locations.add(new LocationRow(mirror, extent, device.server(), device.id()));
            extents.add(ExtentRow.born(extent, volume.id(), i, List.of(mirror)));
        }
        return new NewExtents(extents, locations);
    }

    private static Refusal noRoom(
            Placement placement, SpaceRule space, String source, VolumeRow volume, long bytes) {
        return placement
                .placeBeside(
                        volume.policy(),
                        List.of(),
                        volume.extentSize(0),
                        id -> !space.fits(id, bytes))
                .map(device ->
                        new Refusal(
                                ErrorCode.NO_SPACE,
                                "there is no room for a temporary copy of volume '%s': %s"
                                        .formatted(source, space.describe(device.id(), bytes))))
                .orElseGet(() -> Placement.noSpace(source, volume.policy(), volume.extentSize(0)));
    }

    static Plan deleteVolume(TablesView tables, Command.DeleteDrillVolume c) {
        return running(tables, c.run())
                        .volume()
                        .filter(volume -> volume.id().equals(c.volume()))
                        .isEmpty()
                ? Plan.DONE
                : new Proposed(new Event.DrillVolumeDeleted(c.run(), c.volume()));
    }

    static Plan end(TablesView tables, LeaderView leader, Command.EndDrill c) {
        if (c.failure().isBlank() && (c.damaged() || !c.failure().isEmpty())) {
            throw Refusal.invalid("a failed drill needs a reason");
        }
        String failure = Utf8.oneLine(c.failure(), MAX_TEXT);
        if (tables.table(Schema.DRILLS)
                .get(c.run().job())
                .filter(row ->
                        row.state().idleAfter(c.run().epoch())
                                && row.state().failure().equals(failure))
                .isPresent()) {
            return Plan.DONE; // a repeated command
        }
        running(tables, c.run());
        return new Proposed(
                new Event.DrillEnded(c.run(), failure, c.damaged(), leader.clockMillis()));
    }

    private static DrillRow running(TablesView tables, DrillRun run) {
        return DrillRule.running(tables, run)
                .orElseThrow(() ->
                        new Refusal(
                                ErrorCode.FENCED,
                                "drill %s of backup schedule %s has ended"
                                        .formatted(run.epoch(), run.job())));
    }
}
