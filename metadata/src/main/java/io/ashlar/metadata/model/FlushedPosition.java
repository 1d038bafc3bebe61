package io.ashlar.metadata.model;

/**
 * A position (epoch and sequence number) up to which an extent is known to be flushed. Every
 * in-sync mirror has reached it on stable storage. So if the data of an in-sync mirror ends before
 * this position, that mirror was rolled back (protocol.md, "Rolled-back servers").
 *
 * @param epoch a lower bound on the epoch in which the change at {@code seq} was written; 0 if
 *     unknown
 * @param seq the sequence number up to which every change is flushed; 0 if no flush is recorded
 */
public record FlushedPosition(long epoch, long seq) {
    /** No flush is recorded. */
    public static final FlushedPosition NONE = new FlushedPosition(0, 0);

    /** Returns the maximum of each field, because reports may arrive in any order. */
    public FlushedPosition max(FlushedPosition other) {
        return new FlushedPosition(Math.max(epoch, other.epoch), Math.max(seq, other.seq));
    }
}
