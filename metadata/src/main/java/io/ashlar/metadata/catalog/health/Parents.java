package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.MirrorStates;
import io.ashlar.metadata.catalog.rules.SourceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentMembers;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.LostRange;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Examines the snapshots from which clones read. Reading a snapshot needs no takeover, so any
 * reachable in-sync mirror serves it, also a suspect one. Results are cached, because many clones
 * share a parent.
 */
final class Parents {

    private final TablesView tables;
    private final MirrorStates states;
    private final Machines machines;
    private final LostBlocks lost;
    private final Map<SnapshotKey, Boolean> damaged = new HashMap<>();
    private final Map<SnapshotKey, Dependency> examined = new HashMap<>();
    private final Map<SnapshotKey, Boolean> overridden = new HashMap<>();

    Parents(TablesView tables, MirrorStates states, Machines machines, LostBlocks lost) {
        this.tables = tables;
        this.states = states;
        this.machines = machines;
        this.lost = lost;
    }

    /** Returns the state of a volume's parent snapshot or external source. */
    Dependency of(VolumeRow volume) {
        return volume.hasSource() ? ofSource(volume) : of(volume.parent());
    }

    /** Returns the state of a parent snapshot and of its ancestors. */
    private Dependency of(Optional<Origin> parent) {
        if (parent.isEmpty()) {
            return Dependency.NONE;
        }
        SnapshotKey key = parent.get().key();
        Dependency found = examined.get(key);
        if (found == null) {
            SnapshotRow snapshot = tables.snapshots().require(key);
            found = examine(snapshot).and(of(snapshot.origin()));
            examined.put(key, found);
        }
        return found;
    }

    /** Whether an override may have lost a snapshot or an ancestor. It reads no mirror's row. */
    boolean mayBeLost(SnapshotKey key) {
        return inChain(
                key,
                overridden,
                snapshot ->
                        snapshot.cuts().stream()
                                .anyMatch(cut ->
                                        tables.extents().require(cut.extent()).mayHaveLost(cut)));
    }

    /** Whether a snapshot or an ancestor has a lost block. */
    boolean isDamaged(SnapshotKey key) {
        return inChain(key, damaged, snapshot -> !lost.of(snapshot).isEmpty());
    }

    private boolean inChain(
            SnapshotKey key, Map<SnapshotKey, Boolean> known, Predicate<SnapshotRow> wanted) {
        Boolean found = known.get(key);
        if (found == null) {
            SnapshotRow snapshot = tables.snapshots().require(key);
            found =
                    wanted.test(snapshot)
                            || snapshot.origin()
                                    .filter(parent -> inChain(parent.key(), known, wanted))
                                    .isPresent();
            known.put(key, found);
        }
        return found;
    }

    /** Returns the clones that are not deleted, and whose parent snapshot passes this test. */
    Stream<VolumeRow> clonesOf(Predicate<SnapshotKey> parent) {
        List<VolumeId> clones = new ArrayList<>();
        tables.table(Schema.CLONES)
                .scan((key, clone) -> {
                    if (parent.test(key.parent())) {
                        clones.add(clone);
                    }
                });
        return clones.stream().map(tables.volumes()::require).filter(VolumeRow::live);
    }

    private Dependency examine(SnapshotRow snapshot) {
        String name =
                Views.reference(tables, tables.volumes().require(snapshot.volume()))
                        + "@"
                        + snapshot.name();
        return snapshot.cuts().stream()
                .map(cut -> examine(cut, name))
                .reduce(Dependency.NONE, Dependency::and)
                .and(damage(snapshot, name));
    }

    private Dependency damage(SnapshotRow snapshot, String name) {
        List<LostRange> ranges = lost.of(snapshot);
        return ranges.isEmpty()
                ? Dependency.NONE
                : new Dependency(
                        List.of(
                                VolumeFault.of(
                                        VolumeFault.Kind.PARENT_DAMAGED,
                                        List.of(),
                                        LostBlocks.describe(ranges) + " of snapshot " + name)),
                        Dependency.NONE.margin());
    }

    private Dependency examine(ExtentCut cut, String name) {
        ExtentRow extent = tables.extents().require(cut.extent());
        ExtentMembers members = states.members(extent);
        if (members.reachable().isEmpty()) {
            boolean stale =
                    extent.mirrors().stream()
                            .map(mirror -> tables.locations().require(mirror))
                            .anyMatch(at -> states.of(at) != ExtentMembers.State.UNREACHABLE);
            return Dependency.of(
                    VolumeFault.of(
                            stale ? VolumeFault.Kind.PARENT_STALE : VolumeFault.Kind.NO_PARENT,
                            ExtentMembers.servers(members.absent()),
                            name));
        }
        if (extent.mayHaveLost(cut)) {
            return Dependency.of(
                    VolumeFault.of(VolumeFault.Kind.PARENT_OVERRIDDEN, List.of(), name));
        }
        Set<ServerId> whole = states.wholeCopies(members.reachable());
        Set<ServerId> all = ExtentMembers.servers(members.reachable());
        return Dependency.of(
                whole.isEmpty()
                        ? machines.margin(all, all.size(), FailureTolerance.Limit.PARENT)
                        : machines.margin(whole, 1, FailureTolerance.Limit.PARENT));
    }

    /** Ashlar cannot tell which failures a source would survive, so the result has no margin. */
    private Dependency ofSource(VolumeRow volume) {
        if (SourceRule.isPaused(tables, volume.id())) {
            return Dependency.NONE;
        }
        Optional<SourceRow> row = SourceRule.of(tables, volume.id());
        if (row.isEmpty()) {
            return fault(VolumeFault.Kind.NO_SOURCE, "the tables do not record it");
        }
        String copy = SourceRule.describe(row.get());
        return switch (SourceRule.state(tables, row.get())) {
            case COPYING, ENDED -> fault(VolumeFault.Kind.SOURCE, copy);
            case WAITING -> fault(VolumeFault.Kind.NO_SOURCE, copy + "; no runner serves it");
            case FAILING ->
                    fault(VolumeFault.Kind.NO_SOURCE, copy + "; its runner cannot serve it");
        };
    }

    private static Dependency fault(VolumeFault.Kind kind, String subject) {
        return Dependency.of(VolumeFault.of(kind, List.of(), subject));
    }
}
