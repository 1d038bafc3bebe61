package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentMembers;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Counts the volumes that are not healthy, and describes the first ones. It reads only the volumes
 * that the indexes and reports point to, unless a master key is missing or most volumes have a
 * fault.
 */
public final class ClusterHealth {

    /** Above the number of volumes divided by this, a scan is faster than single reads. */
    private static final int SCAN_DIVISOR = 3;

    /** Counts volumes, and keeps the first ones by name. */
    private static final class Volumes {
        private final TreeSet<VolumeRow> first =
                new TreeSet<>(Comparator.comparing(VolumeRow::name).thenComparing(VolumeRow::id));
        private int count;

        void add(VolumeRow volume) {
            count++;
            if (first.size() < ProblemKind.MAX_LISTED
                    || volume.name().compareTo(first.getLast().name()) < 0) {
                first.add(volume);
            }
            if (first.size() > ProblemKind.MAX_LISTED) {
                first.pollLast();
            }
        }
    }

    private final Health health;
    private final TablesView tables;
    private final Set<VolumeId> degradedIds;
    private final Map<VolumeId, Integer> fewestCopies;

    /** The volumes with a suspect or damaged mirror, or one on a hung device. */
    private final Set<VolumeId> affected = new HashSet<>();

    private final Set<VolumeId> onFullDevice = new HashSet<>();

    private final Set<VolumeId> unsettled = new HashSet<>();
    private final Volumes degraded = new Volumes();
    private final Volumes unavailable = new Volumes();
    private final Volumes belowMinCopies = new Volumes();
    private final KeyUse keyUse;
    private final boolean hasFullFileSystem;
    private int unwritable;
    private int impairedExtents;

    /**
     * Examines the cluster.
     *
     * @param fewestCopies the lowest number of reachable in-sync mirrors of each volume that has
     *     too few, according to the indexes
     */
    public ClusterHealth(Health health, Map<VolumeId, Integer> fewestCopies) {
        this.health = health;
        this.tables = health.tables;
        this.degradedIds = new HashSet<>(fewestCopies.keySet());
        this.fewestCopies = fewestCopies;
        this.keyUse = KeyUse.of(tables);
        this.hasFullFileSystem = !health.leader.avoided().fullDevices().isEmpty();
        Stream.concat(health.states.suspectExtents(), health.states.extentsWithBadBlocks())
                .distinct()
                .forEach(this::addImpaired);
        for (DeviceRow device : tables.devices().rows()) {
            if (health.states.hung().contains(device.id())) {
                addVolumes(device.id(), affected);
            } else if (health.space.on(device.id()) == Verdict.NO) {
                addVolumes(device.id(), onFullDevice);
            }
        }
        tables.unsettled().scan((_, volume) -> unsettled.add(volume));
        Set<VolumeId> candidates = candidates();
        if (candidates.size() > tables.tally().volumes() / SCAN_DIVISOR + ProblemKind.MAX_LISTED
                || keyUse.volumes().keySet().stream()
                        .anyMatch(master -> isOut(health.keys.of(master)))) {
            tables.volumes().scan((_, volume) -> count(volume));
        } else {
            candidates.forEach(id -> count(tables.volumes().require(id)));
        }
    }

    private void addVolumes(DeviceId device, Set<VolumeId> to) {
        Views.scanMirrors(tables, device, (_, at) -> to.add(at.volume()));
    }

    private Set<VolumeId> candidates() {
        Set<VolumeId> candidates = new HashSet<>(degradedIds);
        candidates.addAll(affected);
        candidates.addAll(onFullDevice);
        candidates.addAll(unsettled);
        if (fewestCopies.containsValue(0)) { // any clone may read from such a volume
            tables.table(Schema.CLONES).scan((_, clone) -> candidates.add(clone));
        }
        return candidates;
    }

    private void addImpaired(ExtentRow extent) {
        if (DrillRule.isTemporary(tables, extent.volume())) {
            return;
        }
        affected.add(extent.volume());
        int wanted = tables.volumes().require(extent.volume()).policy().mirrors();
        ExtentMembers members = health.states.members(extent);
        int whole = health.states.wholeCopies(members.kept()).size();
        if (whole < wanted && whole < ExtentMembers.servers(members.reachable()).size()) {
            degradedIds.add(extent.volume());
            impairedExtents += ExtentMembers.servers(members.reachable()).size() < wanted ? 0 : 1;
        }
    }

    private void count(VolumeRow volume) {
        VolumeId id = volume.id();
        if (DrillVolume.isName(volume.name())) {
            return;
        }

        if (degradedIds.contains(id)) {
            degraded.add(volume);
        }
        int copies = fewestCopies.getOrDefault(id, volume.policy().mirrors());
        int minimum = volume.policy().minCopies();
        // During a move, a volume may have enough mirrors, but on too few servers.
        boolean mayWait = copies < minimum || (minimum > 1 && unsettled.contains(id));
        boolean incomplete = degradedIds.contains(id) || unsettled.contains(id);
        if (copies == 0 || isOut(health.parents.of(volume)) || isOut(health.keys.of(volume))) {
            unavailable.add(volume);
        } else if (affected.contains(id)
                || mayWait
                || (onFullDevice.contains(id) && (hasFullFileSystem || incomplete))) {
            count(volume, health.of(volume));
        } else if (onFullDevice.contains(id)
                && volume.live()
                && RewriteRow.describe(volume).isEmpty()) {
            unwritable++; // all its mirrors are usable, so its extents need not be read
        }
    }

    private static boolean isOut(Dependency needed) {
        return needed.faults().stream().anyMatch(fault -> fault.kind().unavailable());
    }

    private void count(VolumeRow volume, VolumeCondition condition) {
        if (condition.outage().isPresent()) {
            unavailable.add(volume);
            return;
        }
        if (condition.fault(VolumeFault.Kind.TOO_FEW_COPIES).isPresent()) {
            belowMinCopies.add(volume);
        }
        if (condition.faults().stream()
                        .map(VolumeFault::kind)
                        .anyMatch(kind -> kind.writes() == Verdict.NO && !kind.isRole())
                && condition.fault(VolumeFault.Kind.REWRITE).isEmpty()) {
            unwritable++;
        }
    }

    /** Returns the volumes with too few usable mirrors, including deleted ones that are kept. */
    public Set<VolumeId> degraded() {
        return degradedIds;
    }

    /** Returns the number of extents that lack mirrors only because some are suspect or damaged. */
    public int impairedExtents() {
        return impairedExtents;
    }

    /** Returns the number of available volumes whose writes wait for more copies. */
    public int belowMinCopies() {
        return belowMinCopies.count;
    }

    public Answer.Outages outages() {
        return new Answer.Outages(unavailable.count, unwritable);
    }

    /**
     * Describes the problems of the volumes, and those of servers and peers that affect them.
     *
     * @param users names what takes the space of a full device
     */
    public List<Problem> problems(Function<DeviceId, String> users) {
        VolumeProblems volumes = new VolumeProblems(health);
        return Stream.of(
                        ServerProblems.find(health, users).stream(),
                        keyUse.problems(health).stream(),
                        belowMinCopies.first.stream().map(volumes::writesWait),
                        degraded.first.stream().map(volumes::degraded),
                        unavailable.first.stream()
                                .flatMap(volume -> volumes.unavailable(volume).stream()),
                        health.parents
                                .clonesOf(health.parents::mayBeLost)
                                .flatMap(volume -> volumes.parentOverridden(volume).stream())
                                .limit(ProblemKind.MAX_LISTED))
                .flatMap(problems -> problems)
                .toList();
    }
}
