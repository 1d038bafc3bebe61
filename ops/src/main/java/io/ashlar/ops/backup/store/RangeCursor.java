package io.ashlar.ops.backup.store;

import io.ashlar.ops.backup.store.SnapshotSource.Changed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** The ranges of a listing, which are requested as they are needed. */
final class RangeCursor {

    /** {@link RangeListing#next} or {@link RangeListing#nextOrAll}. */
    interface Listing {
        long next(long from, long end, Consumer<Changed> use);
    }

    private final Listing listing;
    private final long end;
    private final Deque<Changed> runs = new ArrayDeque<>();
    private long listed;

    RangeCursor(Listing listing, long from, long end) {
        this.listing = listing;
        this.listed = from;
        this.end = end;
    }

    /** Removes all bytes below an offset, and passes them to {@code use}. */
    void takeBelow(long limit, Consumer<Changed> use) {
        while (hasNext() && runs.getFirst().offset() < limit) {
            Changed run = runs.removeFirst();
            run.from(limit).ifPresent(runs::addFirst);
            use.accept(
                    new Changed(
                            run.offset(), Math.min(run.end(), limit) - run.offset(), run.data()));
        }
    }

    private boolean hasNext() {
        while (runs.isEmpty() && listed < end) {
            listed = listing.next(listed, end, runs::add);
        }
        return !runs.isEmpty();
    }
}
