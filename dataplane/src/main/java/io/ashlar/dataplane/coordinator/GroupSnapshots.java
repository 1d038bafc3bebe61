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
 * Performs one volume's part in a group snapshot, which is a crash-consistent snapshot of several
 * volumes (protocol.md, "Snapshots").
 *
 * <ol>
 *   <li>The volume reports to the metadata group that it is ready.
 *   <li>When all volumes are ready, it holds back new changes, and reports that it does so.
 *   <li>When all volumes are holding back changes, it marks the current point in its write history
 *       as the snapshot, and lets the held changes proceed.
 * </ol>
 *
 * <p>A volume holds changes back for at most {@link #MAX_HOLD}. After that time it lets them
 * proceed and aborts the group snapshot. It then never performs step 3, even if it later learns
 * that all volumes were holding back changes.
 */
final class GroupSnapshots {

    /** The longest time for which clients' changes are held back. */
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
     * Creates the participant.
     *
     * @param possible a check whether a snapshot could be taken now; it is polled while the
     *     snapshot is due
     * @param cut the action that sets the snapshot point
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

    /** Joins a group snapshot that this volume could take now. */
    void begin(SnapshotRow row) {
        SnapshotGroup group = row.group().orElseThrow();
        switch (group.stage()) {
            case PLANNED, READY -> advance(row.id(), Stage.READY);
            // Writes resumed when the previous coordinator ended, so the volumes can no longer be
            // captured at the same instant.
            case HOLDING -> giveUp(row.id(), "the volume's coordinator has changed");
            case CUT, TAKEN -> {}
        }
    }

    private void advance(SnapshotId id, Stage stage) {
        port.advance(new Command.AdvanceSnapshot(volume, id, epoch, stage));
    }

    /** Called when all coordinators of the group have reached the stage that this one reported. */
    void advanced(SnapshotId id, Stage stage) {
        if (stage == Stage.READY) {
            due.add(id);
            tick();
        } else if (holding.containsKey(id)) {
            cut.accept(id);
            releaseWrites(id);
        }
    }

    /** Forgets due snapshots that are no longer planned. */
    void planned(Set<SnapshotId> ids) {
        due.retainAll(ids);
    }

    /** Starts holding changes for due snapshots, and enforces the timeout. */
    void tick() {
        for (SnapshotId id : List.copyOf(due)) {
            if (possible.test(id)) {
                due.remove(id);
                // If several group snapshots overlap, the timeout counts from the first, because
                // clients have waited since then.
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
                        "writes were held back for %s ms".formatted(MAX_HOLD.toMillis()));
            }
        }
    }

    /** Called when the group was aborted elsewhere. */
    void over(SnapshotId id) {
        due.remove(id);
        releaseWrites(id);
    }

    private void releaseWrites(SnapshotId id) {
        if (holding.remove(id) != null && holding.isEmpty()) {
            extents.forEach(extent -> extent.hold(false));
        }
    }

    /** Aborts all snapshots of the group. Snapshot points that were already set are never used. */
    void giveUp(SnapshotId id, String reason) {
        port.giveUp(new Command.GiveUpSnapshot(volume, id, reason));
    }
}
