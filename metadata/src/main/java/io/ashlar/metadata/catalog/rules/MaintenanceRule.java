package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Decides whether a server can be stopped for maintenance without putting a volume at risk. */
public final class MaintenanceRule {
    /** A volume has a spare copy while it has this many. */
    private static final int WITH_SPARE = 2;

    /** The most volumes that a message names. */
    private static final int MAX_NAMED = 10;

    private final TablesView tables;
    private final LeaderView leader;
    private final ServerId server;
    private final MirrorStates states;
    private final Availability availability;

    /** This server, and the others that are in maintenance mode. */
    private final Set<ServerId> stopping = new HashSet<>();

    public MaintenanceRule(TablesView tables, LeaderView leader, ServerId server) {
        this.tables = tables;
        this.leader = leader;
        this.server = server;
        this.states = new MirrorStates(tables, leader);
        this.availability = states.availability();
        stopping.addAll(inMaintenance(tables));
        stopping.add(server);
    }

    /** Returns the servers that are in maintenance mode. */
    public static List<ServerId> inMaintenance(TablesView tables) {
        return tables.servers().rows().stream()
                .filter(ServerRow::inMaintenance)
                .map(ServerRow::id)
                .toList();
    }

    /**
     * Whether a volume would have all its mirrors if those on servers in maintenance mode were in
     * sync.
     */
    public static boolean lacksOnlyMirrorsInMaintenance(TablesView tables, VolumeRow volume) {
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().require(id);
            Set<ServerId> counted = new HashSet<>();
            for (MirrorId mirror : extent.mirrors()) {
                ServerId at = Views.serverOf(tables, mirror);
                if (tables.servers().require(at).inMaintenance()
                        || (extent.current().contains(mirror)
                                && Availability.isOnline(tables, mirror))) {
                    counted.add(at);
                }
            }
            if (counted.size() < volume.policy().mirrors()) {
                return false;
            }
        }
        return true;
    }

    private List<VolumeExtent> extentsOn(DeviceId device) {
        List<VolumeExtent> extents = new ArrayList<>();
        Views.scanMirrors(tables, device, (_, at) -> extents.add(at));
        Set<VolumeId> temporary = DrillRule.volumes(tables); // a drill is simply repeated
        extents.removeIf(at -> temporary.contains(at.volume()));
        return extents;
    }

    /** Returns the volumes that the server's running process coordinates. */
    public List<VolumeRow> leases() {
        return LeaseRule.heldBy(tables, server)
                .filter(volume -> LeaseRule.basis(tables, volume.lease()).isEmpty())
                .toList();
    }

    /** Whether another server can take over a volume. */
    public boolean canHandOver(VolumeRow volume) {
        return tables.servers().rows().stream()
                .filter(row -> row.inService() && !row.id().equals(server))
                .map(ServerRow::id)
                .anyMatch(id ->
                        availability.has(id) && KeyHolders.canServe(leader.reports(), volume, id));
    }

    /**
     * Describes the volumes that fail the check if the server stops now; empty if there is none.
     */
    public Optional<String> risk(MaintenanceWindow.Check check) {
        if (check == MaintenanceWindow.Check.NONE) {
            return Optional.empty();
        }
        SortedMap<String, String> risks = new TreeMap<>();
        boolean onlyPolicy = true;
        for (DeviceRow device : Views.devicesOf(tables, server).toList()) {
            for (VolumeExtent at : extentsOn(device.id())) {
                VolumeRow volume = tables.volumes().require(at.volume());
                ExtentRow extent = tables.extents().require(at.extent());
                int copies = remainingCopies(volume, extent);
                if (copies < required(volume.policy(), check)) {
                    risks.computeIfAbsent(
                            Views.reference(tables, volume),
                            _ -> describe(volume, extent, copies, check));
                    onlyPolicy &=
                            copies
                                    >= required(
                                            volume.policy(),
                                            MaintenanceWindow.Check.ALLOW_NO_SPARE);
                }
            }
        }
        for (VolumeRow volume : leases()) {
            if (required(volume.policy(), check) > 0
                    && !canHandOver(volume)
                    && !risks.containsKey(Views.reference(tables, volume))) {
                risks.put(
                        Views.reference(tables, volume),
                        "no other server can coordinate volume '%s'%s"
                                .formatted(
                                        Views.reference(tables, volume),
                                        volume.policy().key().isPresent()
                                                ? ", which needs its master key"
                                                : ""));
                onlyPolicy = false;
            }
        }
        if (risks.isEmpty()) {
            return Optional.empty();
        }
        String more =
                risks.size() > MAX_NAMED
                        ? "; and %s more volumes".formatted(risks.size() - MAX_NAMED)
                        : "";
        String remedy =
                onlyPolicy
                        ? "add mirrors with 'ashlar volume set --mirrors', or accept this with --allow-no-spare"
                        : "restore or add copies first, or skip the check with --force";
        return Optional.of(
                risks.values().stream().limit(MAX_NAMED).collect(Collectors.joining("; "))
                        + more
                        + ": "
                        + remedy);
    }

    private static int required(VolumePolicy policy, MaintenanceWindow.Check check) {
        if (policy.minCopies() > 1) {
            return policy.minCopies(); // with fewer, writes would wait
        }
        return check == MaintenanceWindow.Check.SPARE_COPY
                ? WITH_SPARE
                : Math.min(WITH_SPARE, policy.mirrors() - 1);
    }

    /** Counts the copies that stay reachable while the servers in maintenance are down. */
    private int remainingCopies(VolumeRow volume, ExtentRow extent) {
        int reachable =
                Availability.copies(
                        tables,
                        extent.mirrors().stream()
                                .filter(mirror -> !stopping.contains(serverOf(mirror)))
                                .filter(mirror ->
                                        extent.current().contains(mirror)
                                                ? states.isCopy(mirror)
                                                : rejoinsOnEntry(extent, mirror)));
        // A move may complete at any time: its new mirror then replaces the retiring one.
        long stopped =
                extent.mirrors().stream()
                        .filter(mirror ->
                                stopping.contains(serverOf(mirror))
                                        && !extent.retiring().contains(mirror))
                        .count();
        return Math.clamp(volume.policy().mirrors() - stopped, 0, reachable);
    }

    /**
     * A mirror that is kept out for slowness rejoins when the server enters maintenance mode. From
     * then on, it counts only once it is in sync.
     */
    private boolean rejoinsOnEntry(ExtentRow extent, MirrorId mirror) {
        return !tables.servers().require(server).inMaintenance()
                && isKeptOutForSlowness(extent, mirror);
    }

    /**
     * Whether a mirror is out of sync on purpose, because its device is slow or its server
     * impaired.
     */
    public boolean isKeptOutForSlowness(ExtentRow extent, MirrorId mirror) {
        return availability.isSlow(mirror) && availability.mayBeKeptOut(extent, mirror);
    }

    private String describe(
            VolumeRow volume, ExtentRow extent, int copies, MaintenanceWindow.Check check) {
        Set<String> causes = new TreeSet<>();
        for (MirrorId mirror : extent.mirrors()) {
            ServerId at = serverOf(mirror);
            if (at.equals(server)) {
                continue;
            }
            if (stopping.contains(at)) {
                causes.add(at + " is in maintenance mode");
            } else if (!availability.has(at)) {
                causes.add(at + " is down");
            } else if (!availability.has(mirror)) {
                causes.add("its device on " + at + " has failed");
            } else if (availability.mayBeKeptOut(extent, mirror)) {
                if (!rejoinsOnEntry(extent, mirror)) {
                    causes.add(
                            "its mirror on "
                                    + at
                                    + " is not in sync, because that device is avoided, as 'ashlar explain' shows");
                }
            } else if (!extent.current().contains(mirror)) {
                causes.add("its mirror on " + at + " is not in sync");
            } else if (states.isDamaged(mirror)) {
                causes.add("its mirror on " + at + " has bad blocks, which are being repaired");
            } else if (!states.isCopy(mirror)) {
                causes.add("its mirror on " + at + " lost power or hangs");
            }
        }
        return "volume '%s' would keep %s of %s copies and needs %s%s%s"
                .formatted(
                        Views.reference(tables, volume),
                        copies,
                        volume.policy().mirrors(),
                        required(volume.policy(), check),
                        volume.policy().givenMinCopies() > 1 ? " for its --min-copies" : "",
                        causes.isEmpty() ? "" : " (" + String.join(", ", causes) + ")");
    }

    private ServerId serverOf(MirrorId mirror) {
        return Views.serverOf(tables, mirror);
    }
}
