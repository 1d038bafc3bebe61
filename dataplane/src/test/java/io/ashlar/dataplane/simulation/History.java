package io.ashlar.dataplane.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * The history of client operations and their results. It has its own logical time, in which no two
 * events share a tick.
 */
final class History {

    /** The end tick of an operation that has not ended. */
    static final long OPEN = Long.MAX_VALUE;

    /** One operation: a change with all its attempts, or one attempt of a read. */
    static final class Entry {
        private final Op.Ranged op;
        private long askedAt = OPEN;
        private long endedAt = OPEN;
        private long strayAt = OPEN;
        private boolean acknowledged;
        private long[] seen = {};

        Entry(Op.Ranged op) {
            this.op = op;
        }

        Op.Ranged op() {
            return op;
        }

        /** First arrival at a coordinator; {@link #OPEN} if it never got there. */
        long askedAt() {
            return askedAt;
        }

        /** After this tick it has no effect any more. */
        long endedAt() {
            return endedAt;
        }

        /**
         * When a paused coordinator first received it after the client had given up; {@link #OPEN}
         * if that never happened. It may then exist only on that coordinator's local mirror.
         */
        long strayAt() {
            return strayAt;
        }

        /** Whether it has had its effect by {@link #endedAt}. */
        boolean acknowledged() {
            return acknowledged;
        }

        long[] seen() {
            return seen;
        }
    }

    /**
     * A lossy activation, which may lose the writes since the last completed flush.
     *
     * @param extent the index of the extent
     * @param at the tick of the activation
     * @param flushedAt when the last completed flush was requested; 0 if there was none, and after
     *     an override, which may lose flushed data too
     * @param never the content of unwritten blocks. An override may promote an empty mirror, and a
     *     clone may have lost its origin by then
     */
    record Cut(int extent, long at, long flushedAt, long never) {}

    private final List<Entry> entries = new ArrayList<>();
    private final List<Cut> cuts = new ArrayList<>();
    private long tick;

    long tick() {
        return ++tick;
    }

    Entry add(Op.Ranged op) {
        Entry entry = new Entry(op);
        entries.add(entry);
        return entry;
    }

    /** Creates an operation's entry. A flush has no range, so its entry is not recorded. */
    Entry entryOf(Op op) {
        return switch (op) {
            case Op.Ranged ranged -> add(ranged);
            case Op.Flush _ -> new Entry(new Op.Read(0, 1));
        };
    }

    void asked(Entry entry) {
        if (entry.askedAt == OPEN && entry.endedAt == OPEN) {
            entry.askedAt = tick();
        } else if (entry.askedAt == OPEN && entry.strayAt == OPEN) {
            entry.strayAt = tick();
        }
    }

    void ended(Entry entry, long at, Result result) {
        entry.endedAt = at;
        switch (result) {
            case Result.Done _ -> entry.acknowledged = true;
            case Result.Seen saw -> {
                entry.acknowledged = true;
                entry.seen = saw.stamps();
            }
            case Result.Failed _ -> {}
        }
    }

    /** Ends abandoned attempts. Their client has reattached, so they can no longer take effect. */
    void settled(List<Attempt> givenUp) {
        givenUp.forEach(attempt -> attempt.entry().endedAt = tick());
        givenUp.clear();
    }

    void cut(int extent, long flushedAt, long never) {
        cuts.add(new Cut(extent, tick(), flushedAt, never));
    }

    List<Cut> cuts() {
        return cuts;
    }

    List<Entry> entries() {
        return entries;
    }
}
