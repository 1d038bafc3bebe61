package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Replaces the mirrors on a draining server, and on a server or device that has been down for
 * longer than the grace period. It also completes or cancels the moves that the {@code Balancer} or
 * an operator has started. This class finds the extents to examine, and {@link ExtentRepair}
 * decides for each.
 *
 * <p>Every pass plans from the current tables, and does not remember earlier plans. So if a server
 * returns before its mirrors have been replaced, it keeps them, and the replacements are removed as
 * surplus.
 *
 * <p>Only the leader plans, but every metadata peer tracks outages ({@link Outages}), because it
 * may become the leader. Not thread-safe.
 */
public final class Repairs {

    /**
     * Bounds the log entries that one pass proposes. Each pass also counts the copies in progress,
     * so small passes cost more in total.
     */
    private static final int MAX_PLANS_PER_PASS = 256;

    /**
     * The most extents that one pass examines. The limit applies separately to the unsettled index,
     * and to the extents on devices whose mirrors may have to be replaced.
     */
    private static final int MAX_EXTENTS_PER_PASS = 256;

    private static final ExtentId FIRST = new ExtentId(1);
    private static final ExtentId LAST = new ExtentId(Long.MAX_VALUE);

    private final Outages outages = new Outages();
    private final MoveWatch moves = new MoveWatch();
    private final RepairSpace space = new RepairSpace();
    private final Set<MirrorId> replaced = new HashSet<>();

    /** The cursors for the next pass: in the unsettled index, and on each device. */
    private ExtentId next = FIRST;

    private final Map<DeviceId, DeviceMirror> nextOn = new HashMap<>();

    /** Resets the cursors after an election. */
    public void restart() {
        next = FIRST;
        nextOn.clear();
        moves.restart();
        space.restart();
        replaced.clear();
    }

    /**
     * Tracks outages while this peer is a follower. The time is in nanoseconds of the same
     * monotonic clock as for {@link #due}.
     */
    public void watch(TablesView tables, long now) {
        outages.watch(tables, Set.of(), now);
    }

    /**
     * Returns the commands to propose now. Each call does a bounded amount of work, and the next
     * call continues from there. Times are nanoseconds of a monotonic clock.
     */
    public List<Command> due(TablesView tables, LeaderView leader, long now) {
        long grace = tables.cluster().settings().repairAfter().toNanos();
        outages.watch(tables, leader.cutOff(), now);
        space.forgetFinished(tables);
        replaced.removeIf(mirror -> tables.locations().get(mirror).isEmpty());
        Set<DeviceId> suspect =
                leaving(tables, now, tables.cluster().settings().urgentRepairAfter().toNanos());
        List<Map.Entry<ExtentId, VolumeId>> unsettled =
                tables.unsettled().page(next, LAST, MAX_EXTENTS_PER_PASS);
        if (suspect.isEmpty() && unsettled.isEmpty()) {
            next = FIRST;
            moves.endSweep();
            return List.of();
        }
        Pass pass =
                new Pass(
                        tables,
                        new ExtentRepair(
                                tables,
                                space.beginPass(tables, leader, now),
                                leaving(tables, now, grace),
                                suspect,
                                replaced,
                                row -> moves.isHopeless(tables, leader.reports(), row, now)));
        nextOn.keySet().retainAll(suspect);
        int most = Math.max(2, MAX_EXTENTS_PER_PASS / Math.max(1, suspect.size()));
        Map<DeviceId, List<Map.Entry<DeviceMirror, VolumeExtent>>> placed = new LinkedHashMap<>();
        for (DeviceId device : suspect) {
            placed.put(
                    device,
                    tables.placed()
                            .page(
                                    nextOn.getOrDefault(device, DeviceMirror.first(device)),
                                    DeviceMirror.last(device),
                                    most));
        }
        placed.values()
                .forEach(page -> page.forEach(row -> pass.ifLastCopy(row.getValue().extent())));
        next = pass.at(unsettled, MAX_EXTENTS_PER_PASS, Map.Entry::getKey).orElse(FIRST);
        if (next.equals(FIRST)) {
            moves.endSweep();
        }
        placed.forEach((device, page) ->
                nextOn.put(
                        device,
                        pass.at(page, most, row -> row.getValue().extent())
                                .orElse(DeviceMirror.first(device))));
        return pass.due;
    }

    private static final class Pass {
        private final TablesView tables;
        private final ExtentRepair repair;
        private final Set<ExtentId> seen = new HashSet<>();
        private final List<Command> due = new ArrayList<>();

        Pass(TablesView tables, ExtentRepair repair) {
            this.tables = tables;
            this.repair = repair;
        }

        /** Plans an extent ahead of the others if it has only one copy left. */
        void ifLastCopy(ExtentId extent) {
            if (due.size() < MAX_PLANS_PER_PASS
                    && repair.hasOneCopy(tables.extents().require(extent))) {
                plan(extent);
            }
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
                plan(extent.apply(row));
            }
            return rows.size() < most ? Optional.empty() : Optional.of(rows.getLast().getKey());
        }

        private void plan(ExtentId extent) {
            if (seen.add(extent)) {
                ExtentRow row = tables.extents().require(extent);
                repair.plan(row).or(() -> endOfDeferral(row)).ifPresent(due::add);
            }
        }

        /**
         * Puts a deferred minimum of copies into force. The volume's first extent stands for it.
         */
        private Optional<Command> endOfDeferral(ExtentRow row) {
            VolumeRow volume = tables.volumes().require(row.volume());
            VolumePolicy policy = volume.policy();
            return row.index() == 0
                            && policy.minCopiesDeferred()
                            && volume.live()
                            && Availability.hasSecondCopy(tables, volume)
                    ? Optional.of(
                            new Command.ConfigureVolume(
                                    volume.id(), policy, policy.withMinCopiesDeferred(false)))
                    : Optional.empty();
        }
    }

    /** Returns the devices whose mirrors must be replaced after this grace period. */
    private Set<DeviceId> leaving(TablesView tables, long now, long grace) {
        Set<ServerId> servers = new HashSet<>();
        for (ServerRow server : tables.servers().rows()) {
            if (server.draining() || outages.gone(server.id(), grace, now)) {
                servers.add(server.id());
            }
        }
        Set<DeviceId> leaving = new HashSet<>();
        for (DeviceRow device : tables.devices().rows()) {
            boolean lost = outages.failed(device.id(), device.draining() ? 0 : grace, now);
            if ((lost || servers.contains(device.server()))
                    && Views.holdsMirrors(tables, device.id())) {
                leaving.add(device.id());
            }
        }
        return leaving;
    }
}
