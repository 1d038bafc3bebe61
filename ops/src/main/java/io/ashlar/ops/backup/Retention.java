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
 * The rules for which backups of a volume to keep. A backup is kept if any rule keeps it. Hours,
 * days, weeks and months are in UTC. Only periods that have a backup are counted, so a long pause
 * between backups does not make any of them expire.
 *
 * @param last the number of most recent backups to keep
 * @param hourly the number of recent hours for which the newest backup of the hour is kept
 * @param daily the number of recent days for which the newest backup of the day is kept
 * @param weekly the number of recent weeks for which the newest backup of the week is kept; weeks
 *     begin on Monday
 * @param monthly the number of recent months for which the newest backup of the month is kept
 */
public record Retention(int last, int hourly, int daily, int weekly, int monthly) {
    /** Rejects negative numbers. Zero turns a rule off. */
    public Retention {
        if (last < 0 || hourly < 0 || daily < 0 || weekly < 0 || monthly < 0) {
            throw new StorageException(
                    ErrorCode.INVALID, "the number of backups to keep cannot be negative");
        }
    }

    /**
     * Whether all rules are off. Pruning rejects such a retention, because it would delete every
     * backup.
     */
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
