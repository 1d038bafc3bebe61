package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorMove.Reason;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Runs the {@link BalancePlanner} on the leader, and starts its moves, which {@code Repairs}
 * completes or cancels. It bounds the work of a pass and the moves in flight, and remembers recent
 * moves, whose freed space is reported late. It keeps nothing that a new leader needs. Times are
 * nanoseconds of a monotonic clock. Not thread-safe.
 */
public final class Balancer {

    private static final long INTERVAL = Duration.ofSeconds(1).toNanos();

    /** The time in which a server learns that a mirror was removed, and reports the freed space. */
    private static final long SETTLE = Duration.ofSeconds(10).toNanos();

    /**
     * The assumed rate at which a device frees a deleted mirror, which lengthens {@link #SETTLE}.
     */
    private static final long FREED_BYTES_PER_SECOND = 256L << 20;

    /** How long a mirror stays where it is after its move was cancelled. */
    private static final long RETRY_AFTER = Duration.ofMinutes(1).toNanos();

    /** The share of the cluster's data that may be moving at once. */
    private static final double IN_FLIGHT = 0.05;

    /** The maximum number of concurrent moves that the balancer starts. */
    public static final int MAX_MOVES = 256;

    private static final int MAX_MOVES_PER_PASS = 64;

    /**
     * The most extents that a pass checks for class and zones, and the most mirrors that it reads
     * on draining devices.
     */
    private static final int MAX_EXTENTS_PER_PASS = 512;

    /** The most devices whose mirrors a pass reads. */
    private static final int MAX_SOURCES_PER_PASS = 16;

    /** A move, and when it was last seen running or was proposed. */
    private record Recent(Transfer transfer, long seenAt) {

        long settleNanos() {
            return SETTLE + Duration.ofSeconds(transfer.bytes() / FREED_BYTES_PER_SECOND).toNanos();
        }
    }

    private final Map<MirrorId, Recent> recent = new LinkedHashMap<>();
    private final Map<MirrorId, Long> cancelledAt = new HashMap<>();
    private final Map<DeviceId, DeviceMirror> nextOn = new HashMap<>();

    /** The devices that earlier passes read without result, so that the next pass reads others. */
    private final Set<DeviceId> examined = new HashSet<>();

    private final Locality locality = new Locality();

    private ExtentId nextExtent = ClusterModel.FIRST_EXTENT;
    private OptionalLong nextPass = OptionalLong.empty();
    private boolean levelling;

    /** Forgets everything after an election. */
    public void restart() {
        recent.clear();
        locality.restart();
        cancelledAt.clear();
        nextOn.clear();
        examined.clear();
        nextPass = OptionalLong.empty();
        levelling = false;
    }

    /** Returns the moves to propose now. */
    public List<Command> due(TablesView tables, LeaderView leader, long now) {
        if (nextPass.isEmpty()) { // the previous leader's last moves must show in the reports first
            nextPass = OptionalLong.of(now + SETTLE);
        }
        if (now - nextPass.getAsLong() < 0) {
            return List.of();
        }
        nextPass = OptionalLong.of(now + INTERVAL);
        ClusterModel model = new ClusterModel(tables, leader);
        BalancePlanner.Limits limits = limits(model, track(tables, model, now));
        if (limits.moves() <= 0 || limits.reasons().isEmpty()) {
            return List.of();
        }
        List<Locality.Remote> remote =
                limits.reasons().contains(Reason.LOCALITY)
                        ? locality.next(tables, model, now).stream()
                                .map(extent ->
                                        new Locality.Remote(
                                                extent.server(), eligible(extent.mirrors())))
                                .toList()
                        : List.of();
        List<PlannedMove> plan = plan(tables, model, limits, remote);
        plan.forEach(move -> recent.put(move.mirror().id(), new Recent(Transfer.of(move), now)));
        levelling =
                plan.stream().anyMatch(move -> move.reason() == Reason.FILL)
                        || (levelling && !recent.isEmpty());
        return plan.stream()
                .<Command>map(move ->
                        new Command.MoveMirrors(
                                List.of(move.mirror().id()),
                                List.of(move.target().row.id()),
                                move.reason()))
                .toList();
    }

    /** Updates the recent moves, adds their effect to the model, and returns those in flight. */
    private List<Transfer> track(TablesView tables, ClusterModel model, long now) {
        model.running().forEach(transfer -> recent.put(transfer.from(), new Recent(transfer, now)));
        cancelledAt.values().removeIf(at -> now - at > RETRY_AFTER);
        List<Transfer> inFlight = new ArrayList<>();
        for (Recent known : List.copyOf(recent.values())) {
            Optional<Transfer> running =
                    tables.extents()
                            .get(known.transfer().extent())
                            .flatMap(row -> Transfer.of(tables, row))
                            .filter(found -> found.from().equals(known.transfer().from()));
            Transfer transfer = running.orElse(known.transfer());
            if (running.isPresent()) {
                recent.put(transfer.from(), new Recent(transfer, now));
            } else if (now - known.seenAt() > known.settleNanos()) {
                recent.remove(transfer.from());
                if (transfer.to().isPresent()
                        && tables.locations().get(transfer.from()).isPresent()) {
                    cancelledAt.put(transfer.from(), now);
                }
                continue;
            }
            boolean active =
                    running.isPresent()
                            || (transfer.to().isEmpty()
                                    && tables.locations().get(transfer.from()).isPresent());
            model.expect(transfer, active);
            if (active) {
                inFlight.add(transfer);
            }
        }
        return inFlight;
    }

    private BalancePlanner.Limits limits(ClusterModel model, List<Transfer> inFlight) {
        long stored = model.devices().stream().mapToLong(device -> device.usedBytes).sum();
        long moving = inFlight.stream().mapToLong(Transfer::bytes).sum();
        return new BalancePlanner.Limits(
                Math.min(MAX_MOVES_PER_PASS, MAX_MOVES - inFlight.size()),
                1 + (long) (stored * IN_FLIGHT) - moving,
                true,
                levelling ? BalancePlanner.GOAL : BalancePlanner.TOLERANCE,
                model.permitted());
    }

    private List<PlannedMove> plan(
            TablesView tables,
            ClusterModel model,
            BalancePlanner.Limits limits,
            List<Locality.Remote> remote) {
        List<MirrorModel> misplaced = new ArrayList<>(onDrainingDevices(model));
        List<Map.Entry<ExtentId, ExtentRow>> page =
                limits.reasons().contains(Reason.ZONE) && model.hasChoiceOfClassOrZone()
                        ? tables.extents()
                                .page(nextExtent, ClusterModel.LAST_EXTENT, MAX_EXTENTS_PER_PASS)
                        : List.of();
        List<MirrorModel> inPage =
                eligible(
                        page.stream()
                                .flatMap(entry -> model.misplaced(entry.getValue()).stream())
                                .toList());
        misplaced.addAll(inPage);
        Set<DeviceId> read = new HashSet<>();
        List<PlannedMove> plan =
                new BalancePlanner(
                                model.devices(),
                                device -> {
                                    if (read.size() == MAX_SOURCES_PER_PASS
                                            || examined.contains(device.row.id())) {
                                        return List.of();
                                    }
                                    read.add(device.row.id());
                                    return eligible(model.movableOn(device));
                                },
                                model::isLocal,
                                limits)
                        .plan(misplaced, remote);
        if (read.size() == MAX_SOURCES_PER_PASS && plan.isEmpty()) {
            examined.addAll(read);
        } else {
            examined.clear();
        }
        if (!anyHasTarget(model, inPage)) {
            nextExtent =
                    page.size() < MAX_EXTENTS_PER_PASS
                            ? ClusterModel.FIRST_EXTENT
                            : page.getLast().getKey();
        }
        return plan;
    }

    /**
     * Returns a page of movable mirrors from each draining device. A cursor advances when its page
     * has none with a target.
     */
    private List<MirrorModel> onDrainingDevices(ClusterModel model) {
        List<DeviceId> draining =
                model.devices().stream()
                        .filter(device -> device.row.draining())
                        .map(device -> device.row.id())
                        .toList();
        nextOn.keySet().retainAll(draining);
        int most = Math.max(2, MAX_EXTENTS_PER_PASS / Math.max(1, draining.size()));
        List<MirrorModel> found = new ArrayList<>();
        for (DeviceId device : draining) {
            DeviceMirror first = DeviceMirror.first(device);
            List<Map.Entry<DeviceMirror, VolumeExtent>> page =
                    model.placed(nextOn.getOrDefault(device, first), most);
            List<MirrorModel> movable = eligible(model.movable(page));
            if (!anyHasTarget(model, movable)) {
                nextOn.put(device, page.size() < most ? first : page.getLast().getKey());
            }
            found.addAll(movable);
        }
        return found;
    }

    private static boolean anyHasTarget(ClusterModel model, List<MirrorModel> misplaced) {
        List<DeviceModel> devices = model.devices();
        return misplaced.stream()
                .anyMatch(mirror ->
                        MoveRule.bestTarget(mirror, devices, mirror.violation().orElseThrow())
                                .isPresent());
    }

    private List<MirrorModel> eligible(List<MirrorModel> mirrors) {
        return mirrors.stream().filter(mirror -> !cancelledAt.containsKey(mirror.id())).toList();
    }
}
