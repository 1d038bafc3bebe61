package io.ashlar.metadata.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of a rewrite, as its current attempt reports it.
 *
 * @param version increases with each report of an attempt, so that a delayed report is ignored
 * @param undo how the previous content is brought back
 * @param reserved for each extent, the bytes that finishing or undoing the rewrite may store
 * @param written for each extent, how many of these bytes are stored already
 * @param failure why the attempt has stopped; empty if it has not reported that
 * @param checkpoint where a further attempt may continue
 */
public record RewriteProgress(
        long version,
        Phase phase,
        Undo undo,
        List<Long> reserved,
        List<Long> written,
        String failure,
        Optional<Checkpoint> checkpoint) {

    /**
     * The part of the volume that has its new content, and is flushed.
     *
     * @param extents how many extents, from the first one on
     * @param losses the volume's lossy activations before these extents were written. A further one
     *     may have undone the writes
     */
    public record Checkpoint(int extents, long losses) {}

    /** The phases of a rewrite. It never returns to the first. */
    public enum Phase {
        /** No block has been written. */
        PREPARING,
        WRITING,
        UNDOING
    }

    /** The ways back to the previous content. */
    public enum Undo {
        /** A snapshot keeps it. */
        SNAPSHOT,
        /** The volume had no data. */
        ZEROS,
        /** The volume was created for the rewrite. */
        DELETION,
        /** The user chose not to keep it. */
        NONE
    }

    /** Copies the lists. */
    public RewriteProgress {
        reserved = List.copyOf(reserved);
        written = List.copyOf(written);
        if (reserved.size() != written.size()
                || Stream.concat(reserved.stream(), written.stream())
                        .anyMatch(bytes -> bytes < 0)) {
            throw new IllegalArgumentException("invalid sizes of a rewrite's reservation");
        }
    }

    /** Returns a state from which the copy starts again. */
    public RewriteProgress withoutCheckpoint() {
        return new RewriteProgress(
                version, phase, undo, reserved, written, failure, Optional.empty());
    }

    /** Returns the state of a new rewrite. */
    public static RewriteProgress preparing(Undo undo) {
        return new RewriteProgress(
                0, Phase.PREPARING, undo, List.of(), List.of(), "", Optional.empty());
    }

    /** Whether the volume may have a mixture of its previous and its new content. */
    public boolean mixed() {
        return phase != Phase.PREPARING;
    }

    /** Returns the reservation in an extent, by its index. */
    public Reservation reservation(int extent) {
        return extent < reserved.size()
                ? new Reservation(
                        reserved.get(extent),
                        Math.max(0, reserved.get(extent) - written.get(extent)))
                : new Reservation(0, 0);
    }

    /** Returns the state at the start of a further attempt. */
    RewriteProgress resumed() {
        return new RewriteProgress(0, phase, undo, reserved, written, "", checkpoint);
    }
}
