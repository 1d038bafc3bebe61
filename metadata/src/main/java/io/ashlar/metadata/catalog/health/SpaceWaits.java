package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.CopyTargets;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Describes the repairs, resyncs and flattens that wait for space, one for each volume. */
public final class SpaceWaits {

    /** The most extents to check among the unsettled ones, and on unreachable devices. */
    private static final int MAX_CHECKED_EXTENTS = 256;

    private static final int MAX_PROBLEMS = 100;

    private final TablesView tables;
    private final LeaderView leader;
    private final Availability availability;
    private final Map<VolumeId, Problem> found = new HashMap<>();

    private SpaceWaits(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
        this.availability = new Availability(tables, leader);
    }

    /**
     * Returns the problems, sorted by volume name. A repair that would find no space is included
     * even during its grace period.
     */
    static List<Problem> find(TablesView tables, LeaderView leader) {
        if (leader.reports().values().stream().allMatch(report -> report.devices().isEmpty())) {
            return List.of();
        }
        SpaceWaits waits = new SpaceWaits(tables, leader);
        leader.reports().values().forEach(waits::addResyncs);
        List<ExtentRow> lacking = waits.lackingMirrors();
        if (!lacking.isEmpty()
                || leader.loads().anyMatch(load -> !load.demand().flattens().isEmpty())) {
            SpaceRule space = SpaceRule.of(tables, leader);
            waits.addRepairs(lacking, space);
            space.waitingFlattens().forEach((volume, why) -> waits.add(volume, "flatten", why));
        }
        return waits.found.values().stream()
                .sorted(Comparator.comparing(Problem::subject))
                .limit(MAX_PROBLEMS)
                .toList();
    }

    /** Whether the repair of a user's volume finds no space. */
    public static boolean repairWaits(TablesView tables, LeaderView leader) {
        SpaceWaits waits = new SpaceWaits(tables, leader);
        List<ExtentRow> lacking = waits.lackingMirrors();
        if (!lacking.isEmpty()) {
            waits.addRepairs(lacking, SpaceRule.of(tables, leader));
        }
        return waits.found.values().stream()
                .anyMatch(problem -> !DrillVolume.isName(problem.subject()));
    }

    private void addResyncs(ServerReport report) {
        for (SpaceDemand.RefusedCopy copy : report.load().demand().refused()) {
            tables.locations().get(copy.mirror()).ifPresent(at -> addResync(report, at));
        }
    }

    private void addResync(ServerReport report, LocationRow at) {
        ExtentRow row = tables.extents().require(at.extent());
        if (row.inSync().contains(at.mirror()) || row.retiring().contains(at.mirror())) {
            return;
        }
        long free =
                report.devices().stream()
                        .filter(space -> space.device().equals(at.device()))
                        .mapToLong(ServerReport.DeviceSpace::freeBytes)
                        .sum();
        add(
                row.volume(),
                "resync",
                "device %s of server '%s' has %s free, which is kept for clients and other work"
                        .formatted(
                                tables.devices().require(at.device()).path(),
                                at.server(),
                                new ByteSize(free)));
    }

    /** Returns the first extents with too few mirrors on reachable devices. */
    private List<ExtentRow> lackingMirrors() {
        Set<ExtentId> extents = new LinkedHashSet<>();
        Views.unsettled(tables, MAX_CHECKED_EXTENTS).forEach(entry -> extents.add(entry.getKey()));
        int each = Math.max(2, MAX_CHECKED_EXTENTS / Math.max(1, availability.missing().size()));
        for (DeviceId device : availability.missing()) {
            Views.firstMirrors(tables, device, each)
                    .forEach(entry -> extents.add(entry.getValue().extent()));
        }
        List<ExtentRow> lacking = new ArrayList<>();
        for (ExtentId id : extents) {
            ExtentRow row = tables.extents().require(id);
            if (staying(row).size() < volume(row).policy().mirrors()) {
                lacking.add(row);
            }
        }
        return lacking;
    }

    /** Returns the mirrors that need no replacement. Maintenance mode delays a repair. */
    private List<MirrorId> staying(ExtentRow row) {
        return row.mirrors().stream()
                .filter(mirror -> !row.retiring().contains(mirror))
                .filter(mirror -> availability.has(mirror) || inMaintenance(mirror))
                .toList();
    }

    private boolean inMaintenance(MirrorId mirror) {
        return tables.servers().require(Views.serverOf(tables, mirror)).inMaintenance();
    }

    private VolumeRow volume(ExtentRow row) {
        return tables.volumes().require(row.volume());
    }

    private void addRepairs(List<ExtentRow> lacking, SpaceRule space) {
        CopyTargets targets = new CopyTargets(Placement.over(tables, leader), space);
        for (ExtentRow row : lacking) {
            int copies = Availability.copies(tables, row, availability.missing());
            if (copies > 0
                    && targets.choose(volume(row), row, staying(row), copies == 1, Optional.empty())
                            instanceof CopyTargets.Choice.NoSpace(DeviceId closest, long bytes)) {
                add(row.volume(), "repair", space.describe(closest, bytes));
            }
        }
    }

    private void add(VolumeId volume, String work, String reason) {
        String name = Views.reference(tables, tables.volumes().require(volume));
        found.putIfAbsent(
                volume,
                ProblemKind.WAITS_FOR_SPACE.of(
                        name,
                        "the %s of volume '%s' waits for space: %s; it continues by itself when you free space or add a device"
                                .formatted(work, name, reason)));
    }
}
