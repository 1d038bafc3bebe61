package io.ashlar.ops.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.snapshot.SnapshotCreation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Clones a volume's current content through a temporary snapshot. If the process dies, any later
 * request for the same source and clone deletes that snapshot.
 */
public record VolumeClone(MetadataClient metadata, String source, String cloneName) {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Creates the clone.
     *
     * @param request the same for each repetition. Another request's snapshot may lack recent
     *     writes, and is never used
     * @param create clones a snapshot, or returns the clone that an earlier repetition has made
     */
    public VolumeView run(UUID request, Function<SnapshotName, VolumeView> create) {
        SnapshotName temporary = new SnapshotName(source, stem() + request);
        Optional<VolumeView> clone;
        try {
            // A needless attempt would leave a refusal in the audit log.
            boolean repeated =
                    snapshots().stream().anyMatch(row -> row.name().equals(temporary.snapshot()))
                            || metadata.findView(new Query.ShowVolume(cloneName)).isPresent();
            clone = repeated ? attempt(temporary, create) : Optional.empty();
            clone = clone.or(() -> takeAndClone(temporary, create));
        } catch (StorageException e) {
            try {
                deleteSnapshots(_ -> true);
            } catch (StorageException cleanup) {
                e.addSuppressed(cleanup);
            }
            throw e;
        }
        VolumeView created =
                clone.orElseThrow(VolumeClone::inProgress); // the other one needs its snapshot
        deleteSnapshots(_ -> true);
        return created;
    }

    /** The names of the temporary snapshots of all requests for this clone begin with this. */
    private String stem() {
        return "clone-" + UUID.nameUUIDFromBytes(cloneName.getBytes(UTF_8)) + "-";
    }

    private Optional<VolumeView> takeAndClone(
            SnapshotName temporary, Function<SnapshotName, VolumeView> create) {
        deleteSnapshots(name -> !name.equals(temporary.snapshot())); // they may fill a quota
        try {
            new SnapshotCreation(metadata, SNAPSHOT_TIMEOUT).run(List.of(temporary));
        } catch (StorageException e) {
            // A concurrent repetition may have requested or deleted the snapshot.
            if (e.code() != ErrorCode.ALREADY_EXISTS && e.code() != ErrorCode.CONFLICT) {
                throw e;
            }
        }
        return attempt(temporary, create);
    }

    /** Returns empty if the snapshot does not exist, or is not taken yet. */
    private Optional<VolumeView> attempt(
            SnapshotName temporary, Function<SnapshotName, VolumeView> create) {
        boolean pending =
                snapshots().stream()
                        .anyMatch(row -> row.name().equals(temporary.snapshot()) && !row.taken());
        try {
            return Optional.of(create.apply(temporary));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.NOT_FOUND || (pending && e.code() == ErrorCode.CONFLICT)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static StorageException inProgress() {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "another request for this clone was in progress: repeat this one");
    }

    private List<SnapshotRow> snapshots() {
        return metadata.findView(new Query.ShowVolume(source, /* retained= */ true))
                .map(VolumeView::namedSnapshots)
                .orElse(List.of());
    }

    private void deleteSnapshots(Predicate<String> wanted) {
        String stem = stem();
        for (SnapshotRow row : snapshots()) {
            if (row.name().startsWith(stem)
                    && wanted.test(row.name())
                    && metadata.submit(new Command.DeleteSnapshot(source, row.name()))
                            instanceof Answer.Rejected(ErrorCode code, String message)
                    && code != ErrorCode.NOT_FOUND) {
                throw new StorageException(code, message);
            }
        }
    }
}
