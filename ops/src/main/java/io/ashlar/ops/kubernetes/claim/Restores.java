package io.ashlar.ops.kubernetes.claim;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.BackupRestore;
import io.ashlar.ops.backup.ClaimBackups;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.backup.RestoreOptions;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.volume.UndoOptions;
import io.ashlar.ops.volume.VolumeCreation;
import io.ashlar.ops.volume.VolumeDeletion;
import io.ashlar.ops.volume.VolumeRewrite;
import io.ashlar.ops.work.Task;
import io.ashlar.ops.work.Worker;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores backups to the volumes of new claims, in the background. CreateVolume fails with {@code
 * ABORTED} until the volume is complete, and the provisioner repeats it. Only the volume's labels
 * say that it is complete, so a restarted controller needs no other state. Callers make one call
 * per volume at a time.
 */
public final class Restores implements AutoCloseable {

    /** Names the claim of a restored volume until a call returns it. */
    static final String CLAIM_LABEL = ClaimName.RESTORING_LABEL;

    private static final String SOURCE_LABEL = ClaimName.LABEL_PREFIX + "restored-from";
    private static final Logger LOG = LoggerFactory.getLogger(Restores.class);

    /** The number of restores that copy data at once. The launcher sizes the heap for them. */
    private static final int CONCURRENCY = 2;

    /**
     * A requested restore.
     *
     * @param settings those of the class, with a complete policy
     * @param encrypted whether to encrypt the volume even if the saved one was not
     * @param instant whether the volume is complete as soon as a runner serves its backup
     */
    record Request(
            String volume,
            ClaimName claim,
            RestoreSource source,
            BackupStoreAccess store,
            long sizeBytes,
            VolumeSettings settings,
            boolean encrypted,
            boolean instant) {}

    private record Failure(Request request, String message) {}

    private final ClusterCalls cluster;
    private final Supplier<WrappedKey> newKey;
    private final Duration callTime;
    private final Worker<Restore> worker =
            new Worker<>(Worker.PLATFORM, Worker.UNLIMITED, Worker.UNTIL_END);

    /** The last failed attempt for each volume, until one succeeds or the restore is discarded. */
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();

    /** Lookups have their own limit, so that a wrong request is refused while others copy. */
    private final Semaphore lookups = new Semaphore(CONCURRENCY, true);

    private final Semaphore copies = new Semaphore(CONCURRENCY, true);

    /** {@code callTime} is how long a call waits for its restore. */
    public Restores(ClusterCalls cluster, Supplier<WrappedKey> newKey, Duration callTime) {
        this.cluster = cluster;
        this.newKey = newKey;
        this.callTime = callTime;
    }

    private static <T> T withPermit(Semaphore permits, Supplier<T> step) {
        permits.acquireUninterruptibly();
        try {
            return step.get();
        } finally {
            permits.release();
        }
    }

    /**
     * Starts a restore unless it runs or the volume exists, and returns once it has ended. The
     * caller must then check the volume with {@link #requireRestored}.
     *
     * @throws CallFailure {@code ABORTED} while the restore runs. A failed restore is reported
     *     once, and the next call starts it again.
     */
    void restore(Request request) {
        String volume = request.volume();
        Restore started = worker.find(volume).orElse(null);
        if (started == null || !started.request.equals(request)) {
            stop(volume, row -> !isCopyOf(row, request.source()));
            Optional<VolumeRow> existing = cluster.findVolume(volume);
            if (existing.filter(row -> claimOf(row).isEmpty()).isPresent()) {
                return;
            }
            started = new Restore(request, /* copied= */ existing.isPresent());
            worker.start(started, () -> {});
        }
        Optional<Throwable> failure = await(started);
        if (failure.isPresent()) {
            RuntimeException error = described(request, failure.get());
            failures.put(volume, new Failure(request, String.valueOf(error.getMessage())));
            throw error;
        }
        failures.remove(volume);
    }

    /** Returns the source of a restore that has begun, and whose volume no call has returned. */
    Optional<String> sourceOf(String volume) {
        return worker.find(volume)
                .map(Restore::arguments)
                .or(() -> Optional.ofNullable(failures.get(volume)).map(Failure::request))
                .map(request -> request.source().toString())
                .or(() ->
                        cluster.findVolume(volume)
                                .filter(row -> claimOf(row).isPresent())
                                .map(row -> row.labels().get(SOURCE_LABEL)));
    }

    private static boolean isCopyOf(VolumeRow volume, RestoreSource source) {
        return BackupRestore.hasRestored(id(volume.name()), volume)
                && source.toString().equals(volume.labels().get(SOURCE_LABEL));
    }

    /**
     * Checks the volume that a call is about to return. Since the end of its restore, an operator
     * or another controller may have deleted or replaced it.
     */
    public static void requireRestored(Optional<VolumeRow> found, RestoreSource source) {
        VolumeRow volume =
                found.filter(row -> !BackupRestore.isRestoring(id(row.name()), row))
                        .orElseThrow(() ->
                                new CallFailure(
                                        Status.ABORTED,
                                        "the restore of '%s' must begin again: another process has deleted or replaced its volume"
                                                .formatted(source)));
        if (!isCopyOf(volume, source)) {
            throw new CallFailure(
                    Status.ALREADY_EXISTS,
                    "volume '%s' exists, and is not a complete restore of '%s': create the claim again"
                            .formatted(volume.name(), source));
        }
    }

    /** Cancels the restore of a volume, and deletes the volume if it is partly restored. */
    void discard(String volume) {
        stop(volume, _ -> false);
        failures.remove(volume);
    }

    /**
     * Cancels a restore. Deletes its volume if it is partial, or unwanted and was never returned.
     */
    private void stop(String volume, Predicate<VolumeRow> unwanted) {
        worker.find(volume)
                .ifPresent(started -> {
                    started.cancelAfterStep();
                    Optional<Throwable> _ = await(started);
                });
        try {
            cluster.findVolume(volume)
                    .filter(row ->
                            BackupRestore.isRestoring(id(volume), row)
                                    || (claimOf(row).isPresent() && unwanted.test(row)))
                    .ifPresent(this::delete);
        } catch (StorageException e) {
            // The status must not be a final one, because the volume may still exist.
            throw new StorageException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        }
    }

    private void delete(VolumeRow volume) {
        if (RewriteRow.describe(volume).isPresent()) {
            // This is refused if another controller still restores it, or has finished meanwhile.
            new VolumeRewrite(cluster, volume, LOG::warn).undo(UndoOptions.DEFAULT);
        } else {
            VolumeDeletion.discard(
                    cluster,
                    new Command.DeleteVolume(
                                    volume.name(), /* force= */ false, /* snapshots= */ true)
                            .expecting(volume.id()));
        }
    }

    /** Returns the claims of the restores that any controller has begun, by volume. */
    Map<String, ClaimName> unfinished() {
        Map<String, ClaimName> claims = new HashMap<>();
        failures.forEach((volume, failure) -> claims.put(volume, failure.request().claim()));
        worker.tasks().forEach(task -> claims.put(task.request.volume(), task.request.claim()));
        Query all = new Query.ListRewrites(Optional.empty(), Optional.empty());
        for (RewriteRow rewrite : cluster.ask(all, Answer.Rewrites.class).rows()) {
            cluster.findView(new Query.ReadVolume(rewrite.volume()))
                    .map(VolumeView::volume)
                    .ifPresent(
                            row -> claimOf(row).ifPresent(claim -> claims.put(row.name(), claim)));
        }
        return claims;
    }

    /** Returns the claim for which a volume is being restored, by whichever controller. */
    private static Optional<ClaimName> claimOf(VolumeRow volume) {
        String[] parts = volume.labels().getOrDefault(CLAIM_LABEL, "").split("/", -1);
        return parts.length == 2
                ? Optional.of(new ClaimName(parts[0], parts[1]))
                : Optional.empty();
    }

    /**
     * All attempts have one id, so each takes over the hold on the backup that the last has left.
     */
    static UUID id(String volume) {
        return UUID.nameUUIDFromBytes(("csi-restore/" + volume).getBytes(StandardCharsets.UTF_8));
    }

    /** Waits for the end of an attempt, forgets it, and returns its failure. */
    private Optional<Throwable> await(Restore started) {
        if (!started.awaitEnd(callTime)) {
            throw started.inProgress();
        }
        worker.release(started);
        return started.failure();
    }

    private static RuntimeException described(Request request, Throwable failure) {
        String message = "cannot restore '%s': ".formatted(request.source());
        return switch (failure) {
            case StorageException e -> new StorageException(e.code(), message + e.getMessage(), e);
            case CallFailure e -> new CallFailure(e.status(), message + e.getMessage());
            default -> {
                LOG.error("the restore to volume '{}' failed", request.volume(), failure);
                yield new CallFailure(Status.INTERNAL, message + failure);
            }
        };
    }

    @Override
    public void close() {
        worker.tasks().forEach(Restore::cancelAfterStep);
    }

    /** The work of one attempt at a restore. It returns the volume's name. */
    private final class Restore extends Task<Request, String> implements Progress {
        private final Request request;
        private final boolean copied;
        private volatile String state = "searching the store";

        Restore(Request request, boolean copied) {
            super("restore", request.volume(), request, request);
            this.request = request;
            this.copied = copied;
        }

        @Override
        protected String run() {
            if (copied) {
                return withPermit(lookups, this::releaseHold);
            }
            Backup backup = withPermit(lookups, this::lookUp);
            return withPermit(request.instant() ? lookups : copies, () -> copy(backup));
        }

        /** A controller may have died between the end of the copy and the release of its hold. */
        private String releaseHold() {
            UUID id = id(request.volume());
            try {
                inStore(backups -> backups.release(id));
            } catch (StorageException e) { // the volume is complete, and does not need the store
                LOG.warn(
                        "the backup of '{}' may still be held ({}): run 'ashlar backup release {}'",
                        request.source(),
                        e.getMessage(),
                        id);
            }
            return request.volume();
        }

        /**
         * Repeats the last failure, because the provisioner drops most events of a long restore.
         */
        CallFailure inProgress() {
            String earlier =
                    Optional.ofNullable(failures.get(request.volume()))
                            .filter(failure -> failure.request().equals(request))
                            .map(failure -> ". The last attempt failed: " + failure.message())
                            .orElse("");
            return new CallFailure(
                    Status.ABORTED,
                    "the restore of '%s' is in progress: %s%s"
                            .formatted(
                                    request.source(), isCancelled() ? "stopping" : state, earlier));
        }

        private Backup lookUp() {
            checkNotCancelled();
            RestoreSource source = request.source();
            Backup backup =
                    inStore(backups ->
                            ClaimBackups.find(
                                    backups,
                                    source.claim(),
                                    source.backup(),
                                    cluster.clusterId(),
                                    LOG::warn));
            if (backup.size() > request.sizeBytes()) {
                throw new CallFailure(
                        Status.OUT_OF_RANGE,
                        "backup '%s' needs %s, but the claim requests %s: create the claim again with that size or more"
                                .formatted(
                                        backup.name(),
                                        new ByteSize(backup.size()),
                                        new ByteSize(request.sizeBytes())));
            }
            state = "waiting for other restores";
            return backup;
        }

        private <R> R inStore(Function<Backups, R> work) {
            return request.store().use(cluster, LOG::warn, work);
        }

        private String copy(Backup backup) {
            show(0, backup.size());
            String volume = request.volume();
            LOG.info("restoring {}@{} to volume '{}'", backup.volume(), backup.name(), volume);
            RestoreOptions options =
                    new RestoreOptions(
                            RestoreOptions.Caller.CSI,
                            request.settings(),
                            request.encrypted() || backup.encrypted()
                                    ? Optional.of(newKey.get())
                                    : VolumeCreation.clusterKey(cluster, false),
                            Optional.empty(),
                            Map.of(
                                    CLAIM_LABEL,
                                    request.claim().toString(),
                                    SOURCE_LABEL,
                                    request.source().toString()));
            inStore(backups -> copy(backups, backup, options));
            LOG.info("restored volume '{}'", volume);
            return volume;
        }

        private String copy(Backups backups, Backup backup, RestoreOptions options) {
            String volume = request.volume();
            BackupRestore restore =
                    new BackupRestore(
                            cluster,
                            request.store(),
                            backups,
                            backup,
                            /* skipUnreadable= */ false,
                            () -> this,
                            LOG::warn,
                            LOG::error);
            if (request.instant()) {
                restore.instantly(volume, Optional.of(id(volume)), request.sizeBytes(), options);
            } else {
                restore.forClaim(volume, id(volume), request.sizeBytes(), options);
            }
            return volume;
        }

        @Override
        public void show(double fraction, long bytes) {
            checkNotCancelled();
            state = (int) (100 * fraction) + "% of " + new ByteSize(bytes);
        }

        @Override
        public void end() {}
    }
}
