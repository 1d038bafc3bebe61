package io.ashlar.ops.runner;

import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.Hold;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The holds with which drills keep their backups from being pruned. A hold's id names its cluster
 * and its drill, so any runner can release the hold of one that was killed.
 */
final class DrillHolds {
    /** The bits of an id's upper half that have the epoch. The others identify the cluster. */
    private static final long EPOCH_MASK = 0xffff;

    private final long tag;
    private final Function<List<Long>, List<DrillRow>> drills;

    /** {@code drills} reads the drills of some jobs from the metadata group. */
    DrillHolds(ClusterId cluster, Function<List<Long>, List<DrillRow>> drills) {
        this.tag =
                UUID.nameUUIDFromBytes(("drill/" + cluster).getBytes(StandardCharsets.UTF_8))
                                .getMostSignificantBits()
                        & ~EPOCH_MASK;
        this.drills = drills;
    }

    static DrillHolds of(ClusterId cluster, RunCalls calls) {
        return new DrillHolds(
                cluster,
                jobs -> calls.ask(new Query.ListDrills(jobs), Answer.Drills.class).drills());
    }

    UUID id(DrillRun run) {
        return new UUID(tag | (run.epoch() & EPOCH_MASK), run.job());
    }

    /**
     * Releases the holds of this cluster's drills that have ended. It lists the holds before it
     * reads the drills, so it cannot take a drill that starts meanwhile for one that has ended.
     */
    void releaseEnded(Backups backups, String volume) {
        List<UUID> holds =
                backups.holds(Optional.of(volume)).stream()
                        .map(Hold::id)
                        .filter(id -> (id.getMostSignificantBits() & ~EPOCH_MASK) == tag)
                        .toList();
        if (holds.isEmpty()) {
            return;
        }
        Set<UUID> running =
                drills.apply(holds.stream().map(UUID::getLeastSignificantBits).toList()).stream()
                        .flatMap(row -> row.run().stream())
                        .map(this::id)
                        .collect(Collectors.toSet());
        holds.stream()
                .filter(id -> !running.contains(id))
                .forEach(id -> backups.release(volume, id));
    }
}
