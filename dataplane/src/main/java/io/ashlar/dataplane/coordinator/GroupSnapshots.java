package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotGroup.Stage;
import io.ashlar.metadata.model.SnapshotRow;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * This volume's part in snapshots of several volumes at one instant (protocol.md): 1. it says that
 * it is ready; 2. when all are, it holds new changes back, and says so; 3. when all do, it cuts and
 * lets them go. Whoever has held them for too long lets them go without a cut, gives the whole
 * group up, and refuses to cut when it hears late that all held.
 */
final class GroupSnapshots {

    /** So long clients wait at most. */
    static final Duration MAX_HOLD = Duration.ofMillis(500);

    private final VolumeId volume;
    private final long epoch;
    private final List<ExtentCoordinator> extents;
    private final Predicate<SnapshotId> possible;
    private final Consumer<SnapshotId> cut;
    private final CoordinatorPort port;
    private final Set<SnapshotId> due = new HashSet<>();
    private final Map<SnapshotId, Long> holding = new LinkedHashMap<>();

    /**
     * There are none yet.
     *
     * @param possible whether one could be taken now; asked again and again while one is due
     * @param cut takes it
     */
    GroupSnapshots(
            VolumeId volume,
            long epoch,
            List<ExtentCoordinator> extents,
            Predicate<SnapshotId> possible,
            Consumer<SnapshotId> cut,
            CoordinatorPort port) {
        this.volume = volume;
        this.epoch = epoch;
        this.extents = extents;
        this.possible = possible;
        this.cut = cut;
        this.port = port;
    }

    /** A snapshot of a group could be taken now. */
    void begin(SnapshotRow row) {
        SnapshotGroup group = row.group().orElseThrow();
        switch (group.stage()) {
            case PLANNED, READY -> advance(row.id(), Stage.READY);
            // Its changes went on when the coordinator before ended: there is no such instant.
            case HOLDING -> giveUp(row.id(), "the volume's coordinator has changed");
            case CUT, TAKEN -> {}
        }
    }

    private void advance(SnapshotId id, Stage stage) {
        port.advance(new Command.AdvanceSnapshot(volume, id, epoch, stage));
    }

    /** All coordinators of the group are as far as this one said that it was. */
    void advanced(SnapshotId id, Stage stage) {
        if (stage == Stage.READY) {
            due.add(id);
            tick();
        } else if (holding.containsKey(id)) {
            cut.accept(id);
            releaseWrites(id);
        }
    }

    /** The tables plan these: what is due for others is not any more. */
    void planned(Set<SnapshotId> ids) {
        due.retainAll(ids);
    }

    /** Time has passed. */
    void tick() {
        for (SnapshotId id : List.copyOf(due)) {
            if (possible.test(id)) {
                due.remove(id);
                // Clients wait since the first group has begun.
                holding.put(id, holding.values().stream().min(Long::compare).orElseGet(port::now));
                extents.forEach(extent -> extent.hold(true));
                advance(id, Stage.HOLDING);
            }
        }
        for (Map.Entry<SnapshotId, Long> held : List.copyOf(holding.entrySet())) {
            if (port.now() - held.getValue() >= MAX_HOLD.toNanos()) {
                releaseWrites(held.getKey());
                giveUp(
                        held.getKey(),
                        "writes were held back for %d ms".formatted(MAX_HOLD.toMillis()));
            }
        }
    }

    /** Somebody has given the group up. */
    void over(SnapshotId id) {
        due.remove(id);
        releaseWrites(id);
    }

    private void releaseWrites(SnapshotId id) {
        if (holding.remove(id) != null && holding.isEmpty()) {
            extents.forEach(extent -> extent.hold(false));
        }
    }

    /** Ends all snapshots of the group: what was cut for it never counts. */
    void giveUp(SnapshotId id, String reason) {
        port.giveUp(new Command.GiveUpSnapshot(volume, id, reason));
    }
}
