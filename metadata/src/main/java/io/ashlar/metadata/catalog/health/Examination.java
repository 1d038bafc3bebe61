package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ExtentMembers;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.SlowDeviceLimits;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.LostRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Computes the condition of one volume, extent by extent. Used once. */
final class Examination {

    private record Found(Set<ServerId> servers, List<MirrorId> mirrors) {}

    private final Health health;
    private final VolumeRow volume;
    private final Map<VolumeFault.Kind, Found> found = new EnumMap<>(VolumeFault.Kind.class);
    private int inSync = Integer.MAX_VALUE;
    private int reachable = Integer.MAX_VALUE;
    private int usable = Integer.MAX_VALUE;
    private Margin reads = Margin.UNLIMITED;
    private Margin writes = Margin.UNLIMITED;
    private boolean marginsKnown = true;

    Examination(Health health, VolumeRow volume) {
        this.health = health;
        this.volume = volume;
    }

    VolumeCondition run() {
        volume.extents().forEach(id -> examine(health.tables.extents().require(id)));

        Dependency needs = health.parents.of(volume).and(health.keys.of(volume));
        List<VolumeFault> faults = new ArrayList<>(needs.faults());
        addLostBlocks(faults);
        ReplicationHealth.roleFault(health.tables, volume.id()).ifPresent(faults::add);
        RewriteRow.describe(volume)
                .ifPresent(what ->
                        faults.add(VolumeFault.of(VolumeFault.Kind.REWRITE, List.of(), what)));
        found.forEach((kind, all) ->
                faults.add(new VolumeFault(kind, List.copyOf(all.servers), all.mirrors, "")));
        faults.sort(Comparator.comparing(VolumeFault::kind));
        return new VolumeCondition(
                volume.id(),
                inSync,
                reachable,
                usable,
                faults,
                needs.margin().filter(_ -> marginsKnown).map(this::tolerance),
                SourceRule.of(health.tables, volume.id())
                        .filter(_ -> volume.hasSource())
                        .map(SourceRow::percent));
    }

    private void addLostBlocks(List<VolumeFault> faults) {
        List<LostRange> lost = health.lost.of(volume);
        if (!lost.isEmpty() || health.hasUnreadableBlock(volume.id())) {
            faults.add(
                    VolumeFault.of(
                            VolumeFault.Kind.UNREADABLE_BLOCK,
                            List.of(),
                            lost.isEmpty() ? "" : LostBlocks.describe(lost)));
        }
        List<SnapshotRow> snapshots = health.lost.snapshotsOf(volume.id());
        if (!snapshots.isEmpty()) {
            faults.add(
                    VolumeFault.of(
                            VolumeFault.Kind.SNAPSHOT_DAMAGED,
                            List.of(),
                            "%s of its snapshot %s%s"
                                    .formatted(
                                            LostBlocks.describe(
                                                    health.lost.of(snapshots.getFirst())),
                                            snapshots.getFirst().name(),
                                            snapshots.size() == 1
                                                    ? ""
                                                    : ", and blocks of %s more up to %s"
                                                            .formatted(
                                                                    snapshots.size() - 1,
                                                                    snapshots.getLast().name()))));
        }
    }

    private FailureTolerance tolerance(Margin needs) {
        Margin least = reads.min(needs).min(health.machines.quorum());
        return new FailureTolerance(
                least.failures(),
                least.min(writes).failures(),
                least.limit(),
                least.critical().stream().sorted().toList(),
                health.machines.sparePeers());
    }

    private void examine(ExtentRow extent) {
        ExtentMembers members = health.states.members(extent);
        Set<ServerId> copies = ExtentMembers.servers(members.kept());
        Set<ServerId> whole = health.states.wholeCopies(members.kept());
        // Damaged mirrors can make up one copy together.
        usable = Math.min(usable, Math.max(whole.size(), Math.min(1, copies.size())));
        reachable = Math.min(reachable, ExtentMembers.servers(members.reachable()).size());
        inSync =
                Math.min(
                        inSync,
                        extent.retiring().isEmpty()
                                ? extent.current().size()
                                : Availability.copies(health.tables, extent.current().stream()));
        addUnusable(extent, members);
        if (members.recoverable() == Verdict.NO) {
            addOutage(members);
            marginsKnown = false;
            return;
        }
        if (members.recoverable() == Verdict.UNKNOWN) {
            add(VolumeFault.Kind.UNREPORTED, members.unreported());
        }
        if (volume.live()) {
            examineWrites(extent, members, copies);
        }
        marginsKnown &= members.unreported().isEmpty();
        Machines machines = health.machines;
        writes =
                writes.min(
                        machines.margin(
                                copies,
                                volume.policy().minCopies(),
                                FailureTolerance.Limit.MIRRORS));
        // A takeover without a trusted member needs all, and so do reads without a whole one.
        boolean needsAll = members.trusted().isEmpty() || whole.isEmpty();
        Set<ServerId> needed = needsAll ? ExtentMembers.servers(members.reachable()) : whole;
        reads =
                reads.min(
                        machines.margin(
                                needed,
                                needsAll ? needed.size() : 1,
                                FailureTolerance.Limit.MIRRORS));
    }

    private void addOutage(ExtentMembers members) {
        if (members.suspect().isEmpty()) {
            add(VolumeFault.Kind.NO_MIRROR, members.absent());
        } else {
            add(VolumeFault.Kind.POWER_LOSS, members.absent())
                    .mirrors
                    .add(members.suspect().getFirst().mirror());
        }
    }

    private void examineWrites(ExtentRow extent, ExtentMembers members, Set<ServerId> copies) {
        VolumePolicy policy = volume.policy();
        if (copies.size() < policy.minCopies()) {
            add(VolumeFault.Kind.TOO_FEW_COPIES, List.of());
        } else if (policy.minCopies() > 1
                && ExtentMembers.servers(members.trusted()).size() < policy.minCopies()) {
            add(VolumeFault.Kind.WRITES_UNREPORTED, members.unreported());
        }
        for (LocationRow at : members.trusted().isEmpty() ? members.reachable() : members.kept()) {
            switch (health.space.on(at.device())) {
                case NO -> {
                    if (!leavesWhenFull(extent, members, at)) {
                        add(VolumeFault.Kind.DEVICE_FULL, List.of(at));
                    }
                }
                case UNKNOWN -> add(VolumeFault.Kind.WRITES_UNREPORTED, List.of(at));
                case YES -> {}
            }
        }
        // A takeover drops a hung member. A coordinator that is serving keeps it for the minimum,
        // and also if it is full, because no write is sent that could time out.
        for (LocationRow at : members.absent()) {
            if (!health.states.hung().contains(at.device())
                    || LeaseRule.basis(health.tables, volume.lease()).isPresent()) {
                continue;
            }
            if (members.kept().size() < policy.minInSync()) {
                add(VolumeFault.Kind.WAITS_FOR_DEVICE, List.of(at));
            }
            if (health.space.on(at.device()) == Verdict.NO) {
                add(VolumeFault.Kind.DEVICE_FULL, List.of(at));
            }
        }
    }

    /** Whether any coordinator would continue without this member, whose device is full. */
    private boolean leavesWhenFull(ExtentRow extent, ExtentMembers members, LocationRow member) {
        LeaderView leader = health.leader;
        List<LocationRow> others =
                members.kept().stream()
                        .filter(at ->
                                !leader.avoided()
                                        .includes(Views.device(health.tables, at.mirror())))
                        .filter(at ->
                                health.space.hasFree(at.device(), SlowDeviceLimits.MIN_FREE_BYTES))
                        .toList();
        return leader.avoided().fullDevices().contains(member.device())
                && health.states.availability().canDoWithout(extent, member.mirror())
                && ExtentMembers.servers(others).size()
                        >= SlowDeviceLimits.requiredCopies(volume.policy())
                && leader.loads().allMatch(load -> load.probes().isPresent());
    }

    /** Adds the mirrors that the tables alone would show as usable, or as resyncing. */
    private void addUnusable(ExtentRow extent, ExtentMembers members) {
        members.suspect().forEach(at -> addMirror(VolumeFault.Kind.SUSPECT, at));
        if (!health.states.damage().mirrors().isEmpty()) {
            members.reachable().stream()
                    .filter(at -> health.states.isDamaged(at.mirror()))
                    .forEach(at -> addMirror(VolumeFault.Kind.MIRROR_DAMAGED, at));
        }
        if (health.states.hung().isEmpty() && health.leader.cutOff().isEmpty()) {
            return;
        }
        for (MirrorId mirror : extent.mirrors()) {
            LocationRow at = health.tables.locations().require(mirror);
            if (health.leader.cutOff().contains(at.server())) {
                addMirror(VolumeFault.Kind.CUT_OFF, at);
            } else if (health.states.hung().contains(at.device())) {
                addMirror(VolumeFault.Kind.HUNG, at);
            }
        }
    }

    private void addMirror(VolumeFault.Kind kind, LocationRow at) {
        add(kind, List.of(at)).mirrors.add(at.mirror());
    }

    private Found add(VolumeFault.Kind kind, List<LocationRow> where) {
        Found all = found.computeIfAbsent(kind, _ -> new Found(new TreeSet<>(), new ArrayList<>()));
        where.forEach(at -> all.servers.add(at.server()));
        return all;
    }
}
