package io.ashlar.ops.snapshot;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Heartbeats;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A hold on a snapshot that this process reads. A cluster that runs an earlier version has no
 * holds. Thread-safe.
 */
public final class SnapshotHold implements AutoCloseable {

    private final ClusterAccess cluster;
    private final UUID id;
    private final Consumer<String> warnings;
    private final Optional<Heartbeats> heartbeats;

    /**
     * Places the hold.
     *
     * @throws StorageException {@code NOT_FOUND} if the snapshot was deleted
     */
    public SnapshotHold(
            ClusterAccess cluster,
            UUID id,
            SnapshotRow snapshot,
            String purpose,
            Consumer<String> warnings) {
        this.id = id;
        this.cluster = cluster;
        this.warnings = warnings;
        HoldRow row = new HoldRow(id, snapshot.key(), purpose + " (" + Heartbeats.owner() + ")", 0);
        Command renewal = new Command.HoldSnapshot(row, true);
        this.heartbeats =
                place(cluster, row)
                        ? Optional.of(
                                new Heartbeats(
                                        cluster,
                                        metadata -> metadata.submit(renewal, Answer.Done.class)))
                        : Optional.empty();
    }

    private static boolean place(ClusterAccess cluster, HoldRow row) {
        Command hold = new Command.HoldSnapshot(row, false);
        return Rejections.ifSupported(() ->
                        Answers.retryWhileUnavailable(
                                () -> cluster.submit(hold, Answer.Done.class)))
                .isPresent();
    }

    /**
     * Releases the hold. A failure is only a warning, because the owner's result is still valid.
     */
    public void release() {
        if (heartbeats.isEmpty()) {
            return;
        }
        heartbeats.get().close();
        try {
            cluster.submit(new Command.ReleaseHold(id), Answer.Done.class);
        } catch (StorageException e) {
            warnings.accept(
                    "cannot release the hold on the snapshot (%s): run 'ashlar hold release %s'"
                            .formatted(e.getMessage(), id));
        }
    }

    @Override
    public void close() {
        release();
    }
}
