package io.ashlar.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.replication.settings.MemberSchedule;
import io.ashlar.ops.backup.store.SavedVolume;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.FaultyClient;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A setting of a schedule is never dropped silently. */
class SchedulesTest {

    /**
     * Calls the constructor, so that each new setting gets a value here that is not its default.
     */
    private static ScheduleSettings allSettings(
            int keep, Optional<BackupTask> backup, Optional<Period> drillEvery) {
        return new ScheduleSettings(
                new Recurrence(Period.parse("1w"), 9000),
                keep,
                backup,
                drillEvery,
                Optional.of(new ScheduleCalendar("Asia/Tokyo", "sunday")));
    }

    private static <T> T throughJson(T value, Class<T> type) {
        return Json.MAPPER.readValue(Json.MAPPER.writeValueAsString(value), type);
    }

    @Test
    void aReplicaGetsEverySetting() {
        ScheduleSettings settings = allSettings(3, Optional.empty(), Optional.empty());
        MemberSchedule sent = MemberSchedule.of(List.of(0), settings);

        assertEquals(settings, throughJson(sent, MemberSchedule.class).settings());
    }

    @Test
    void aBackupStoreRecordsEverySetting() {
        BackupTask task = new BackupTask("/b", "/key", new BackupTask.Keep(1, 2, 3, 4, 5));
        for (ScheduleSettings settings :
                List.of(
                        allSettings(3, Optional.empty(), Optional.empty()),
                        allSettings(0, Optional.of(task), Optional.of(Period.parse("2w"))))) {
            AppliedSchedule schedule = new AppliedSchedule(settings, true, false, true);
            SavedVolume.Schedule saved = SavedVolume.Schedule.of(schedule);

            assertEquals(schedule, throughJson(saved, SavedVolume.Schedule.class).toModel());
        }
    }

    @Test
    void aSettingIsSentOnlyToALeaderThatKnowsIt() {
        int previous = ClusterVersion.MINIMUM.level();
        int latest = ClusterVersion.LATEST.level();
        FaultyClient leader = new FaultyClient();
        Schedules.checkLeaderKnows(leader, previous);

        leader.on(Query.ShowVersions.class).answer(_ -> new Answer.Versions(latest, previous, ""));
        Schedules.checkLeaderKnows(leader, latest);

        leader.on(Query.ShowVersions.class)
                .answer(_ -> new Answer.Versions(previous, previous, ""));
        StorageException refusal =
                assertThrows(
                        StorageException.class, () -> Schedules.checkLeaderKnows(leader, latest));
        assertEquals(ErrorCode.WRONG_VERSION, refusal.code());
    }
}
