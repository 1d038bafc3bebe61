package io.ashlar.dataplane.coordinator;

/**
 * Foresees a client's flush. A database flushes after the same number of changes again and again,
 * mostly after each. A wrong guess costs one sync, and ends the guessing until the rhythm is back.
 */
final class FlushPredictor {

    /** So many flushes in a row must have come after as many changes as the one before. */
    private static final int MIN_REPEATS = 3;

    private long flushedSeq;
    private long changes;
    private int repeated;

    /** A flush is asked for when {@code seq} is the last change. */
    void asked(long seq) {
        if (seq != flushedSeq) {
            repeated = seq - flushedSeq == changes ? Math.min(MIN_REPEATS, repeated + 1) : 0;
            changes = seq - flushedSeq;
            flushedSeq = seq;
        }
    }

    /** Whether the last flush was asked for at this change. */
    boolean knows(long seq) {
        return seq == flushedSeq;
    }

    /** Whether a flush is likely to follow this change. */
    boolean expects(long seq) {
        return repeated == MIN_REPEATS && seq - flushedSeq == changes;
    }
}
