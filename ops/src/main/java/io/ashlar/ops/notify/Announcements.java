package io.ashlar.ops.notify;

import io.ashlar.common.time.Timeouts;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.Delivery.Announced;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when a receiver gets a message. One failure causes several problems within seconds, so a
 * change is announced only after the problems have stopped changing. Not thread-safe. Times are
 * nanoseconds of a monotonic clock.
 */
final class Announcements {

    /** A change must last this long. A restart of a server takes less. */
    static final Duration SETTLE = Timeouts.configured("notification", Duration.ofSeconds(15));

    /** The longest delay of a change while other problems keep changing. */
    static final Duration MAX_DELAY = SETTLE.multipliedBy(4);

    /** How long a resync may take before volumes that are degraded get a message of their own. */
    static final Duration RESYNC_GRACE = SETTLE.multipliedBy(8);

    /** A new leader needs this long to find the problems in {@link #FOUND_SLOWLY} again. */
    static final Duration REDISCOVERY = Duration.ofMinutes(15);

    private static final Set<String> FOUND_SLOWLY =
            Set.of(ProblemKind.COPY_STALLED.id(), ProblemKind.SLOW_PEER.id());

    private static final Announced DEGRADED = new Announced(ProblemKind.DEGRADED.id(), "");

    /**
     * The content of a message.
     *
     * @param announced what the receiver knows once it has the message
     */
    record Change(
            List<Problem> began,
            List<Announced> ended,
            List<Problem> open,
            List<Announced> announced) {}

    private final long startedAt;

    /** When each problem began to differ from what the receiver knows. */
    private final Map<Announced, Long> differsSince = new HashMap<>();

    /** Creates the state of a sender that has just taken over. */
    Announcements(long now) {
        startedAt = now;
    }

    /** Returns the message that is due for a receiver that knows these problems. */
    Optional<Change> poll(Situation situation, List<Announced> known, long now) {
        Map<Announced, Problem> current = new LinkedHashMap<>();
        situation
                .problems()
                .forEach(problem -> current.putIfAbsent(Announced.of(problem), problem));
        Set<Announced> differing = new HashSet<>();
        current.keySet().stream()
                .filter(key -> !known.contains(key) && !situation.expected().contains(key))
                .limit(Math.max(0, Delivery.MAX_ANNOUNCED - known.size()))
                .forEach(differing::add);
        known.stream()
                .filter(key -> !current.containsKey(key))
                .filter(key ->
                        !FOUND_SLOWLY.contains(key.kind())
                                || now - startedAt >= REDISCOVERY.toNanos())
                .forEach(differing::add);
        differsSince.keySet().retainAll(differing);
        differing.forEach(key -> differsSince.putIfAbsent(key, now));
        if (!isDue(current.keySet(), situation.expected(), now)) {
            return Optional.empty();
        }
        differing.removeIf(key -> age(key, now) < SETTLE.toNanos());
        List<Announced> announced =
                Stream.concat(
                                known.stream().filter(key -> !differing.contains(key)),
                                current.keySet().stream().filter(differing::contains))
                        .toList();
        return Optional.of(
                new Change(
                        select(current, differing),
                        known.stream().filter(differing::contains).toList(),
                        select(current, announced),
                        announced));
    }

    private boolean isDue(Set<Announced> current, Set<Announced> expected, long now) {
        LongSummaryStatistics ages =
                differsSince.values().stream().mapToLong(since -> now - since).summaryStatistics();
        if (ages.getCount() == 0) {
            return false;
        }
        // A server that has returned and the end of its resync then share one message.
        boolean onlyResyncs =
                current.contains(DEGRADED)
                        && !expected.contains(DEGRADED)
                        && differsSince.keySet().stream()
                                .allMatch(key -> key.equals(DEGRADED) || !current.contains(key));
        return onlyResyncs
                ? ages.getMax() >= RESYNC_GRACE.toNanos()
                : ages.getMin() >= SETTLE.toNanos() || ages.getMax() >= MAX_DELAY.toNanos();
    }

    private long age(Announced key, long now) {
        return now - differsSince.getOrDefault(key, now);
    }

    private static List<Problem> select(
            Map<Announced, Problem> problems, Collection<Announced> keys) {
        return problems.values().stream()
                .filter(problem -> keys.contains(Announced.of(problem)))
                .toList();
    }
}
