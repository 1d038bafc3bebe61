package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.BackupTask;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private static final Instant SUNDAY = Instant.parse("2026-03-01T18:00:00Z");

    /** Backups every six hours, the oldest first. */
    private static List<Backup> backups(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> backup(SUNDAY.minus(Duration.ofHours(6L * i))))
                .toList()
                .reversed();
    }

    private static Backup backup(Instant time) {
        return new Backup(
                1,
                "",
                "db",
                1,
                time.toString().substring(5, 13),
                1,
                time.toEpochMilli(),
                0,
                0,
                0,
                "",
                false,
                new Place("", 0, 0),
                "crash");
    }

    private static List<String> kept(BackupTask.Keep retention, List<Backup> backups) {
        return backups.stream()
                .filter(RetentionRules.keep(retention, backups, Backup::atMillis)::contains)
                .map(Backup::name)
                .toList();
    }

    @Test
    void keepsTheNewestOfEachPeriod() {
        List<Backup> backups = backups(200);
        assertEquals(
                List.of("03-01T12", "03-01T18"), kept(new BackupTask.Keep(0, 2, 0, 0, 0), backups));
        assertEquals(
                List.of("02-28T18", "03-01T18"), kept(new BackupTask.Keep(0, 0, 2, 0, 0), backups));
        assertEquals(
                List.of("02-22T18", "03-01T18"), kept(new BackupTask.Keep(0, 0, 0, 2, 0), backups));
        assertEquals(
                List.of("01-31T18", "02-28T18", "03-01T18"),
                kept(new BackupTask.Keep(0, 0, 0, 0, 12), backups));
    }

    @Test
    void keepsWhatAnyRuleKeeps() {
        assertEquals(
                List.of("02-22T18", "02-28T18", "03-01T12", "03-01T18"),
                kept(new BackupTask.Keep(2, 0, 2, 2, 0), backups(200)));
    }

    @Test
    void countsOnlyPeriodsThatHaveABackup() {
        List<Backup> backups = List.of(backup(SUNDAY.minus(Duration.ofDays(40))), backup(SUNDAY));
        assertEquals(
                List.of("01-20T18", "03-01T18"), kept(new BackupTask.Keep(0, 0, 2, 0, 0), backups));
    }

    @Test
    void pruningAfterEachBackupKeepsTheSameAsPruningOnce() {
        BackupTask.Keep retention = new BackupTask.Keep(1, 3, 5, 4, 3);
        List<Backup> left = new ArrayList<>();
        for (Backup backup : backups(500)) {
            left.add(backup);
            left.retainAll(RetentionRules.keep(retention, left, Backup::atMillis));
        }
        assertEquals(
                RetentionRules.keep(retention, backups(500), Backup::atMillis), Set.copyOf(left));
    }
}
