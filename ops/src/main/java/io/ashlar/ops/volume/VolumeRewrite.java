package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.RewriteProgress.Phase;
import io.ashlar.metadata.model.RewriteProgress.Undo;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteRow.End;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.CoordinatorRefresh;
import io.ashlar.ops.cluster.Heartbeats;
import io.ashlar.ops.cluster.PartialFailure;
import io.ashlar.ops.snapshot.SnapshotCreation;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.tool.IfEnded;
import io.ashlar.ops.volume.RewriteContent.Start;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Replaces a volume's content. Every revert, restore and import runs these steps:
 *
 * <ol>
 *   <li>record the rewrite, which keeps every other use away from the volume;
 *   <li>attach the volume, which fences its former clients and earlier attempts;
 *   <li>keep the previous content in a snapshot, and reserve space;
 *   <li>write, flush, and end the rewrite.
 * </ol>
 *
 * <p>A failure before step 4 leaves nothing behind. After a later one, the rewrite stays recorded
 * until it is finished or undone.
 */
public final class VolumeRewrite {

    /**
     * A finished rewrite.
     *
     * @param previous the snapshot that keeps the previous content, if there is one
     */
    public record Result(long bytes, Optional<SnapshotName> previous) {}

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterAccess cluster;
    private final VolumeExports exports;
    private final String name;
    private final VolumeId id;
    private final Consumer<String> warnings;
    private final Supplier<UUID> attemptIds;

    /** The id of the attempt that this object has started, and whether the tables recorded it. */
    private volatile Optional<UUID> lastAttempt = Optional.empty();

    private volatile boolean recorded;
    private boolean filling;
    private Runnable completion = () -> {};
    private Runnable undoAccepted = () -> {};

    /** Each step fails if another volume has taken the name of this one. */
    public VolumeRewrite(ClusterAccess cluster, VolumeRow volume, Consumer<String> warnings) {
        this(cluster, volume, warnings, UUID::randomUUID);
    }

    /**
     * Takes the ids of its attempts from {@code attemptIds}, so that the caller can ask later
     * whether one has {@linkplain #hasEnded ended}.
     */
    public VolumeRewrite(
            ClusterAccess cluster,
            VolumeRow volume,
            Consumer<String> warnings,
            Supplier<UUID> attemptIds) {
        this.attemptIds = attemptIds;
        this.cluster = cluster;
        this.exports = new VolumeExports(cluster);
        this.name = volume.name();
        this.id = volume.id();
        this.warnings = warnings;
    }

    public String volumeName() {
        return name;
    }

    /**
     * Adds a step after the copy. The rewrite ends only after it, so an interruption cannot skip
     * it.
     */
    public void completeWith(Runnable step) {
        completion = step;
    }

    /** Sets what runs when an undo has passed its checks, and begins to restore the content. */
    public void onUndoAccepted(Runnable listener) {
        undoAccepted = listener;
    }

    /** Returns the volume's rewrite that has not ended, if it has one. */
    public Optional<RewriteRow> unfinished() {
        return unfinished(view());
    }

    private Optional<RewriteRow> unfinished(VolumeView view) {
        return RewriteRow.describe(view.volume())
                .flatMap(_ -> list(Optional.empty()).rows().stream().findFirst());
    }

    private Answer.Rewrites list(Optional<UUID> request) {
        return cluster.ask(new Query.ListRewrites(Optional.of(id), request), Answer.Rewrites.class);
    }

    /**
     * Whether the request with this id has finished its rewrite, or the attempt with this id has
     * ended one.
     */
    public boolean hasEnded(UUID requestOrAttempt) {
        return list(Optional.of(requestOrAttempt)).finished();
    }

    /**
     * Rewrites an existing volume. If an earlier rewrite was interrupted, this finishes or replaces
     * it.
     */
    public Result run(RewriteContent content, RewriteRequest request, OverwritePolicy options) {
        VolumeView view = view();
        Optional<RewriteRow> earlier = unfinished(view);
        if (replaces(earlier, content.source())) {
            if (earlier.get().progress().undo() == Undo.SNAPSHOT) {
                // The reservation covers only the earlier rewrite, so go back before another
                // begins.
                warnings.accept(
                        "undoing the interrupted %s first"
                                .formatted(earlier.get().source().description()));
                undo(view, earlier.get(), UndoOptions.DEFAULT);
                return run(content, request, options);
            }
            requireReplaceable(view.volume(), earlier.get(), content.source());
        }
        OverwriteGuard guard = new OverwriteGuard(cluster, view.volume(), warnings);
        if (earlier.isEmpty()) {
            view = guard.prepare(content, options.force());
        } else if (!earlier.get().progress().mixed()) {
            guard.check(content);
        }
        Undo undo = options.keepsSnapshot() ? Undo.SNAPSHOT : Undo.NONE;
        return attempt(view, earlier, content, request, undo, false);
    }

    private static boolean replaces(Optional<RewriteRow> earlier, RewriteSource source) {
        return earlier.filter(row -> row.progress().mixed() && !row.source().sameContent(source))
                .isPresent();
    }

    /** An import keeps the bytes beyond its image, which the earlier rewrite may have changed. */
    private void requireReplaceable(VolumeRow volume, RewriteRow earlier, RewriteSource source) {
        if (earlier.progress().undo() == Undo.NONE
                && end(source, volume) < end(earlier.source(), volume)) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "volume '%s' has an interrupted %s, and the image does not cover all that it has written: run 'ashlar rewrite finish %s' or 'ashlar rewrite abandon %s' first"
                            .formatted(name, earlier.source().description(), name, name));
        }
    }

    /** Fills a volume that the caller has just created, and deletes if this fails. */
    public Result fill(RewriteContent content, RewriteRequest request) {
        filling = true;
        return attempt(view(), Optional.empty(), content, request, Undo.DELETION, false);
    }

    /**
     * Whether the volume is no longer that of a failed {@link #fill}, because another command has
     * continued or finished it.
     */
    public boolean wasTakenOver() {
        List<RewriteRow> rows = list(Optional.empty()).rows();
        return rows.isEmpty()
                ? recorded
                : !Optional.of(rows.getFirst().attempt()).equals(lastAttempt);
    }

    /**
     * Finishes the volume's rewrite.
     *
     * @param earlier the rewrite for which the caller has opened the content
     * @param force whether to take over from an attempt that still runs
     */
    public Result finish(RewriteRow earlier, RewriteContent content, boolean force) {
        VolumeView view = view();
        if (unfinished(view).filter(row -> row.attempt().equals(earlier.attempt())).isEmpty()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "another command has continued the rewrite of volume '%s' meanwhile"
                            .formatted(name));
        }
        if (!earlier.source().sameContent(content.source())) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "'%s' has changed since the %s began: repeat that command to use its present content, or run 'ashlar rewrite undo %s'"
                            .formatted(
                                    earlier.source().name(), earlier.source().kind().word(), name));
        }
        return attempt(
                view,
                Optional.of(earlier),
                content,
                RewriteRequest.withId(earlier.id()),
                earlier.progress().undo(),
                force);
    }

    private Result attempt(
            VolumeView view,
            Optional<RewriteRow> earlier,
            RewriteContent content,
            RewriteRequest request,
            Undo undo,
            boolean force) {
        RewriteSource source = content.source();
        RewriteRow wanted =
                RewriteRow.of(
                        id,
                        request.id(),
                        source,
                        request.newSnapshotName(source.kind(), view, earlier),
                        undo,
                        attemptIds.get(),
                        Heartbeats.owner());
        if (replaces(earlier, source)) {
            wanted = wanted.replacing();
        }
        lastAttempt = Optional.of(wanted.attempt());
        Result result;
        try (RewriteAttempt attempt = RewriteAttempt.start(cluster, view.volume(), wanted, force)) {
            recorded = true;
            earlier.filter(row -> !row.id().equals(request.id()))
                    .ifPresent(
                            row -> RestoreHolds.release(cluster, row.id(), row.source(), warnings));
            earlier.filter(row -> !row.previous().equals(attempt.row().previous()))
                    .ifPresent(this::deletePreviousOrWarn);
            result = write(attempt, content, undo);
        }
        endPartialRestore(view.volume(), request.id());
        awaitAttachable();
        return result;
    }

    private Result write(RewriteAttempt attempt, RewriteContent content, Undo wanted) {
        RewriteRow row = attempt.row();
        boolean mixed = row.progress().mixed();

        try (IfEnded _ = stopOnShutdown(attempt);
                RewriteTarget target = new RewriteTarget(exports, attempt)) {
            Undo undo =
                    mixed || row.progress().undo() == Undo.DELETION
                            ? row.progress().undo()
                            : keepPrevious(target, row, wanted);
            Optional<SnapshotName> kept =
                    Optional.of(previous(row)).filter(_ -> undo == Undo.SNAPSHOT);
            Optional<SnapshotSource> previous =
                    kept.map(snapshot -> exports.source(snapshot.toString()));
            cluster.checkNotCancelled();
            target.useCheckpoints(() -> Answers.retryWhileUnavailable(this::view));
            if (mixed && !row.replaced()) {
                attempt.resume(Phase.WRITING);
            } else {
                new RewriteSpace(cluster, attempt, target, undo, end(row, target.volume()))
                        .reserve(content, previous);
            }
            Start start =
                    !mixed
                            ? Start.UNCHANGED
                            : row.replaced()
                                            && end(row, target.volume())
                                                    == target.volume().sizeBytes()
                                    ? Start.REPLACED
                                    : Start.RESUMED;
            mixed = true;
            long bytes = content.write(target, previous, start);
            target.flush();
            MissingDataLabel missing = new MissingDataLabel(cluster, id);
            if (row.source().kind() == RewriteSource.Kind.REVERT) {
                missing.inherit(row.source().name());
            } else if (end(row.source(), target.volume())
                    == target.volume().sizeBytes()) { // an image may end before the zeros
                missing.replace(content.skipped());
            }
            completion.run();
            attempt.end(End.FINISHED);
            return new Result(bytes, kept);
        } catch (RuntimeException | OutOfMemoryError e) {
            throw mixed ? interrupted(attempt, e) : unchanged(attempt, e);
        }
    }

    private static IfEnded stopOnShutdown(RewriteAttempt attempt) {
        return new IfEnded(() -> attempt.stop("the command was stopped"));
    }

    /**
     * Takes the snapshot of the previous content if that is wanted and needed, and returns the way
     * back.
     */
    private Undo keepPrevious(RewriteTarget target, RewriteRow row, Undo wanted) {

        if (row.source().kind() != RewriteSource.Kind.REVERT
                && !SnapshotSource.hasData(target.export())) {
            return Undo.ZEROS;
        }
        if (wanted == Undo.NONE) {
            return Undo.NONE;
        }
        new SnapshotCreation(cluster, SNAPSHOT_TIMEOUT).run(List.of(previous(row)));
        return Undo.SNAPSHOT;
    }

    /** Returns the offset below which the rewrite may have written. */
    private static long end(RewriteRow row, VolumeRow volume) {
        // Without a way back, a rewrite is replaced only by one that covers it.
        return row.replaced() && row.progress().undo() != Undo.NONE
                ? volume.sizeBytes()
                : end(row.source(), volume);
    }

    private static long end(RewriteSource source, VolumeRow volume) {
        return source.bytes() == 0
                ? volume.sizeBytes()
                : Math.min(source.bytes(), volume.sizeBytes());
    }

    /**
     * Gives the volume its previous content. A volume that was created for the rewrite is deleted.
     */
    public UndoReport undo(UndoOptions options) {
        VolumeView view = view();
        return undo(view, unfinished(view).orElseThrow(() -> noRewrite(name)), options);
    }

    /** Undoes the volume's rewrite if this snapshot keeps its previous content. */
    Optional<UndoReport> undoTo(SnapshotName snapshot) {
        VolumeView view = view();
        return unfinished(view)
                .filter(row ->
                        row.progress().mixed()
                                && row.progress().undo() == Undo.SNAPSHOT
                                && previous(row).equals(snapshot))
                .map(row -> undo(view, row, new UndoOptions(false, true, false)));
    }

    private UndoReport undo(VolumeView view, RewriteRow earlier, UndoOptions options) {
        requireWayBack(earlier);
        SkippedRanges skipped = new SkippedRanges(options.skipUnreadable());
        long bytes;
        try (RewriteAttempt attempt = takeOver(view, earlier, options.force())) {
            RewriteRow row = attempt.row();
            if (row.progress().undo() == Undo.DELETION) {
                cluster.submit(
                        new Command.DeleteVolume(name, true).expecting(id), Answer.Done.class);
                RestoreHolds.release(cluster, row.id(), row.source(), warnings);
                return new UndoReport(name, true, 0, List.of());
            }
            undoAccepted.run();
            try {
                bytes = row.progress().mixed() ? writeBack(attempt, skipped) : 0;
                new MissingDataLabel(cluster, id).add(skipped.ranges());
                attempt.end(End.UNDONE);
            } catch (RuntimeException | OutOfMemoryError e) {
                throw interrupted(attempt, e);
            }
            RestoreHolds.release(cluster, row.id(), row.source(), warnings);
            if (!options.keepsSnapshot() && skipped.ranges().isEmpty()) {
                deletePreviousOrWarn(row);
            }
        }
        awaitAttachable();
        return new UndoReport(name, false, bytes, skipped.ranges());
    }

    private void requireWayBack(RewriteRow row) {
        if (row.progress().mixed() && row.progress().undo() == Undo.NONE) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "the previous content of volume '%s' was not kept, because of --no-snapshot: run 'ashlar rewrite finish %s', or restore another backup"
                            .formatted(name, name));
        }
    }

    private long writeBack(RewriteAttempt attempt, SkippedRanges skipped) {
        RewriteRow row = attempt.row();
        requireWayBack(row); // the earlier attempt may have begun to write since it was read
        try (IfEnded _ = stopOnShutdown(attempt);
                RewriteTarget target = new RewriteTarget(exports, attempt)) {
            attempt.setCheckpoint(Optional.empty());
            attempt.resume(Phase.UNDOING);
            long end = end(row, target.volume());
            if (row.progress().undo() == Undo.ZEROS) {
                SnapshotCopy.zeroAllocated(target.export(), end, target);
                target.flush();
                return 0;
            }
            SnapshotSource previous = exports.source(previous(row).toString());
            new MissingDataLabel(cluster, id).inherit(previous.snapshot().name());
            if (row.source().kind() == RewriteSource.Kind.REVERT && !row.replaced()) {
                SnapshotCopy.Ranges changes =
                        SnapshotCopy.changes(
                                exports.source(name + "@" + row.source().name()), previous);
                return SnapshotCopy.copy(
                        previous, target.discard(changes, previous), target, skipped);
            }
            target.discard(end);
            return SnapshotCopy.copy(
                    previous, SnapshotCopy.allocated(previous, end), target, skipped);
        }
    }

    /**
     * Ends the volume's rewrite, and leaves its content and snapshots as they are.
     *
     * @param force whether to take over from an attempt that still runs
     */
    public void abandon(boolean force) {
        VolumeView view = view();
        RewriteRow row = unfinished(view).orElseThrow(() -> noRewrite(name));
        try (RewriteAttempt attempt = takeOver(view, row, force)) {
            if (row.source().kind() == RewriteSource.Kind.REVERT) {
                new MissingDataLabel(cluster, id).inherit(row.source().name());
            }
            attempt.end(End.ABANDONED);
        }
        endPartialRestore(view.volume(), UUID.randomUUID()); // no request has restored it
        RestoreHolds.release(cluster, row.id(), row.source(), warnings);
        awaitAttachable();
    }

    private RewriteAttempt takeOver(VolumeView view, RewriteRow row, boolean force) {
        RewriteRow wanted =
                RewriteRow.of(
                        id,
                        row.id(),
                        row.source(),
                        row.previous(),
                        row.progress().undo(),
                        attemptIds.get(),
                        Heartbeats.owner());
        return RewriteAttempt.start(cluster, view.volume(), wanted, force);
    }

    /** Returns the error for a volume without a rewrite. */
    public static StorageException noRewrite(String volume) {
        return new StorageException(
                ErrorCode.NOT_FOUND,
                "volume '%s' has no unfinished revert, restore or import".formatted(volume));
    }

    /** Ends an attempt that has not written, and returns its error. */
    private StorageException unchanged(RewriteAttempt attempt, Throwable cause) {
        RewriteRow row = attempt.row();
        if (row.progress().undo() == Undo.DELETION) {
            return interrupted(attempt, cause);
        }
        try {
            attempt.end(End.UNDONE);
        } catch (StorageException e) {
            cause.addSuppressed(e);
            return interrupted(attempt, cause);
        }
        deletePreviousOrWarn(row);
        awaitAttachable();
        return PartialFailure.failure(
                cause,
                "volume '%s' is unchanged%s"
                        .formatted(
                                name,
                                isFull(cause)
                                        ? ": " + RewriteSpace.remedy(cluster, row, attempt.volume())
                                        : ""));
    }

    private static boolean isFull(Throwable cause) {
        return cause instanceof StorageException known && known.code() == ErrorCode.NO_SPACE;
    }

    /** Stops an attempt whose rewrite stays recorded, and returns its error. */
    private StorageException interrupted(RewriteAttempt attempt, Throwable cause) {
        RewriteRow row = attempt.row();
        Optional<StorageException> fenced = attempt.stop(PartialFailure.reason(cause));
        if (fenced.isPresent()) {
            return fenced.get();
        }
        if (filling) {
            // The caller deletes the volume.
            return isFull(cause)
                    ? PartialFailure.failure(
                            cause, RewriteSpace.remedy(cluster, row, attempt.volume()))
                    : PartialFailure.of(cause);
        }
        return PartialFailure.failure(
                cause,
                "the %1$s of volume '%2$s' is only partly done: run 'ashlar rewrite finish %2$s' to try again, or 'ashlar rewrite undo %2$s' to go back"
                        .formatted(row.source().kind().word(), name));
    }

    private SnapshotName previous(RewriteRow row) {
        return new SnapshotName(name, row.previous());
    }

    /** Removes the label with which an API job has marked its new volume as partly restored. */
    private void endPartialRestore(VolumeRow volume, UUID request) {
        if (volume.labels().containsKey(Labels.RESTORING)) {
            markRestored(cluster, name, request);
        }
    }

    private void deletePreviousOrWarn(RewriteRow row) {
        try {
            if (view().namedSnapshots().stream()
                    .anyMatch(snapshot -> snapshot.name().equals(row.previous()))) {
                cluster.submit(new Command.DeleteSnapshot(name, row.previous()), Answer.Done.class);
            }
        } catch (StorageException e) {
            warnings.accept(
                    "snapshot '%s' is not needed any more, but was not deleted: %s"
                            .formatted(previous(row), e.getMessage()));
        }
    }

    /**
     * Waits until the coordinator has learnt that the rewrite has ended. Until then it refuses
     * clients.
     */
    private void awaitAttachable() {
        try {
            VolumeView view = cluster.volume(id);
            if (view.hasLiveHolder()) {
                CoordinatorRefresh.await(cluster, view);
            }
        } catch (StorageException e) {
            warnings.accept(
                    "volume '%s' may refuse clients for a moment: %s"
                            .formatted(name, e.getMessage()));
        }
    }

    private VolumeView view() {
        return cluster.volume(name, id);
    }

    /** Replaces the label of a new volume whose restore is complete. */
    public static void markRestored(ClusterAccess cluster, String name, UUID id) {
        if (cluster.findVolume(name)
                .filter(volume -> volume.labels().containsKey(Labels.RESTORING))
                .isPresent()) {
            cluster.submit(
                    new Command.SetLabels(
                            name,
                            Map.of(Labels.RESTORED_BY, id.toString()),
                            Set.of(Labels.RESTORING)),
                    Answer.Volume.class);
        }
    }
}
