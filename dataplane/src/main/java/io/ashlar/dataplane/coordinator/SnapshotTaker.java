package io.ashlar.dataplane.coordinator;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.Together;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Takes the snapshots of a volume that the metadata group has requested. Client I/O does not pause
 * for a snapshot of a single volume.
 *
 * <ol>
 *   <li>A marker for the snapshot, called a snapshot point, is added to each extent's sequence of
 *       writes. The volume's thread adds all these markers in one uninterrupted step. The snapshot
 *       thus contains every write that was acknowledged before that step, and none that was
 *       submitted afterwards.
 *   <li>A flush makes the markers durable on every mirror that must acknowledge writes.
 *   <li>Only then are the markers reported to the metadata group.
 * </ol>
 *
 * <p>If an earlier coordinator left a snapshot unfinished, the snapshot is taken again. Mirrors may
 * then hold markers from both attempts, and the snapshot's metadata says which markers are valid.
 * {@link GroupSnapshots} handles snapshots of several volumes.
 */
final class SnapshotTaker {

    /**
     * Finished snapshots are remembered up to this number, because outdated rows may still plan
     * them.
     */
    private static final int MAX_FINISHED = 256;

    private final VolumeId volume;
    private final long epoch;
    private final List<ExtentCoordinator> extents;
    private final Consumer<Reply<Done>> flush;
    private final CoordinatorPort port;
    private final GroupSnapshots groups;
    private final Map<SnapshotId, SnapshotRow> begun = new LinkedHashMap<>();
    private List<SnapshotRow> planned = List.of();

    SnapshotTaker(
            VolumeId volume,
            long epoch,
            List<ExtentCoordinator> extents,
            Consumer<Reply<Done>> flush,
            CoordinatorPort port) {
        this.volume = volume;
        this.epoch = epoch;
        this.extents = extents;
        this.flush = flush;
        this.port = port;
        this.groups = new GroupSnapshots(volume, epoch, extents, this::possible, this::take, port);
    }

    /** Updates the volume's snapshot rows. */
    void planned(List<SnapshotRow> rows) {
        if (!rows.isEmpty()) {
            extents.forEach(ExtentCoordinator::hasSnapshots);
        }
        planned = rows.stream().filter(row -> !row.taken()).toList();
        Set<SnapshotId> ids = planned.stream().map(SnapshotRow::id).collect(Collectors.toSet());
        groups.planned(ids);
        List<SnapshotId> finished =
                begun.keySet().stream().filter(id -> !ids.contains(id)).toList();
        finished.subList(0, Math.max(0, finished.size() - MAX_FINISHED)).forEach(begun::remove);
    }

    boolean inFlight() {
        return !planned.isEmpty();
    }

    /**
     * Takes the planned snapshots that wait for no freeze, once every extent is active and all
     * devices have space.
     */
    void take() {
        for (SnapshotRow row : planned) {
            if (!begun.containsKey(row.id())
                    && row.consistency() != Consistency.REQUESTED
                    && (isHeld(row) || possible(row))) {
                begun.put(row.id(), row);
                if (row.group().isPresent()) {
                    groups.begin(row);
                } else {
                    take(row.id());
                }
            }
        }
        groups.tick();
    }

    /**
     * Whether an earlier coordinator was holding back changes for this group snapshot. If so, the
     * snapshot must be aborted at once.
     */
    private static boolean isHeld(SnapshotRow row) {
        return row.group().filter(g -> g.stage() == SnapshotGroup.Stage.HOLDING).isPresent();
    }

    /** Called when all volumes of a group have reached the stage that this one reported. */
    void advanced(Command.AdvanceSnapshot step) {
        groups.advanced(step.snapshot(), step.stage());
    }

    /** Called when a snapshot's group was aborted. */
    void over(SnapshotId id) {
        groups.over(id);
    }

    private boolean possible(SnapshotId id) {
        SnapshotRow row = begun.get(id);
        return row != null && possible(row);
    }

    private boolean possible(SnapshotRow row) {
        if (!extents.stream().allMatch(ExtentCoordinator::active)) {
            return false;
        }
        List<SnapshotCosts> costs = extents.stream().map(ExtentCoordinator::snapshotCosts).toList();
        long known = costs.stream().filter(SnapshotCosts::known).count(); // queries all at once
        return known == costs.size()
                && SnapshotCosts.fit(costs, row.group().map(SnapshotGroup::size).orElse(1));
    }

    private void take(SnapshotId id) {
        List<ExtentCut> cuts = new ArrayList<>();
        Together<Done> everywhere =
                new Together<>(
                        extents.size(),
                        Done.DONE,
                        then(id, () -> flush.accept(then(id, () -> tell(id, cuts)))));
        for (ExtentCoordinator extent : extents) {
            Position at = extent.snapshot(id, everywhere.part());
            cuts.add(new ExtentCut(extent.extent(), at.epoch(), at.seq()));
        }
    }

    /** Retries a snapshot if it is still planned. A group snapshot is aborted instead. */
    void takeAgain(SnapshotId id) {
        SnapshotRow row = begun.get(id);
        if (row != null && row.group().isPresent()) {
            groups.giveUp(id, "the snapshot could not be stored on all of the volume's mirrors");
        } else {
            begun.remove(id);
        }
    }

    private void tell(SnapshotId id, List<ExtentCut> cuts) {
        port.taken(new Command.SnapshotTaken(volume, id, epoch, cuts));
    }

    private Reply<Done> then(SnapshotId id, Runnable next) {
        return new Reply<>() {
            @Override
            public void done(Done done) {
                next.run();
            }

            @Override
            public void failed(ErrorCode code, String message) {
                takeAgain(id);
            }
        };
    }
}
