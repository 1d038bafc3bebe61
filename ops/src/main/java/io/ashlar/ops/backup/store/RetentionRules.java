package io.ashlar.ops.backup.store;

import io.ashlar.metadata.model.BackupTask;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Applies a retention policy to the backups of a volume, or to the versions of a record. */
final class RetentionRules {
    private RetentionRules() {}

    /** Returns the items to keep. They are given with the oldest first. */
    static <T> Set<T> keep(BackupTask.Keep rules, List<T> items, ToLongFunction<T> atMillis) {
        List<T> newestFirst = items.reversed();
        Set<T> kept = new HashSet<>(newestFirst.subList(0, Math.min(rules.last(), items.size())));
        Function<T, LocalDateTime> time =
                item ->
                        LocalDateTime.ofInstant(
                                Instant.ofEpochMilli(atMillis.applyAsLong(item)), ZoneOffset.UTC);
        keep(
                newestFirst,
                rules.hourly(),
                time.andThen(at -> at.truncatedTo(ChronoUnit.HOURS)),
                kept);
        Function<T, LocalDate> day = time.andThen(LocalDateTime::toLocalDate);
        keep(newestFirst, rules.daily(), day, kept);
        keep(newestFirst, rules.weekly(), day.andThen(at -> at.with(DayOfWeek.MONDAY)), kept);
        keep(newestFirst, rules.monthly(), day.andThen(at -> at.withDayOfMonth(1)), kept);
        return kept;
    }

    private static <T> void keep(
            List<T> newestFirst, int count, Function<T, ?> period, Set<T> kept) {
        Set<Object> periods = new HashSet<>();
        for (T item : newestFirst) {
            if (periods.size() < count && periods.add(period.apply(item))) {
                kept.add(item);
            }
        }
    }
}
