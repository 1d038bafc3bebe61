package io.ashlar.dataplane.server.control;

import io.ashlar.metadata.api.Notice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Lets periodic tasks skip metadata queries whose answers have not changed. Each heartbeat reply
 * carries a {@link Notice} with change counters, and a query is repeated only when its counter has
 * changed. While the replies carry no notice, as after an election, every query is sent.
 * Thread-safe.
 */
public final class Notices {
    private volatile Optional<Notice> last = Optional.empty();

    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();

    private record Watcher(Function<Notice, Object> part, Runnable wake) {}

    /** Calls {@code wake} whenever the given part of the notice changes. */
    public void onChange(Function<Notice, Object> part, Runnable wake) {
        watchers.add(new Watcher(part, wake));
    }

    /** Records the notice of a heartbeat reply. Called by one thread. */
    public void heard(Optional<Notice> notice) {
        Optional<Notice> before = last;
        last = notice;
        for (Watcher watcher : watchers) {
            if (!before.map(watcher.part).equals(notice.map(watcher.part))) {
                watcher.wake.run();
            }
        }
    }

    /** Returns whether some volume may need maintenance by this server. */
    public boolean work() {
        return last.map(Notice::work).orElse(true);
    }

    /** Returns a tracker for one change counter. */
    public Topic topic(ToLongFunction<Notice> number) {
        return new Topic(number);
    }

    /** Tracks one change counter. Used by one thread. */
    public final class Topic {
        private final ToLongFunction<Notice> number;
        private Optional<Long> answeredAt = Optional.empty();

        private Topic(ToLongFunction<Notice> number) {
            this.number = number;
        }

        /**
         * Runs the query unless its last answer is still current.
         *
         * @param query the query, which returns true if it was answered
         */
        public void ifChanged(BooleanSupplier query) {
            Optional<Long> now =
                    last.map(number::applyAsLong); // read first: the answer is at least as new
            if (differs(now) && query.getAsBoolean()) {
                answeredAt = now;
            }
        }

        /** Returns whether the last heartbeat reply had a notice. */
        public boolean known() {
            return last.isPresent();
        }

        /** Returns whether the last answer may be outdated. */
        public boolean changed() {
            return differs(last.map(number::applyAsLong));
        }

        private boolean differs(Optional<Long> now) {
            return now.isEmpty() || !now.equals(answeredAt);
        }
    }
}
