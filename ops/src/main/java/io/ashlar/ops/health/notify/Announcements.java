package io.ashlar.ops.health.notify;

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
import java.util.OptionalLong;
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

    /**
     * A problem that has come back this often, each time within {@link #FLAP_WINDOW} of its
     * announced end, is flapping.
     */
    private static final int FLAPS = 2;

    private static final Duration FLAP_WINDOW = SETTLE.multipliedBy(240);

    /** How long a flapping problem must be absent before its end is announced. */
    private static final Duration FLAP_QUIET = SETTLE.multipliedBy(60);

    /** How long the resync after maintenance mode may take without a message. */
    private static final Duration AFTER_MAINTENANCE = Duration.ofHours(1);

    /** How long a reminder may last without a message. A new leader waits as long again. */
    private static final Duration REMINDER_GRACE = Duration.ofDays(1);

    /** How long a new leader needs to find the problems of some kinds again. */
    private static final Map<String, Duration> REDISCOVERY =
            Map.of(
                    ProblemKind.COPY_STALLED.id(), Duration.ofMinutes(15),
                    ProblemKind.SLOW_PEER.id(), Duration.ofMinutes(15),
                    ProblemKind.NO_BACKUP.id(), Duration.ofMinutes(15),
                    ProblemKind.HOST_PATHS.id(), Duration.ofMinutes(1),
                    ProblemKind.NODE_LOST.id(), Duration.ofMinutes(2),
                    ProblemKind.SHARE_DOWN.id(), Duration.ofMinutes(2));

    /** A server that has restarted needs hours to know again how fast its devices fill. */
    private static final Duration FILLING_MEMORY = Duration.ofHours(6);

    /** Notices leave the other half of the announced problems to the more urgent ones. */
    private static final int MAX_NOTICES = Delivery.MAX_ANNOUNCED / 2;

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

    /** When maintenance mode last explained the degraded volumes, if they have stayed degraded. */
    private OptionalLong plannedAt = OptionalLong.empty();

    /** When each announced problem was last seen. */
    private final Map<Announced, Long> seenAt = new HashMap<>();

    /** A reminder with another detail has another cause, which gets its own grace period. */
    private record Reminder(Announced key, String detail) {}

    /** When each reminder was first seen. */
    private final Map<Reminder, Long> remindedSince = new HashMap<>();

    /** How often the end of a problem was announced in a row, and when last. */
    private record Endings(int count, long at) {}

    private final Map<Announced, Endings> endings = new HashMap<>();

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
        Set<Announced> expected = expected(situation, current.keySet(), now);
        Set<Announced> differing = new HashSet<>();
        for (Announced key : current.keySet()) {
            if (known.contains(key)) {
                seenAt.put(key, now);
            } else if (!expected.contains(key)
                    && known.size() + differing.size()
                            < (isNotice(key) ? MAX_NOTICES : Delivery.MAX_ANNOUNCED)) {
                differing.add(key);
            }
        }
        seenAt.keySet().stream()
                .filter(key -> !known.contains(key))
                .forEach(key ->
                        endings.merge(
                                key,
                                new Endings(1, now),
                                (before, _) -> new Endings(before.count + 1, now)));
        endings.entrySet()
                .removeIf(one ->
                        !known.contains(one.getKey())
                                && now - one.getValue().at >= FLAP_WINDOW.toNanos());
        seenAt.keySet().retainAll(Set.copyOf(known));
        known.stream()
                .filter(key -> !current.containsKey(key) && hasEnded(key, situation, now))
                .forEach(differing::add);
        differsSince.keySet().retainAll(differing);
        differing.forEach(key -> differsSince.putIfAbsent(key, now));
        if (!isDue(current.keySet(), expected, now)) {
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
                        Stream.concat(
                                        select(current, announced).stream(),
                                        announced.stream()
                                                .filter(key -> !current.containsKey(key))
                                                .map(Message::unseen))
                                .toList(),
                        announced));
    }

    /** The resync after maintenance is expected too, unless something else has failed. */
    private Set<Announced> expected(Situation situation, Set<Announced> current, long now) {
        if (situation.expected().contains(DEGRADED)) {
            plannedAt = OptionalLong.of(now);
        } else if (!current.contains(DEGRADED) || situation.hasUnplannedFailure()) {
            plannedAt = OptionalLong.empty();
        }
        Set<Announced> expected = new HashSet<>(situation.expected());
        if (plannedAt.isPresent() && now - plannedAt.getAsLong() < AFTER_MAINTENANCE.toNanos()) {
            expected.add(DEGRADED);
        }
        expected.addAll(recentReminders(situation, now));
        return expected;
    }

    private List<Announced> recentReminders(Situation situation, long now) {
        List<Reminder> current =
                situation.problems().stream()
                        .filter(Situation::isReminder)
                        .map(problem -> new Reminder(Announced.of(problem), problem.detail()))
                        .toList();
        remindedSince.keySet().retainAll(current);
        current.forEach(reminder -> remindedSince.putIfAbsent(reminder, now));
        return current.stream()
                .filter(one ->
                        now - remindedSince.getOrDefault(one, now) < REMINDER_GRACE.toNanos())
                .map(Reminder::key)
                .toList();
    }

    private static boolean isNotice(Announced key) {
        return Situation.severity(key.kind()).compareTo(ProblemKind.Severity.NOTICE) >= 0;
    }

    /** Whether the absence of an announced problem proves its end. */
    private boolean hasEnded(Announced key, Situation situation, long now) {
        boolean flaps = endings.getOrDefault(key, new Endings(0, 0)).count >= FLAPS;
        return !situation.hidden().test(key)
                && (!flaps || now - seenAt.getOrDefault(key, startedAt) >= FLAP_QUIET.toNanos())
                && now - startedAt >= REDISCOVERY.getOrDefault(key.kind(), Duration.ZERO).toNanos()
                && (!key.kind().equals(ProblemKind.DEVICE_FILLING.id())
                        || now - seenAt.getOrDefault(key, startedAt) >= FILLING_MEMORY.toNanos());
    }

    private boolean isDue(Set<Announced> current, Set<Announced> expected, long now) {
        LongSummaryStatistics ages =
                differsSince.values().stream().mapToLong(since -> now - since).summaryStatistics();
        if (ages.getCount() == 0) {
            return false;
        }
        // A server that has returned and the end of its resync then share one message.
        boolean resyncs =
                current.contains(DEGRADED)
                        ? !expected.contains(DEGRADED)
                        : differsSince.containsKey(DEGRADED)
                                && age(DEGRADED, now) < SETTLE.toNanos();
        boolean onlyResyncs =
                resyncs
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
