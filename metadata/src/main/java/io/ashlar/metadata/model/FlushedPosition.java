package io.ashlar.metadata.model;

/**
 * The point in an extent's sequence of writes up to which every in-sync mirror is known to have
 * flushed. It is used to detect rollbacks: an in-sync mirror that lacks a write up to this point
 * must have been restored to an older state (protocol.md, "Rolled-back servers").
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
