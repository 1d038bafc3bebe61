package io.ashlar.ops.volume;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.ops.backup.store.BackupHold;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Hold;
import io.ashlar.ops.backup.store.StoreActivity;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.tool.IfEnded;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Decides how long a restore holds its backup: for as long as its rewrite is recorded. */
public final class RestoreHolds {
    /** The rewrite has already ended, so its command must not wait long for the store. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(15);

    private RestoreHolds() {}

    /** Runs a rewrite, and releases the hold afterwards unless the rewrite stays recorded. */
    public static <R> R during(
            ClusterAccess cluster, BackupHold hold, UUID id, Supplier<R> rewrite) {
        try (hold) {
            R result;
            try (IfEnded _ = new IfEnded(() -> releaseUnlessRecorded(cluster, hold, id))) {
                result = rewrite.get();
            } catch (RuntimeException | OutOfMemoryError e) {
                releaseUnlessRecorded(cluster, hold, id);
                throw e;
            }
            hold.release();
            return result;
        }
    }

    private static void releaseUnlessRecorded(ClusterAccess cluster, BackupHold hold, UUID id) {
        if (!mayBeRecorded(cluster, id)) {
            hold.release();
        }
    }

    /**
     * Whether a rewrite is recorded, also with a volume that can be undeleted, or the metadata
     * group does not answer.
     */
    public static boolean mayBeRecorded(MetadataClient metadata, UUID id) {
        Query query = new Query.ListRewrites(Optional.empty(), Optional.of(id));
        try {
            return metadata.ask(query, Answer.Rewrites.class).rows().stream()
                    .anyMatch(row -> row.id().equals(id));
        } catch (StorageException _) {
            return true; // 'ashlar backup release' releases its hold
        }
    }

    /** Returns the restores that have not ended. */
    public static List<RewriteRow> recorded(MetadataClient metadata) {
        Query all = new Query.ListRewrites(Optional.empty(), Optional.empty());
        return metadata.ask(all, Answer.Rewrites.class).rows().stream()
                .filter(row -> row.source().kind() == RewriteSource.Kind.RESTORE)
                .toList();
    }

    /** Releases the hold of a rewrite that has ended or was replaced, if it was a restore. */
    public static void release(
            ClusterAccess cluster, UUID id, RewriteSource source, Consumer<String> warnings) {
        release(cluster, id, source, RELEASE_TIMEOUT, warnings);
    }

    public static void release(
            ClusterAccess cluster,
            UUID id,
            RewriteSource source,
            Duration timeout,
            Consumer<String> warnings) {
        if (source.kind() != RewriteSource.Kind.RESTORE) {
            return;
        }
        StoreActivity.current()
                .change(() -> tryRelease(cluster, id, source, timeout))
                .ifPresent(reason ->
                        warnings.accept(
                                "backup '%s' may still be held (%s): run 'ashlar backup release %s %s'"
                                        .formatted(
                                                source.name(),
                                                reason,
                                                id,
                                                StoreReference.options(
                                                        source.store().isEmpty()
                                                                ? "STORE"
                                                                : source.store(),
                                                        source.keyFile()))));
    }

    /** Returns why the hold could not be released, if so. */
    private static Optional<String> tryRelease(
            ClusterAccess cluster, UUID id, RewriteSource source, Duration timeout) {
        String volume = VolumeExports.parseSnapshotName(source.name()).volume();
        FutureTask<List<Hold>> release =
                new FutureTask<>(() ->
                        BackupStoreAccess.of(source)
                                .use(cluster, _ -> {}, backups -> backups.release(volume, id)));
        Thread.startVirtualThread(release);
        try {
            var _ = release.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return Optional.empty();
        } catch (TimeoutException _) {
            return Optional.of(
                    "the store has not answered within %d s".formatted(timeout.toSeconds()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.of("the command was interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StorageException cause) {
                return Optional.of(String.valueOf(cause.getMessage()));
            }
            throw new IllegalStateException(e);
        } finally {
            release.cancel(true);
        }
    }
}
