package io.ashlar.metadata.model;

/**
 * How far an extent is known to be flushed. Every in-sync mirror has reached this position on
 * stable storage, so one that ends before it was rolled back (protocol.md, "Rolled-back servers").
 *
 * @param epoch the flushed changes were written in this epoch or a later one; 0 if unknown
 * @param seq every change up to this one is flushed; 0 if no flush is recorded
 */
public record FlushedPosition(long epoch, long seq) {
    /** No flush is recorded. */
    public static final FlushedPosition NONE = new FlushedPosition(0, 0);

    /** What both positions together say. Reports may arrive in any order. */
    public FlushedPosition max(FlushedPosition other) {
        return new FlushedPosition(Math.max(epoch, other.epoch), Math.max(seq, other.seq));
    }
}
