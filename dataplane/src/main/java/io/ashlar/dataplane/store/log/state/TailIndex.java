package io.ashlar.dataplane.store.log.state;

import java.util.Arrays;

/**
 * Locates the log records of a mirror's recent changes, which a new coordinator may need to replay
 * on another mirror. These are the changes after the highest sequence number (seq) that the mirror
 * knows to be committed. The code calls that seq the floor. Their seqs are contiguous, so the index
 * is a ring buffer.
 *
 * <p>An entry holds the log offset in units of 8 bytes (low 44 bits) and the number of payload
 * blocks (high 20 bits). {@link Segments} counts these blocks as in use, so that their segments are
 * not freed.
 */
public final class TailIndex {

    private static final int AT_BITS = 44;

    private final Segments segments;
    private long[] ring = new long[16];
    private long first = 1;
    private int size;

    TailIndex(Segments segments) {
        this.segments = segments;
    }

    public static long entry(long at, int payloadBlocks) {
        return (long) payloadBlocks << AT_BITS | at >>> 3;
    }

    static long location(long entry) {
        return (entry & ((1L << AT_BITS) - 1)) << 3;
    }

    private static int blocks(long entry) {
        return (int) (entry >>> AT_BITS);
    }

    /** Returns the seq of the oldest retained change, or {@link #end} if there is none. */
    public long first() {
        return first;
    }

    /** Returns the seq of the newest change plus 1. */
    public long end() {
        return first + size;
    }

    public boolean contains(long seq) {
        return seq >= first && seq < end();
    }

    public long at(long seq) {
        return location(ring[slot(seq)]);
    }

    /** Adds the next change. If its seq is not contiguous, the index is cleared first. */
    public void add(long seq, long entry) {
        if (seq != end()) {
            restart(seq);
        }
        if (size == ring.length) {
            grow();
        }
        size++;
        ring[slot(seq)] = entry;
        count(entry, 1);
    }

    /** Records that the cleaner has moved a change, if it is still retained. */
    public void move(long seq, long entry) {
        if (contains(seq)) {
            count(ring[slot(seq)], -1);
            ring[slot(seq)] = entry;
            count(entry, 1);
        }
    }

    /** A record without payload counts as one block, so that it keeps its segment in use. */
    private void count(long entry, int sign) {
        segments.countTail(location(entry), sign * Math.max(1, blocks(entry)));
    }

    /** Removes the changes up to and including {@code floor}. */
    public void prune(long floor) {
        while (size > 0 && first <= floor) {
            count(ring[slot(first)], -1);
            first++;
            size--;
        }
    }

    /** Removes all changes, and sets the next expected seq. */
    public void restart(long next) {
        prune(Long.MAX_VALUE);
        first = next;
    }

    /** Returns the entries in seq order. */
    long[] entries() {
        long[] entries = new long[size];
        for (int i = 0; i < size; i++) {
            entries[i] = ring[slot(first + i)];
        }
        return entries;
    }

    private int slot(long seq) {
        return (int) (seq & (ring.length - 1));
    }

    private void grow() {
        long[] old = ring;
        ring = Arrays.copyOf(old, old.length * 2);
        for (long seq = first; seq < end(); seq++) {
            ring[slot(seq)] = old[(int) (seq & (old.length - 1))];
        }
    }
}
