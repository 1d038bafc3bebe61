package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides which mirrors to move to other devices. It moves them off a draining server, and off a
 * server or device that has been down for longer than the grace period. It first adds a mirror, and
 * removes the old one only when enough others are in sync. It never removes a member of an in-sync
 * set.
 *
 * <p>Every pass plans from the current tables, and does not remember earlier plans. So if a server
 * returns before its mirrors have been replaced, it keeps them, and the replacements are removed as
 * surplus.
 *
 * <p>Only the leader plans, but every metadata peer tracks outages ({@link Outages}), because it
 * may become the leader. Not thread-safe.
 */
public final class Repairs {

    /** Bounds the log entries that one pass proposes. */
    private static final int MAX_PLANS_PER_PASS = 64;

    /**
     * The most mirrors that an extent may have, including lost ones, as a multiple of the number
     * that its policy requires.
     */
    private static final int MAX_MIRROR_FACTOR = 2;

    /**
     * The most extents that one pass examines. The limit applies separately to the unsettled index,
     * and to the extents on devices whose mirrors must move away.
     */
    private static final int MAX_EXTENTS_PER_PASS = 256;

    private static final ExtentId FIRST = new ExtentId(1);
    private static final ExtentId LAST = new ExtentId(Long.MAX_VALUE);

    private final Outages outages = new Outages();

    /** The cursors for the next pass: in the unsettled index, and on each device. */
    private ExtentId next = FIRST;

    private final Map<DeviceId, DeviceMirror> nextOn = new HashMap<>();

    /** Resets the cursors after an election. */
    public void restart() {
        next = FIRST;
        nextOn.clear();
    }

    /**
     * Tracks outages while this peer is a follower. The time is in nanoseconds of the same
     * monotonic clock as for {@link #due}.
     */
    public void watch(TablesView tables, long now) {
        outages.watch(tables, Set.of(), now);
    }

    /** Returns the commands to propose now, assuming that no server is cut off. */
    public List<Command> due(TablesView tables, long now) {
        return due(tables, Set.of(), now);
    }

    /**
     * Returns the commands to propose now. Each call does a bounded amount of work, and the next
     * call continues from there. Times are nanoseconds of a monotonic clock.
     *
     * @param cutOff live servers that count as down because they are partitioned from the others
     */
    public List<Command> due(TablesView tables, Set<ServerId> cutOff, long now) {
        long grace = tables.cluster().settings().repairAfter().toNanos();
        outages.watch(tables, cutOff, now);
        Set<DeviceId> leaving = leaving(tables, now, grace);
        List<Map.Entry<ExtentId, VolumeId>> unsettled =
                tables.unsettled().page(next, LAST, MAX_EXTENTS_PER_PASS);
        if (leaving.isEmpty() && unsettled.isEmpty()) {
            next = FIRST;
            return List.of();
        }
        Pass pass = new Pass(tables, Placement.over(tables, cutOff), leaving);
        next = pass.at(unsettled, MAX_EXTENTS_PER_PASS, Map.Entry::getKey).orElse(FIRST);
        nextOn.keySet().retainAll(leaving);
        int most = Math.max(2, MAX_EXTENTS_PER_PASS / Math.max(1, leaving.size()));
        for (DeviceId device : leaving) {
            DeviceMirror first = DeviceMirror.first(device);
            List<Map.Entry<DeviceMirror, VolumeExtent>> placed =
                    tables.placed()
                            .page(
                                    nextOn.getOrDefault(device, first),
                                    DeviceMirror.last(device),
                                    most);
            nextOn.put(device, pass.at(placed, most, row -> row.getValue().extent()).orElse(first));
        }
        return pass.due;
    }

    private static final class Pass {
        private final TablesView tables;
        private final Placement placement;
        private final Set<DeviceId> leaving;
        private final Set<ExtentId> seen = new HashSet<>();
        private final List<Command> due = new ArrayList<>();

        Pass(TablesView tables, Placement placement, Set<DeviceId> leaving) {
            this.tables = tables;
            this.placement = placement;
            this.leaving = leaving;
        }

        /**
         * Plans the extents of one page of an index.
         *
         * @param most the page size; a shorter page is the last one
         * @return the cursor for the next pass; empty after the last page
         */
        <K, V> Optional<K> at(
                List<Map.Entry<K, V>> rows, int most, Function<Map.Entry<K, V>, ExtentId> extent) {
            for (Map.Entry<K, V> row : rows) {
                if (due.size() == MAX_PLANS_PER_PASS) {
                    return Optional.of(row.getKey());
                }
                if (seen.add(extent.apply(row))) {
                    plan(extent.apply(row)).ifPresent(due::add);
                }
            }
            return rows.size() < most ? Optional.empty() : Optional.of(rows.getLast().getKey());
        }

        private Optional<Command> plan(ExtentId extent) {
            ExtentRow row = tables.extents().get(extent).orElseThrow();
            VolumeRow volume = tables.volumes().get(row.volume()).orElseThrow();
            return Repairs.plan(tables, placement, leaving, row, volume);
        }
    }

    /** Returns the devices whose mirrors must move elsewhere. */
    private Set<DeviceId> leaving(TablesView tables, long now, long grace) {
        Set<ServerId> servers = new HashSet<>();
        for (ServerRow server : tables.servers().rows()) {
            if (server.draining() || outages.gone(server.id(), grace, now)) {
                servers.add(server.id());
            }
        }
        Set<DeviceId> leaving = new HashSet<>();
        for (DeviceRow device : tables.devices().rows()) {
            boolean lost = outages.failed(device.id(), grace, now);
            if ((lost || servers.contains(device.server()))
                    && tables.usage().get(device.id()).filter(u -> u.mirrors() > 0).isPresent()) {
                leaving.add(device.id());
            }
        }
        return leaving;
    }

    private static Optional<Command> plan(
            TablesView tables,
            Placement placement,
            Set<DeviceId> leaving,
            ExtentRow row,
            VolumeRow volume) {
        int wanted = volume.policy().mirrors();
        List<MirrorId> staying = new ArrayList<>();
        List<MirrorId> retiring = new ArrayList<>();
        for (MirrorId mirror : row.mirrors()) {
            (leaving.contains(at(tables, mirror).device()) ? retiring : staying).add(mirror);
        }
        retireSurplus(row, wanted, staying, retiring);
        List<MirrorId> kept = new ArrayList<>(row.mirrors());
        // Stale mirrors are dropped only while in-sync mirrors are reachable. Otherwise an operator
        // may need any of them for an override (guarantee P6 in protocol.md).
        List<MirrorId> online =
                row.current().stream().filter(m -> Availability.isOnline(tables, m)).toList();
        if (online.stream().filter(staying::contains).count() >= wanted) {
            kept.removeIf(m -> retiring.contains(m) && !row.inSync().contains(m));
        } else if (!online.isEmpty()
                && staying.size() < wanted
                && kept.size() >= MAX_MIRROR_FACTOR * wanted) {
            // The extent has reached its limit of mirrors, because replacements keep failing before
            // they are in sync. Drop the newest to make room for another. The oldest is kept
            // longest: it may once have been in sync, and be the operator's only copy.
            retiring.stream()
                    .filter(m -> !row.inSync().contains(m))
                    .max(Comparator.naturalOrder())
                    .ifPresent(kept::remove);
        }
        retiring.retainAll(kept);
        Optional<DeviceId> addOn =
                staying.size() < wanted && kept.size() < MAX_MIRROR_FACTOR * wanted
                        ? place(tables, placement, staying, volume.extentSize(row.index()))
                        : Optional.empty();
        // If no replacement can be placed, retire no mirror. Retiring it would only stop it from
        // being resynced.
        boolean unplaceable = staying.size() < wanted && addOn.isEmpty();
        List<MirrorId> next = unplaceable ? List.of() : retiring;
        boolean unchanged =
                kept.equals(row.mirrors()) && next.equals(row.retiring()) && addOn.isEmpty();
        return unchanged
                ? Optional.empty()
                : Optional.of(
                        new Command.PlanMirrors(row.id(), row.planVersion(), kept, next, addOn));
    }

    /** Retires surplus mirrors: those out of sync first, and the newest first. */
    private static void retireSurplus(
            ExtentRow row, int wanted, List<MirrorId> staying, List<MirrorId> retiring) {
        long inSync = row.inSync().stream().filter(staying::contains).count();
        for (boolean member : new boolean[] {false, true}) {
            for (MirrorId mirror : List.copyOf(staying).reversed()) {
                if (inSync >= wanted
                        && staying.size() > wanted
                        && row.inSync().contains(mirror) == member) {
                    staying.remove(mirror);
                    retiring.add(mirror);
                }
            }
        }
    }

    private static Optional<DeviceId> place(
            TablesView tables, Placement placement, List<MirrorId> staying, long bytes) {
        Set<ServerId> servers = new HashSet<>();
        Set<String> zones = new HashSet<>();
        for (MirrorId mirror : staying) {
            ServerId server = at(tables, mirror).server();
            servers.add(server);
            zones.add(tables.servers().get(server).orElseThrow().zone());
        }
        return placement.placeOne(servers, zones, bytes).map(DeviceRow::id);
    }

    private static LocationRow at(TablesView tables, MirrorId mirror) {
        return tables.locations().get(mirror).orElseThrow();
    }
}
