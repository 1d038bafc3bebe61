package io.ashlar.dataplane.server;

import io.ashlar.metadata.api.Notice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Spares a server the questions whose answers have not changed, by what the metadata group says
 * with each heartbeat. Without a notice, as from a group of an earlier version, every question is
 * asked. Thread-safe.
 */
final class Notices {
    private volatile Optional<Notice> last = Optional.empty();

    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();

    private record Watcher(Function<Notice, Object> part, Runnable wake) {}

    /** Calls {@code wake} whenever a part of the notices has changed. */
    void onChange(Function<Notice, Object> part, Runnable wake) {
        watchers.add(new Watcher(part, wake));
    }

    /** Takes note; for one thread. */
    void heard(Optional<Notice> notice) {
        Optional<Notice> before = last;
        last = notice;
        for (Watcher watcher : watchers) {
            if (!before.map(watcher.part).equals(notice.map(watcher.part))) {
                watcher.wake.run();
            }
        }
    }

    /** Whether there may be volumes to look after. */
    boolean work() {
        return last.map(Notice::work).orElse(true);
    }

    /** Follows one number of the notices. */
    Topic topic(ToLongFunction<Notice> number) {
        return new Topic(number);
    }

    /** For one thread. */
    final class Topic {
        private final ToLongFunction<Notice> number;
        private Optional<Long> answeredAt = Optional.empty();

        private Topic(ToLongFunction<Notice> number) {
            this.number = number;
        }

        /**
         * Asks unless the last answer still holds.
         *
         * @param query says whether it was answered
         */
        void ifChanged(BooleanSupplier query) {
            Optional<Long> now = last.map(number::applyAsLong); // before: the answer is no older
            if (differs(now) && query.getAsBoolean()) {
                answeredAt = now;
            }
        }

        /** Whether the last heartbeat brought a notice. */
        boolean known() {
            return last.isPresent();
        }

        /** Whether the last answer may not hold. */
        boolean changed() {
            return differs(last.map(number::applyAsLong));
        }

        private boolean differs(Optional<Long> now) {
            return now.isEmpty() || !now.equals(answeredAt);
        }
    }
}
