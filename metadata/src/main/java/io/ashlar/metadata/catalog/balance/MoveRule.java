package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.catalog.rules.DeviceFill;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.MirrorMove.Reason;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The conditions that the target of a move must meet. */
final class MoveRule {

    /** A device from this fill on is relieved even while the balancer is paused. */
    static final double NEARLY_FULL = DeviceFill.HIGH;

    /** Why a device cannot take a mirror. Later constants apply to more suitable devices. */
    enum Obstacle {
        SAME_DEVICE,
        UNAVAILABLE,
        SAME_SERVER,
        CLASS,
        ZONE,
        OVERCOMMITTED,
        SPACE
    }

    private MoveRule() {}

    /** Returns what prevents a move, if anything. */
    static Optional<Obstacle> obstacle(MirrorModel mirror, DeviceModel target, Reason reason) {
        if (target.row.id().equals(mirror.device().row.id())) {
            return Optional.of(Obstacle.SAME_DEVICE);
        }
        if (!target.accepts()) {
            return Optional.of(Obstacle.UNAVAILABLE);
        }
        if (mirror.sharesServer(target)) {
            return Optional.of(Obstacle.SAME_SERVER);
        }
        if (!mirror.classAllows(target)) {
            return Optional.of(Obstacle.CLASS);
        }
        if (mirror.sharesZone(target) && !mayShareZone(mirror, reason)) {
            return Optional.of(Obstacle.ZONE);
        }
        if (!target.mayAllocate(mirror.extentBytes())) {
            return Optional.of(Obstacle.OVERCOMMITTED);
        }
        return mirror.neededBytes() > target.spareAsTarget()
                        || target.fillAsTarget() + target.share(mirror.bytes()) >= maxFill(reason)
                ? Optional.of(Obstacle.SPACE)
                : Optional.empty();
    }

    /** Moves that the cluster can do without must not make the balancer relieve their target. */
    private static double maxFill(Reason reason) {
        return switch (reason) {
            case OPERATOR, FULL, DRAIN, FILL -> Double.POSITIVE_INFINITY;
            case CLASS, ZONE -> NEARLY_FULL;
            case LOCALITY -> NEARLY_FULL - BalancePlanner.TOLERANCE;
        };
    }

    /**
     * Only a drain and a change of class may reduce the number of an extent's zones, and not if
     * they are strict.
     */
    private static boolean mayShareZone(MirrorModel mirror, Reason reason) {
        return switch (reason) {
            case ZONE -> false;
            case OPERATOR, FULL, FILL, LOCALITY -> mirror.sharesZone(mirror.device());
            case DRAIN, CLASS ->
                    mirror.sharesZone(mirror.device()) || !mirror.policy().strictZones();
        };
    }

    /**
     * Returns the best permitted target: one in a zone of its own, then one that is not slow, then
     * one of the source's class, then the emptiest.
     */
    static Optional<DeviceModel> bestTarget(
            MirrorModel mirror, List<DeviceModel> targets, Reason reason) {
        return targets.stream()
                .filter(target -> obstacle(mirror, target, reason).isEmpty())
                .min(
                        Comparator.comparing(mirror::sharesZone)
                                .thenComparing(target -> target.row.slow())
                                .thenComparing(target ->
                                        !target.deviceClass().equals(mirror.device().deviceClass()))
                                .thenComparingDouble(target ->
                                        target.fillAsTarget() + target.share(mirror.bytes())));
    }

    /**
     * Returns the refusal for a mirror without a permitted target. It describes the most suitable
     * device.
     */
    static Refusal refusal(MirrorModel mirror, List<DeviceModel> targets, Reason reason) {
        DeviceModel closest =
                targets.stream()
                        .max(
                                Comparator.comparing((DeviceModel target) ->
                                                obstacle(mirror, target, reason).orElseThrow())
                                        .thenComparingLong(DeviceModel::spareAsTarget))
                        .orElseThrow();
        Obstacle obstacle = obstacle(mirror, closest, reason).orElseThrow();
        String why =
                switch (obstacle) {
                    case SAME_DEVICE ->
                            targets.size() == 1 && reason == Reason.OPERATOR
                                    ? "it is already on that device"
                                    : "there is no other device";
                    case UNAVAILABLE ->
                            closest
                                    + " has failed or is draining, or its server is down, draining, in maintenance mode, or has not reported yet";
                    case SAME_SERVER ->
                            "server '%s' already has a mirror of this extent"
                                    .formatted(closest.row.server());
                    case CLASS ->
                            "the volume requires device class '%s', and %s is not of that class"
                                    .formatted(
                                            mirror.policy().deviceClass().orElseThrow(), closest);
                    case ZONE ->
                            "%s is in zone '%s', which already has a mirror of this extent"
                                    .formatted(closest, closest.zone);
                    case OVERCOMMITTED ->
                            "%s would be overcommitted to more than %s times its capacity"
                                    .formatted(closest, DeviceRow.OVERCOMMIT);
                    case SPACE ->
                            "it needs %s, and %s has only %s free, part of which is kept in reserve for clients and other work"
                                    .formatted(
                                            rounded(mirror.neededBytes()),
                                            closest,
                                            rounded(closest.freeAsTarget()));
                };
        boolean space = obstacle == Obstacle.SPACE || obstacle == Obstacle.OVERCOMMITTED;
        return new Refusal(
                space ? ErrorCode.NO_SPACE : ErrorCode.UNPLACEABLE,
                "%s cannot move%s: %s"
                        .formatted(mirror, targets.size() > 1 ? " to any other device" : "", why));
    }

    private static ByteSize rounded(long bytes) {
        return new ByteSize(Math.max(0, bytes) >> 20 << 20);
    }
}
