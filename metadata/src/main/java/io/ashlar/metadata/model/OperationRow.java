package io.ashlar.metadata.model;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.value.Copy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A long operation that an API process runs, such as a restore.
 *
 * @param token the id of the token that started it
 * @param fingerprint a hash of its request
 * @param attempt the number of its latest attempt, from 1
 * @param progress the completed fraction, from 0 to 1
 * @param result opaque text of at most {@link #MAX_RESULT_BYTES} in UTF-8. While it runs, what it
 *     waits for
 * @param error the reason why it failed; while it runs, the mark of a cancellation
 * @param details empty if it was started before the upgrade from 0.3.0 was finalized
 */
public record OperationRow(
        UUID id,
        long token,
        long fingerprint,
        String kind,
        String volume,
        long attempt,
        State state,
        double progress,
        String result,
        Optional<ErrorCode> error,
        long createdAtMillis,
        long updatedAtMillis,
        Optional<Details> details) {

    /** A running operation that is not updated for this long counts as interrupted. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The maximum size of a result. */
    public static final int MAX_RESULT_BYTES = 16 << 10;

    /** The result of a running operation that waits for its turn. */
    public static final String QUEUED = "queued";

    /** The beginning of the result of an operation that has failed because it was cancelled. */
    public static final String CANCELLED = "the job was cancelled";

    /** The kind that reverts a volume. */
    public static final String REVERT = "revertVolume";

    /** The kind that restores a backup, and may create its volume. */
    public static final String RESTORE = "restoreBackup";

    /**
     * Who has started an operation, and on what.
     *
     * @param actor as in the audit log
     * @param subject the names of the objects by their kind, such as {@code server} or {@code
     *     store}
     * @param waitsOnly whether the cluster does the work, which a cancellation then does not stop
     */
    public record Details(String actor, Map<String, String> subject, boolean waitsOnly) {
        /** Copies and sorts the subject. */
        public Details {
            subject = Labels.sorted(subject);
        }
    }

    /** The state of the latest attempt. */
    public enum State {
        RUNNING,
        SUCCEEDED,
        FAILED
    }

    /** Whether its process has stopped reporting at this time, in ms since 1970. */
    public boolean interrupted(long nowMillis) {
        return state == State.RUNNING && nowMillis - updatedAtMillis >= TIMEOUT.toMillis();
    }

    /** Returns a copy with the values that its process reported. */
    public OperationRow updated(
            State next, double done, String text, Optional<ErrorCode> code, long atMillis) {
        return Copy.of(OperationRow.class, this)
                .with(OperationRow::state, next)
                .with(OperationRow::progress, done)
                .with(OperationRow::result, text)
                .with(OperationRow::error, code)
                .with(OperationRow::updatedAtMillis, atMillis)
                .build();
    }

    /** Whether it was asked to stop, and has not reported its end. */
    public boolean cancelling() {
        return state == State.RUNNING && error.equals(Optional.of(ErrorCode.CONFLICT));
    }

    /** Returns a copy that is asked to stop. That does not count as a report of its process. */
    public OperationRow asCancelling() {
        return updated(state, progress, result, Optional.of(ErrorCode.CONFLICT), updatedAtMillis);
    }

    /** Whether it waits for its turn. */
    public boolean queued() {
        return state == State.RUNNING && result.equals(QUEUED);
    }

    /** Whether it is stopping, or has stopped, because it was cancelled. */
    public boolean cancelled() {
        return cancelling() || result.startsWith(CANCELLED);
    }

    /** Returns the result to store for a cancelled operation that has failed with this message. */
    public static String cancelledResult(String message) {
        return message.startsWith(CANCELLED) ? message : CANCELLED + ": " + message;
    }
}
