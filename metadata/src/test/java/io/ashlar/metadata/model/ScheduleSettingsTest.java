package io.ashlar.metadata.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.Period;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Schedules are written as their period, and the last, hourly, daily, weekly and monthly counts.
 */
class ScheduleSettingsTest {

    private static ScheduleSettings schedule(String text) {
        String[] words = text.split(" ", -1);
        int[] keep = Arrays.stream(words).skip(1).mapToInt(Integer::parseInt).toArray();
        return ScheduleSettings.ofBackups(
                new Recurrence(Period.parse(words[0]), 0),
                new BackupTask(
                        "/backups",
                        "",
                        new BackupTask.Keep(keep[0], keep[1], keep[2], keep[3], keep[4])),
                Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "1d 30 0 0 0 0, 1d 7 0 0 4 0, 1d 30 0 0 4 0",
        "1d 30 0 0 0 0, 1h 24 0 0 0 0, 1h 30 0 31 0 0",
        "1d 0 30 0 0 6, 1h 24 0 0 0 0, 1h 24 30 31 0 6",
        "1w 0 0 8 0 0, 1d 3 0 0 0 0, 1d 3 0 8 9 0",
        "6h 8 0 0 0 0, 15min 4 0 0 0 0, 15min 8 49 0 0 0",
        "6h 8 0 0 0 0, 4h 1 0 0 0 0, 4h 8 13 0 0 0",
        "30min 10 0 0 0 0, 5min 4 0 0 0 0, 5min 60 0 0 0 0",
        "52w 2 0 0 0 0, 1d 1 0 0 0 0, 1d 2 0 0 0 27",
        "1d 0 0 0 0 12, 1h 2 0 0 0 0, 1h 2 0 0 0 12",
        "1d 0 0 0 0 0, 1h 2 0 0 0 0, 1h 0 0 0 0 0",
        "30min 2000000000 0 0 0 0, 1s 1 0 0 0 0, 1s 2147483647 0 0 0 0"
    })
    void aMergedScheduleKeepsBackupsForAsLongAsEachPart(String first, String second, String both) {
        assertEquals(schedule(both), schedule(first).merge(schedule(second)));
        assertEquals(schedule(both), schedule(second).merge(schedule(first)));
        assertEquals(schedule(both), schedule(both).merge(schedule(first)), "a repeated merge");
    }
}
