package io.ashlar.ops.backup.store;

import io.ashlar.metadata.model.BackupTask;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Applies a retention policy to the backups of a volume. */
final class RetentionRules {
    private RetentionRules() {}

    /** The backups to keep, out of one volume's, which are given with the oldest first. */
    static Set<Backup> keep(BackupTask.Keep rules, List<Backup> backups) {
        List<Backup> newestFirst = backups.reversed();
        Set<Backup> kept =
                new HashSet<>(newestFirst.subList(0, Math.min(rules.last(), backups.size())));
        keep(newestFirst, rules.hourly(), time -> time.truncatedTo(ChronoUnit.HOURS), kept);
        keep(newestFirst, rules.daily(), LocalDateTime::toLocalDate, kept);
        keep(newestFirst, rules.weekly(), time -> time.toLocalDate().with(DayOfWeek.MONDAY), kept);
        keep(newestFirst, rules.monthly(), time -> time.toLocalDate().withDayOfMonth(1), kept);
        return kept;
    }

    private static void keep(
            List<Backup> newestFirst,
            int count,
            Function<LocalDateTime, Object> period,
            Set<Backup> kept) {
        Set<Object> periods = new HashSet<>();
        for (Backup backup : newestFirst) {
            LocalDateTime time =
                    LocalDateTime.ofInstant(
                            Instant.ofEpochMilli(backup.atMillis()), ZoneOffset.UTC);
            if (periods.size() < count && periods.add(period.apply(time))) {
                kept.add(backup);
            }
        }
    }
}
