package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.MirrorMove.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the next moves. It is a pure function of its model, and an instance makes one plan.
 *
 * <p>Every move lowers one score, which is compared in this order: the number of mirrors on
 * draining devices, in the wrong class, and in a shared zone, the number of extents without a
 * mirror beside their owner, and then the fills of all devices, the highest first. Only a nearly
 * full device gives up such a local mirror, and is then too full to get it back. So no sequence of
 * moves returns to an earlier state.
 */
final class BalancePlanner {

    /** Balancing starts when two devices of a class differ in fill by more than this. */
    static final double TOLERANCE = 0.10;

    /**
     * Once started, balancing continues to this difference, so that small changes do not restart
     * it.
     */
    static final double GOAL = 0.08;

    /** The tolerance for a full device. It shrinks to this as the device fills. */
    private static final double MIN_TOLERANCE = 0.03;

    /** A target must end at least this far below the former fill of its source. */
    private static final double MIN_GAIN = 0.01;

    /**
     * The bounds of one plan.
     *
     * @param moves the maximum number of moves
     * @param bytes no move starts once this many bytes are planned, except off a nearly full device
     * @param throttled whether the devices' limits on concurrent moves apply
     * @param tolerance the difference in fill that needs no move
     * @param reasons the permitted kinds of moves
     */
    record Limits(
            int moves, long bytes, boolean throttled, double tolerance, Set<Reason> reasons) {}

    private final List<DeviceModel> devices;
    private final Function<DeviceModel, List<MirrorModel>> mirrorsOn;
    private final Predicate<MirrorModel> isLocal;
    private final Limits limits;
    private final Map<DeviceModel, List<MirrorModel>> loaded = new HashMap<>();
    private final Map<Optional<DeviceClass>, Double> means = new HashMap<>();
    private final Set<ExtentId> moved = new HashSet<>();
    private final List<PlannedMove> plan = new ArrayList<>();
    private long plannedBytes;

    /**
     * Creates a planner.
     *
     * @param mirrorsOn returns the movable mirrors of known size on a device. It is called only for
     *     devices that are too full, and may lower their fill as a source
     * @param isLocal whether a mirror is on the machine of its volume's owner
     */
    BalancePlanner(
            List<DeviceModel> devices,
            Function<DeviceModel, List<MirrorModel>> mirrorsOn,
            Predicate<MirrorModel> isLocal,
            Limits limits) {
        this.isLocal = isLocal;
        this.devices = devices.stream().filter(DeviceModel::accepts).toList();
        this.mirrorsOn = mirrorsOn;
        this.limits = limits;
        byClass(this.devices)
                .forEach((name, members) ->
                        means.put(
                                name,
                                members.stream().mapToDouble(d -> d.usedBytes).sum()
                                        / members.stream().mapToDouble(d -> d.usableBytes).sum()));
    }

    private static Map<Optional<DeviceClass>, List<DeviceModel>> byClass(
            List<DeviceModel> devices) {
        return devices.stream()
                .filter(DeviceModel::accepts)
                .collect(Collectors.groupingBy(DeviceModel::deviceClass));
    }

    /** Returns the largest difference in reported fill between two devices of one class. */
    static double spread(List<DeviceModel> devices) {
        return byClass(devices).values().stream()
                .map(members ->
                        members.stream().mapToDouble(DeviceModel::reportedFill).summaryStatistics())
                .mapToDouble(fills -> fills.getMax() - fills.getMin())
                .max()
                .orElse(0);
    }

    /**
     * Returns the moves to start, at most one for each extent.
     *
     * @param misplaced movable mirrors that have a {@linkplain MirrorModel#violation violation}
     */
    List<PlannedMove> plan(List<MirrorModel> misplaced, List<Locality.Remote> remote) {
        level(Reason.FULL);
        if (correct(misplaced) && localize(remote)) {
            level(Reason.FILL);
        }
        return plan;
    }

    private boolean mayStart(Reason reason) {
        return limits.reasons().contains(reason)
                && plan.size() < limits.moves()
                && (reason == Reason.FULL || plannedBytes < limits.bytes());
    }

    private boolean busy(DeviceModel device) {
        return limits.throttled() && device.busy();
    }

    private void start(MirrorModel mirror, DeviceModel target, Reason reason) {
        PlannedMove move = new PlannedMove(mirror, target, reason);
        move.project();
        plan.add(move);
        moved.add(mirror.extent());
        plannedBytes += mirror.bytes();
    }

    /** Moves misplaced mirrors. Returns false if any can move, because that changes the fills. */
    private boolean correct(List<MirrorModel> misplaced) {
        List<MirrorModel> ordered = new ArrayList<>(misplaced);
        ordered.sort(
                Comparator.comparing((MirrorModel mirror) -> mirror.violation().orElseThrow())
                        .thenComparingDouble(mirror -> -mirror.device().fillAsSource()));
        boolean done = true;
        for (MirrorModel mirror : ordered) {
            Reason reason = mirror.violation().orElseThrow();
            if (!mayStart(reason) || moved.contains(mirror.extent())) {
                continue;
            }
            Optional<DeviceModel> target = MoveRule.bestTarget(mirror, devices, reason);
            done &= target.isEmpty();
            if (target.isPresent() && !busy(mirror.device()) && !busy(target.get())) {
                start(mirror, target.get(), reason);
            }
        }
        return done;
    }

    /**
     * Moves a mirror of each extent to its owner's server, from the fullest device that can give
     * one. Returns false if any has moved.
     */
    private boolean localize(List<Locality.Remote> remote) {
        int before = plan.size();
        for (Locality.Remote extent : remote) {
            extent.mirrors().stream()
                    .filter(mirror ->
                            mayStart(Reason.LOCALITY)
                                    && !moved.contains(mirror.extent())
                                    && !busy(mirror.device()))
                    .sorted(Comparator.comparingDouble(mirror -> -mirror.device().fillAsSource()))
                    .flatMap(mirror ->
                            localTarget(mirror, extent.server())
                                    .map(target -> Map.entry(mirror, target))
                                    .stream())
                    .findFirst()
                    .ifPresent(move -> start(move.getKey(), move.getValue(), Reason.LOCALITY));
        }
        return plan.size() == before;
    }

    /** A local disk that is slower than the mirror's present one would be no gain. */
    private Optional<DeviceModel> localTarget(MirrorModel mirror, ServerId server) {
        List<DeviceModel> targets =
                devices.stream()
                        .filter(device ->
                                device.row.server().equals(server)
                                        && !device.row.slow()
                                        && !busy(device))
                        .filter(device ->
                                device.deviceClass().equals(mirror.device().deviceClass()))
                        .toList();
        return MoveRule.bestTarget(mirror, targets, Reason.LOCALITY);
    }

    /**
     * Repeatedly moves a mirror from the fullest device that can give one to the emptiest that can
     * take it.
     */
    private void level(Reason reason) {
        PriorityQueue<DeviceModel> sources =
                new PriorityQueue<>(Comparator.comparingDouble(device -> -device.fillAsSource()));
        sources.addAll(devices);
        List<DeviceModel> targets = new ArrayList<>(devices);
        Set<Optional<DeviceClass>> waiting = new HashSet<>();
        while (!sources.isEmpty() && mayStart(reason)) {
            DeviceModel source = sources.remove();
            if (reason == Reason.FULL && source.fillAsSource() < MoveRule.NEARLY_FULL) {
                return;
            }
            targets.sort(Comparator.comparingDouble(DeviceModel::fillAsTarget));
            // A device of another class is a target only for a nearly full device, and only if its
            // own class has none.
            if (relieve(source, targets, true, reason, waiting)
                    || (reason == Reason.FULL
                            && !waiting.contains(source.deviceClass())
                            && relieve(source, targets, false, reason, waiting))) {
                sources.add(source);
            }
        }
    }

    /**
     * Plans one move off a device, and returns whether there is one.
     *
     * @param waiting the classes in which a better move waits for a busy device. In those, data may
     *     only move from above the mean fill to below it, or it would later move a second time
     */
    private boolean relieve(
            DeviceModel source,
            List<DeviceModel> targets,
            boolean sameClass,
            Reason reason,
            Set<Optional<DeviceClass>> waiting) {
        for (DeviceModel target : targets) {
            if (!differ(source, target)) {
                return false;
            }
            if (target.deviceClass().equals(source.deviceClass()) != sameClass
                    || (reason == Reason.FILL && target.row.slow())) {
                continue;
            }
            boolean crossesMean =
                    source.fillAsSource() > mean(source) && target.fillAsTarget() < mean(target);
            if (waiting.contains(source.deviceClass()) && !crossesMean) {
                return false;
            }
            Optional<MirrorModel> mirror = choose(source, target, reason);
            if (mirror.isPresent() && !busy(source) && !busy(target)) {
                start(mirror.get(), target, reason);
                return true;
            }
            if (mirror.isPresent()) {
                waiting.add(source.deviceClass());
                if (busy(source)) {
                    return false;
                }
            }
        }
        return false;
    }

    private boolean differ(DeviceModel source, DeviceModel target) {
        double tolerance = Math.clamp(1 - source.fillAsSource(), MIN_TOLERANCE, limits.tolerance());
        return source.fillAsSource() - target.fillAsTarget() > tolerance;
    }

    private double mean(DeviceModel device) {
        return means.getOrDefault(device.deviceClass(), 0.0);
    }

    /**
     * Returns the largest mirror that takes neither device past the mean fill, or else the smallest
     * that is an improvement.
     */
    private Optional<MirrorModel> choose(DeviceModel source, DeviceModel target, Reason reason) {
        List<MirrorModel> ascending =
                loaded.computeIfAbsent(
                        source,
                        device ->
                                mirrorsOn.apply(device).stream()
                                        .sorted(Comparator.comparingLong(MirrorModel::bytes))
                                        .toList());
        if (!differ(source, target)) {
            return Optional.empty(); // loading the mirrors found space that is about to be freed
        }
        double ideal =
                Math.min(
                        (source.fillAsSource() - mean(source)) * source.usableBytes,
                        (mean(target) - target.fillAsTarget()) * target.usableBytes);
        Optional<MirrorModel> best = Optional.empty();
        for (MirrorModel mirror : ascending) {
            if (best.isPresent() && mirror.bytes() > ideal) {
                break;
            }
            if (!moved.contains(mirror.extent())
                    && improves(source, target, mirror.bytes(), reason)
                    && MoveRule.obstacle(mirror, target, reason).isEmpty()
                    && (reason == Reason.FULL
                            || target.row.server().equals(source.row.server())
                            || !isLocal.test(mirror))) {
                best = Optional.of(mirror);
            }
        }
        return best;
    }

    /**
     * Whether a move lowers the higher of the two fills. Unless the source is nearly full, it must
     * also bring them closer together.
     */
    private static boolean improves(
            DeviceModel source, DeviceModel target, long bytes, Reason reason) {
        double gap = source.fillAsSource() - target.fillAsTarget();
        return bytes > 0
                && target.share(bytes) <= gap - MIN_GAIN
                && (reason == Reason.FULL || source.share(bytes) + target.share(bytes) < 2 * gap);
    }
}
