package io.ashlar.metadata.raft.leader;

import io.ashlar.metadata.model.Problem;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each problem of a server or backup schedule when it appears, and again when it is resolved.
 * Not thread-safe.
 */
public final class ProblemLogger {

    private static final Logger LOG = LoggerFactory.getLogger(ProblemLogger.class);
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Key(String kind, String subject) {}

    private final Set<Key> open = new LinkedHashSet<>();
    private OptionalLong nextAt = OptionalLong.empty();

    /**
     * Finds the problems and logs the changes, unless the last search was so recent that searching
     * would take more than 1 % of the time, and less than ten seconds ago.
     */
    public void poll(Supplier<List<Problem>> search, LongSupplier clock) {
        long start = clock.getAsLong();
        if (nextAt.isEmpty() || start - nextAt.getAsLong() >= 0) {
            update(search.get());
            nextAt =
                    OptionalLong.of(
                            start
                                    + Math.min(
                                            MAX_INTERVAL_NANOS, 100 * (clock.getAsLong() - start)));
        }
    }

    /** Compares the current problems with those of the last call. */
    public void update(List<Problem> problems) {
        Set<Key> now = new LinkedHashSet<>();
        for (Problem problem : problems) {
            Key key = new Key(problem.kind(), problem.subject());
            now.add(key);
            if (open.add(key)) {
                LOG.warn("{}", problem.message());
            }
        }
        for (Key key : List.copyOf(open)) {
            if (!now.contains(key)) {
                open.remove(key);
                LOG.info("the problem '{}' of '{}' is resolved", key.kind(), key.subject());
            }
        }
    }
}
