package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Which backups of a volume to keep. A backup is kept if any rule keeps it. Periods are in UTC, and
 * only periods that have a backup count, so a long pause in the backups deletes nothing.
 *
 * @param last the newest so many backups
 * @param hourly the newest backup of each of the last so many hours
 * @param daily the same for days
 * @param weekly the same for weeks, which begin on Monday
 * @param monthly the same for months
 */
public record Retention(int last, int hourly, int daily, int weekly, int monthly) {
    /** Zero turns a rule off. */
    public Retention {
        if (last < 0 || hourly < 0 || daily < 0 || weekly < 0 || monthly < 0) {
            throw new StorageException(
                    ErrorCode.INVALID, "the number of backups to keep cannot be negative");
        }
    }

    /** Whether no rule is on. Pruning refuses that. */
    public boolean isEmpty() {
        return last == 0 && !usesTime();
    }

    boolean usesTime() {
        return hourly > 0 || daily > 0 || weekly > 0 || monthly > 0;
    }

    /** The backups to keep, out of one volume's, which are given with the oldest first. */
    Set<Backup> keep(List<Backup> backups) {
        List<Backup> newestFirst = backups.reversed();
        Set<Backup> kept = new HashSet<>(newestFirst.subList(0, Math.min(last, backups.size())));
        keep(newestFirst, hourly, time -> time.truncatedTo(ChronoUnit.HOURS), kept);
        keep(newestFirst, daily, LocalDateTime::toLocalDate, kept);
        keep(newestFirst, weekly, time -> time.toLocalDate().with(DayOfWeek.MONDAY), kept);
        keep(newestFirst, monthly, time -> time.toLocalDate().withDayOfMonth(1), kept);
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
