package io.ashlar.ops.snapshot;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TemporaryHold;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.tool.IfEnded;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets a process read one instant of a volume, from a snapshot that it holds meanwhile.
 *
 * @param purpose one word, which names the hold and the temporary snapshot
 */
public record StableRead(ClusterAccess cluster, String purpose, Consumer<String> warnings) {

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Calls {@code read} with the snapshot {@code VOLUME@NAME}, or with a temporary snapshot of
     * {@code VOLUME}. That is deleted afterwards, by the metadata leader if this process is killed.
     */
    public <T> T run(String target, Function<SnapshotRow, T> read) {
        return SnapshotName.of(target)
                .map(given -> held(given, _ -> UUID.randomUUID(), read, () -> {}))
                .orElseGet(() -> ofTemporarySnapshot(target, read));
    }

    private <T> T ofTemporarySnapshot(String volume, Function<SnapshotRow, T> read) {
        SnapshotName name =
                new SnapshotName(
                        volume, purpose + "-" + UUID.randomUUID().toString().substring(0, 8));
        try (IfEnded _ = new IfEnded(() -> delete(name))) {
            take(name);
        }
        try {
            return held(name, row -> TemporaryHold.id(row.key()), read, () -> delete(name));
        } finally {
            delete(name);
        }
    }

    private void take(SnapshotName name) {
        try {
            new SnapshotCreation(cluster, SNAPSHOT_TIMEOUT).run(List.of(name));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                throw e;
            }
            throw new StorageException(
                    e.code(),
                    "the %s needs a snapshot, and cannot take one: %s; an existing one can be named as %s@SNAPSHOT"
                            .formatted(purpose, e.getMessage(), name.volume()),
                    e);
        }
    }

    /** If the JVM shuts down, {@code cleanUp} runs after the hold is released. */
    private <T> T held(
            SnapshotName name,
            Function<SnapshotRow, UUID> holdId,
            Function<SnapshotRow, T> read,
            Runnable cleanUp) {
        SnapshotRow row = VolumeExports.taken(cluster.volumeOrRetained(name.volume()), name);
        return SnapshotHold.during(
                cluster, holdId.apply(row), row, purpose, warnings, cleanUp, () -> read.apply(row));
    }

    private void delete(SnapshotName name) {
        new SnapshotDeletion(cluster).runOrReport(name, warnings);
    }
}
