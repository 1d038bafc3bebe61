package io.ashlar.ops.health;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.ExtentMembers;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SlowDeviceLimits;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeView;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the extents that each fault of a volume's condition affects, and collects each cause once.
 * The condition decides how many copies the worst extents have. The tables, which may be older or
 * newer, only tell which extents those are, and how the others compare.
 */
final class VolumeCauses {

    private final VolumeView view;
    private final ClusterTables cluster;
    private final VolumeCondition condition;
    private final Map<Cause, Extents> causes = new LinkedHashMap<>();

    /** The mirrors that the tables show as usable, but that are not. */
    private final Map<MirrorId, VolumeFault.Kind> unusable = new HashMap<>();

    VolumeCauses(VolumeView view, VolumeCondition condition, ClusterTables cluster) {
        this.view = view;
        this.cluster = cluster;
        this.condition = condition;
        for (VolumeFault.Kind kind :
                List.of(
                        VolumeFault.Kind.MIRROR_DAMAGED,
                        VolumeFault.Kind.SUSPECT,
                        VolumeFault.Kind.CUT_OFF,
                        VolumeFault.Kind.HUNG)) {
            condition
                    .fault(kind)
                    .ifPresent(
                            fault -> fault.mirrors().forEach(mirror -> unusable.put(mirror, kind)));
        }
        condition.faults().forEach(this::examine);
        int fewest = view.extents().stream().mapToInt(this::copies).min().orElse(0);
        for (ExtentRow extent : view.extents()) {
            int copies = copies(extent);
            examine(
                    extent,
                    copies == fewest ? condition.usable() : Math.max(copies, condition.usable()));
        }
        if (fewest > 0) { // the tables do not show an outage
            condition
                    .fault(VolumeFault.Kind.NO_MIRROR)
                    .ifPresent(fault -> addFault(fault, Urgency.STOPPED));
        }
    }

    /** Returns the causes, in the order in which they were found. */
    Map<Cause, Extents> all() {
        return causes;
    }

    /** The number of extents that a cause affects, and the highest urgency among them. */
    record Extents(int count, Urgency worst) {
        Extents plus(Extents other) {
            return new Extents(count + other.count, Collections.min(List.of(worst, other.worst)));
        }
    }

    private void examine(VolumeFault fault) {
        switch (fault.kind()) {
            case POWER_LOSS, NO_PARENT, NO_SOURCE, WAITS_FOR_DEVICE ->
                    addFault(fault, Urgency.STOPPED);
            case PARENT_STALE, PARENT_OVERRIDDEN, UNREPORTED -> addFault(fault, Urgency.UNKNOWN);
            case NO_KEY ->
                    view.volume()
                            .policy()
                            .key()
                            .ifPresent(key ->
                                    addCause(new Cause.Locked(key.master()), Urgency.STOPPED));
            case NO_MIRROR,
                    TOO_FEW_COPIES,
                    DEVICE_FULL,
                    MIRROR_DAMAGED,
                    SUSPECT,
                    CUT_OFF,
                    HUNG -> {} // by extent
            case WRITES_UNREPORTED -> {} // in the outlook
            case REWRITE,
                    UNREADABLE_BLOCK,
                    NO_PRIMARY,
                    REPLICA,
                    PARENT_DAMAGED,
                    SNAPSHOT_DAMAGED,
                    SOURCE -> {} // by DataDiagnosis
        }
    }

    private void examine(ExtentRow extent, int usable) {
        int wanted = view.volume().policy().mirrors();
        Urgency urgency = urgency(usable, wanted);
        if (condition.usable() > 0
                && usable < view.volume().policy().minCopies()
                && condition.fault(VolumeFault.Kind.TOO_FEW_COPIES).isPresent()) {
            addCause(new Cause.TooFewCopies(), Urgency.STOPPED);
        }
        for (MirrorId mirror : extent.mirrors()) {
            // If I/O is blocked, only an in-sync mirror can unblock it, because only those have all
            // acknowledged writes. The other mirrors are less urgent.
            boolean awaited = usable > 0 || extent.inSync().contains(mirror);
            cause(extent, mirror, usable)
                    // The finding for the power loss covers these mirrors.
                    .filter(cause -> usable > 0 || !(cause instanceof Cause.Suspect))
                    .ifPresent(cause ->
                            addCause(
                                    cause,
                                    awaited || cause instanceof Cause.Behind
                                            ? urgency
                                            : Urgency.DEGRADED));
        }
        for (MirrorId mirror : extent.mirrors()) {
            LocationRow location = location(mirror);
            if (cluster.reachable(location) && cluster.slow(location.device())) {
                addCause(
                        new Cause.DeviceSlow(location.server(), location.device()),
                        Urgency.DEGRADED);
            }
            if (cluster.alive(location.server()) && cluster.full(location.device())) {
                addCause(
                        new Cause.DeviceFull(location.server(), location.device()),
                        Urgency.AT_RISK);
            }
        }
        if (extent.mirrors().size() - extent.retiring().size() < wanted) {
            addCause(new Cause.NoPlace(), urgency);
        }
    }

    private int copies(ExtentRow extent) {
        List<LocationRow> kept = ExtentMembers.of(extent, this::location, this::state).kept();
        List<LocationRow> whole = kept.stream().filter(at -> !isDamaged(at.mirror())).toList();
        return Math.max(ExtentMembers.servers(whole).size(), Math.min(1, kept.size()));
    }

    private boolean isDamaged(MirrorId mirror) {
        return unusable.get(mirror) == VolumeFault.Kind.MIRROR_DAMAGED;
    }

    private ExtentMembers.State state(LocationRow at) {
        if (unusable.get(at.mirror()) == VolumeFault.Kind.SUSPECT) {
            return ExtentMembers.State.SUSPECT;
        }
        return usable(at.mirror()) ? ExtentMembers.State.TRUSTED : ExtentMembers.State.UNREACHABLE;
    }

    private static Urgency urgency(int usable, int wanted) {
        if (usable == 0) {
            return Urgency.STOPPED;
        }
        if (usable >= wanted) {
            return Urgency.NOTICE;
        }
        return usable == 1 ? Urgency.AT_RISK : Urgency.DEGRADED;
    }

    private void addFault(VolumeFault fault, Urgency urgency) {
        addCause(new Cause.OfVolume(fault.kind(), fault.servers(), fault.subject()), urgency);
    }

    private void addCause(Cause cause, Urgency urgency) {
        causes.merge(cause, new Extents(1, urgency), Extents::plus);
    }

    private Optional<Cause> cause(ExtentRow extent, MirrorId mirror, int usable) {
        LocationRow location = location(mirror);
        if (extent.rolledBack().contains(mirror)) {
            return Optional.of(new Cause.RolledBack(location.server()));
        }
        if (!cluster.alive(location.server())) {
            return Optional.of(new Cause.ServerGone(location.server()));
        }
        if (!cluster.online(location.device())) {
            return Optional.of(new Cause.DeviceFailed(location.server(), location.device()));
        }
        VolumeFault.Kind fault = unusable.get(mirror);
        if (fault == VolumeFault.Kind.MIRROR_DAMAGED) {
            return Optional.of(new Cause.Damaged(location.server()));
        }
        if (fault != null) {
            return Optional.of(
                    fault == VolumeFault.Kind.SUSPECT
                            ? new Cause.Suspect(location.server())
                            : fault == VolumeFault.Kind.HUNG
                                    ? new Cause.DeviceHung(location.server())
                                    : new Cause.CutOff(location.server()));
        }
        if (extent.retiring().contains(mirror)) {
            return Optional.of(new Cause.Leaving(location.server()));
        }
        if (extent.inSync().contains(mirror)) {
            return Optional.empty();
        }
        boolean keptOut =
                cluster.avoided(location)
                        && SlowDeviceLimits.allowKeepingOut(
                                view.volume().policy(), extent, usable, view.copiesOrigin());
        return Optional.of(
                keptOut
                        ? new Cause.KeptOut(location.server(), location.device())
                        : new Cause.Behind(location.server()));
    }

    boolean usable(MirrorId mirror) {
        return cluster.reachable(location(mirror))
                && (isDamaged(mirror) || !unusable.containsKey(mirror));
    }

    LocationRow location(MirrorId mirror) {
        return Objects.requireNonNull(view.locations().get(mirror), "a mirror without a location");
    }
}
