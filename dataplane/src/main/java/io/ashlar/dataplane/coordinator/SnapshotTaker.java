package io.ashlar.dataplane.coordinator;

import io.ashlar.common.error.ErrorCode;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Takes the snapshots of a volume that the tables plan: 1. every extent is cut at one moment of the
 * volume's thread, so that whatever was acknowledged before is in the snapshot, and nothing that
 * was asked for afterwards; 2. a flush makes that durable on every required mirror; 3. only then
 * the metadata group hears of it. No request of a client waits for any of this.
 *
 * <p>What an earlier coordinator began and did not finish is taken anew: the row tells which of the
 * places counts. For those of several volumes at one instant see {@link GroupSnapshots}.
 */
final class SnapshotTaker {

    private final VolumeId volume;
    private final long epoch;
    private final List<ExtentCoordinator> extents;
    private final Consumer<Reply<Done>> flush;
    private final CoordinatorPort port;
    private final GroupSnapshots groups;
    private final Map<SnapshotId, SnapshotRow> begun = new HashMap<>();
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

    /** What the tables say of the volume's snapshots now. */
    void planned(List<SnapshotRow> rows) {
        if (!rows.isEmpty()) {
            extents.forEach(ExtentCoordinator::hasSnapshots);
        }
        planned = rows.stream().filter(row -> !row.taken()).toList();
        groups.planned(planned.stream().map(SnapshotRow::id).collect(Collectors.toSet()));
    }

    boolean inFlight() {
        return !planned.isEmpty();
    }

    /** Takes what is due, if every extent serves and all devices have room: else it stays due. */
    void take() {
        for (SnapshotRow row : planned) {
            if (!begun.containsKey(row.id()) && (isHeld(row) || possible(row))) {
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

    /** An earlier coordinator held changes back for it: the others are not to wait in vain. */
    private static boolean isHeld(SnapshotRow row) {
        return row.group().filter(g -> g.stage() == SnapshotGroup.Stage.HOLDING).isPresent();
    }

    /** All of a group are as far as this volume's coordinator said that it was. */
    void advanced(Command.AdvanceSnapshot step) {
        groups.advanced(step.snapshot(), step.stage());
    }

    /** The group of a snapshot was given up. */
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
        long known = costs.stream().filter(SnapshotCosts::known).count(); // all are asked at once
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

    /** If it is still planned. One of a group had its one instant. */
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
