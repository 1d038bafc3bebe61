package io.ashlar.metadata.model;

/**
 * A position up to which an extent is known to be flushed. Every in-sync mirror has reached it on
 * stable storage, so a mirror that ends before it was rolled back (protocol.md, "Rolled-back
 * servers").
 *
 * @param epoch the flushed changes were written in this epoch or a later one; 0 if unknown
 * @param seq every change up to this sequence number is flushed; 0 if no flush is recorded
 */
public record FlushedPosition(long epoch, long seq) {
    /** No flush is recorded. */
    public static final FlushedPosition NONE = new FlushedPosition(0, 0);

    /** Returns the maximum of each field, because reports may arrive in any order. */
    public FlushedPosition max(FlushedPosition other) {
        return new FlushedPosition(Math.max(epoch, other.epoch), Math.max(seq, other.seq));
    }
}
