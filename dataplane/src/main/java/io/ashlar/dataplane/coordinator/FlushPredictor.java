package io.ashlar.dataplane.coordinator;

/**
 * Predicts when a client will flush next, so that the flush can be sent to the mirrors in advance.
 * Databases tend to flush after a fixed number of changes, usually one. A wrong prediction costs
 * one unneeded sync, and stops predictions until the pattern repeats.
 */
final class FlushPredictor {

    /**
     * How many times in a row the number of changes between two flushes must repeat before flushes
     * are predicted.
     */
    private static final int MIN_REPEATS = 3;

    private long flushedSeq;
    private long changes;
    private int repeated;

    /** Records a flush request at the time when {@code seq} is the last change. */
    void asked(long seq) {
        if (seq != flushedSeq) {
            repeated = seq - flushedSeq == changes ? Math.min(MIN_REPEATS, repeated + 1) : 0;
            changes = seq - flushedSeq;
            flushedSeq = seq;
        }
    }

    /** Whether the last flush was requested at this seq. */
    boolean knows(long seq) {
        return seq == flushedSeq;
    }

    /** Whether a flush is likely to follow this change. */
    boolean expects(long seq) {
        return repeated == MIN_REPEATS && seq - flushedSeq == changes;
    }
}
