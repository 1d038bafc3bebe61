package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoredBytes;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.snapshot.SnapshotDeletion;
import io.ashlar.ops.snapshot.VolumeExports;
import java.util.Optional;
import java.util.function.Consumer;

/** Reverts a volume to one of its snapshots, and keeps a snapshot of its old content. */
public record SnapshotRevert(ClusterAccess cluster, Progress progress, Consumer<String> warnings) {

    /** Reverts the volume. With {@code force}, it disconnects attached clients. */
    public RevertReport run(SnapshotName name, RewriteRequest request, boolean force) {
        SnapshotSource wanted = new VolumeExports(cluster).source(name.toString());
        VolumeRewrite rewrite =
                new VolumeRewrite(
                        cluster,
                        cluster.volume(name.volume(), wanted.snapshot().volume()).volume(),
                        warnings);
        if (rewrite.hasEnded(request.id())) {
            return earlierResult(wanted, request);
        }
        Optional<UndoReport> undone = rewrite.undoTo(name);
        if (undone.isPresent()) {
            return new RevertReport(name.toString(), undone.get().bytes(), name.toString());
        }
        return report(
                wanted,
                rewrite.run(
                        new Content(wanted, progress), request, new OverwritePolicy(force, true)));
    }

    /**
     * Deletes the snapshot of the previous content after a revert, which needed it as the way back.
     * A failure is only a warning, because the volume is reverted.
     */
    public static RevertReport deletePrevious(
            ClusterAccess cluster, RevertReport done, Consumer<String> warnings) {
        // A revert that only undid an interrupted rewrite has taken no snapshot.
        Optional<SnapshotName> previous =
                SnapshotName.of(done.before()).filter(_ -> !done.before().equals(done.snapshot()));
        RevertReport without = new RevertReport(done.snapshot(), done.bytes(), "");
        try {
            return Answers.retryWhileUnavailable(() -> {
                cluster.checkNotCancelled();
                previous.ifPresent(new SnapshotDeletion(cluster)::run);
                return without;
            });
        } catch (StorageException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return without;
            }
            warnings.accept(
                    "snapshot '%s' was not deleted: %s".formatted(done.before(), e.getMessage()));
            return done;
        }
    }

    /** Finishes an interrupted revert of this volume. */
    public RevertReport finish(VolumeRewrite rewrite, RewriteRow row, boolean force) {
        SnapshotSource wanted =
                new VolumeExports(cluster).source(rewrite.volumeName() + "@" + row.source().name());
        return report(wanted, rewrite.finish(row, new Content(wanted, progress), force));
    }

    private RevertReport earlierResult(SnapshotSource wanted, RewriteRequest request) {
        Optional<SnapshotName> kept =
                request.keptSnapshot(RewriteSource.Kind.REVERT, wanted.volume());
        long[] bytes = {0};
        kept.ifPresent(previous ->
                SnapshotCopy.changes(wanted, new VolumeExports(cluster).source(previous.toString()))
                        .each(run -> bytes[0] += run.length()));
        return report(wanted, new VolumeRewrite.Result(bytes[0], kept));
    }

    private static RevertReport report(SnapshotSource wanted, VolumeRewrite.Result result) {
        return new RevertReport(
                wanted.name(),
                result.bytes(),
                result.previous().map(SnapshotName::toString).orElse(""));
    }

    /**
     * A snapshot of the volume itself, of which only the blocks that have changed since are
     * written.
     */
    private record Content(SnapshotSource wanted, Progress progress) implements RewriteContent {

        @Override
        public RewriteSource source() {
            return RewriteSource.ofSnapshot(wanted.snapshot());
        }

        /** A snapshot has the volume's own redundancy, so it is not read in advance. */
        @Override
        public void check() {}

        @Override
        public ExtentBytes space(VolumeRow volume, Optional<SnapshotSource> previous) {
            ExtentBytes all =
                    ExtentBytes.ofData(volume, SnapshotCopy.allocated(wanted, volume.sizeBytes()));
            if (previous.isEmpty()) {
                return all;
            }
            ExtentBytes changed = new ExtentBytes(volume);
            ExtentBytes toUndo = new ExtentBytes(volume);
            SnapshotCopy.changes(wanted, previous.get())
                    .each(run -> {
                        changed.add(run.offset(), run.length());
                        toUndo.add(run.offset(), run.data() ? run.length() : 0);
                    });
            return changed.combine(all, Math::min).combine(toUndo, Math::max);
        }

        @Override
        public Optional<ExtentBytes> exactSpace(
                VolumeRow volume, Optional<SnapshotSource> previous) {
            if (!StoredBytes.compresses(volume)) {
                return Optional.empty();
            }
            if (previous.isEmpty()) {
                return Optional.of(
                        StoredBytes.atMost(volume)
                                .read(
                                        wanted::open,
                                        SnapshotCopy.allocated(wanted, volume.sizeBytes())));
            }
            SnapshotCopy.Ranges changes = SnapshotCopy.changes(wanted, previous.get());
            ExtentBytes toUndo =
                    StoredBytes.atMost(volume)
                            .read(previous.get()::open, SnapshotCopy.withData(changes));
            return Optional.of(
                    StoredBytes.atMost(volume)
                            .read(wanted::open, SnapshotCopy.asIn(wanted, changes))
                            .combine(toUndo, Math::max));
        }

        @Override
        public long write(RewriteTarget target, Optional<SnapshotSource> previous, Start start) {
            if (start == Start.REPLACED || previous.isEmpty()) {
                long size = target.volume().sizeBytes();
                target.discard(size);
                return copy(SnapshotCopy.allocated(wanted, size), target);
            }
            SnapshotCopy.Ranges changes = SnapshotCopy.changes(wanted, previous.get());
            return copy(start == Start.RESUMED ? target.discard(changes, wanted) : changes, target);
        }

        private long copy(SnapshotCopy.Ranges ranges, RewriteTarget target) {
            long[] total = {0};
            ranges.each(run -> total[0] += run.length());
            try {
                return SnapshotCopy.copy(
                        wanted,
                        ranges,
                        target,
                        done -> progress.show(Math.min(1, (double) done / total[0]), total[0]));
            } finally {
                progress.end();
            }
        }
    }
}
