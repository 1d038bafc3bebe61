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
import io.ashlar.ops.tool.IfEnded;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A hold on a snapshot that this process reads. */
public final class SnapshotHold {

    /**
     * Holds a snapshot while {@code read} runs.
     *
     * @param cleanUp runs after the release, if the JVM shuts down meanwhile
     * @throws StorageException {@code NOT_FOUND} if the snapshot was deleted
     */
    public static <T> T during(
            ClusterAccess cluster,
            UUID id,
            SnapshotRow snapshot,
            String purpose,
            Consumer<String> warnings,
            Runnable cleanUp,
            Supplier<T> read) {
        HoldRow row = new HoldRow(id, snapshot.key(), purpose + " (" + Heartbeats.owner() + ")", 0);
        Runnable release = place(cluster, row, warnings);
        try (IfEnded _ =
                new IfEnded(() -> {
                    release.run();
                    cleanUp.run();
                })) {
            return read.get();
        } finally {
            release.run();
        }
    }

    private SnapshotHold() {}

    /** Places a hold, unless a leader of 0.3.0 refuses that, and returns its release. */
    private static Runnable place(ClusterAccess cluster, HoldRow row, Consumer<String> warnings) {
        Command hold = new Command.HoldSnapshot(row, false);
        Supplier<Answer.Done> request = () -> cluster.submit(hold, Answer.Done.class);
        if (Rejections.ifSupported(() -> Answers.retryWhileUnavailable(request)).isEmpty()) {
            return () -> {};
        }
        Command renewal = new Command.HoldSnapshot(row, true);
        Heartbeats heartbeats =
                new Heartbeats(cluster, metadata -> metadata.submit(renewal, Answer.Done.class));
        return () -> {
            heartbeats.close();
            try {
                cluster.submit(new Command.ReleaseHold(row.id()), Answer.Done.class);
            } catch (StorageException e) { // the owner's result is still valid
                warnings.accept(
                        "cannot release the hold on the snapshot (%s): run 'ashlar hold release %s'"
                                .formatted(e.getMessage(), row.id()));
            }
        };
    }
}
