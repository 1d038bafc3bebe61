package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import java.util.Optional;
import java.util.UUID;

/**
 * A revert, restore or import that has started and not ended. While it exists, the volume is
 * published to {@link #NODE} alone, and has the label {@link #LABEL}. Each attempt gets a new
 * publication, which fences the earlier ones.
 *
 * @param id an idempotency key, which also identifies the hold on a backup in its store
 * @param previous the name of the snapshot that keeps the previous content, if the rewrite has one
 * @param replaced whether an earlier attempt wrote from another source, so that any block may have
 *     changed
 * @param imported whether the row comes from an export of the tables. The rewrite may have ended
 *     since that export
 * @param attempt the id of the current attempt
 * @param owner the process that makes this attempt, for display
 * @param updatedAtMillis the leader's clock at the attempt's last heartbeat, in ms since 1970
 */
public record RewriteRow(
        VolumeId volume,
        UUID id,
        RewriteSource source,
        String previous,
        boolean replaced,
        boolean imported,
        UUID attempt,
        String owner,
        RewriteProgress progress,
        long updatedAtMillis) {

    /** The node to which a volume is published during a rewrite. */
    public static final String NODE = "ashlar.io/rewrite";

    /** The label that describes a volume's rewrite. */
    public static final String LABEL = SystemLabel.REWRITING.key();

    /** The ways in which a rewrite ends. */
    public enum End {
        FINISHED,
        /** The volume has its previous content. */
        UNDONE,
        /** The operator has accepted whatever the volume contains. */
        ABANDONED
    }

    /** Creates the row for an attempt that is to start. */
    public static RewriteRow of(
            VolumeId volume,
            UUID id,
            RewriteSource source,
            String previous,
            RewriteProgress.Undo undo,
            UUID attempt,
            String owner) {
        return new RewriteRow(
                volume,
                id,
                source,
                previous,
                false,
                false,
                attempt,
                owner,
                RewriteProgress.preparing(undo),
                0);
    }

    /** Returns the description of a volume's rewrite, if it has one. */
    public static Optional<String> describe(VolumeRow volume) {
        return volume.publications().of(NODE).map(_ -> volume.labels().get(LABEL));
    }

    /** Returns the message for a request that a volume's rewrite prevents, if it has one. */
    public static Optional<String> refusal(VolumeRow volume) {
        return describe(volume)
                .map(what ->
                        "volume '%s' is being rewritten (%s): wait until that ends, or see 'ashlar rewrite list'"
                                .formatted(volume.name(), what));
    }

    /**
     * Whether the current attempt has neither reported a failure nor stopped sending heartbeats.
     */
    public boolean running(long nowMillis) {
        return progress.failure().isEmpty() && Liveness.isRecent(updatedAtMillis, nowMillis);
    }

    /**
     * Returns the row after a further attempt has started. Once writing has begun, the way back
     * stays the same. Until then each attempt has its own, so that a delayed one cannot touch the
     * snapshot of its successor.
     */
    public RewriteRow takenOverBy(RewriteRow next) {
        boolean keep = progress.mixed() || progress.undo() == RewriteProgress.Undo.DELETION;
        // Snapshot ids repeat after a rollback, so another store may have other content under the
        // same name and id.
        RewriteProgress kept =
                source.store().equals(next.source.store())
                        ? progress
                        : progress.withoutCheckpoint();
        return new RewriteRow(
                volume,
                next.id,
                next.source,
                progress.mixed() ? previous : next.previous,
                (progress.mixed() && replaced) || isReplacedBy(next),
                false,
                next.attempt,
                next.owner,
                keep ? kept.resumed() : next.progress,
                next.updatedAtMillis);
    }

    /**
     * Whether a further attempt may start. One with another source must know that this one has
     * written.
     */
    public boolean admits(RewriteRow next) {
        return !isReplacedBy(next) || next.replaced;
    }

    private boolean isReplacedBy(RewriteRow next) {
        return progress.mixed() && !source.sameContent(next.source);
    }

    /** Returns the row for an attempt that is to replace what another source has written. */
    public RewriteRow replacing() {
        return copy().with(RewriteRow::replaced, true).build();
    }

    /**
     * Returns how many extents a further attempt need not write.
     *
     * @param losses the lossy activations of the volume's extents until now
     */
    public int completeExtents(long losses) {
        return progress.checkpoint()
                .filter(saved ->
                        !replaced
                                && progress.phase() == RewriteProgress.Phase.WRITING
                                && saved.losses() == losses)
                .map(RewriteProgress.Checkpoint::extents)
                .orElse(0);
    }

    /** Returns the row after a heartbeat. */
    public RewriteRow updated(RewriteProgress next, long atMillis) {
        return copy().with(RewriteRow::progress, next)
                .with(RewriteRow::updatedAtMillis, atMillis)
                .build();
    }

    /** Returns the row for tables that are imported from an export. */
    public RewriteRow asImported() {
        return copy().with(RewriteRow::imported, true)
                .with(RewriteRow::progress, progress.withoutCheckpoint())
                .with(RewriteRow::updatedAtMillis, 0)
                .build();
    }

    private Copy<RewriteRow> copy() {
        return Copy.of(RewriteRow.class, this);
    }
}
