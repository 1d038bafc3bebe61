package io.ashlar.ops.backup.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a volume as a root stores them. The names of the components are part of the
 * store's format.
 *
 * @param settings the values by the key of their {@code VolumeSetting}
 * @param identity the adopted {@link DiskIdentity}; empty if the volume has its own
 * @param usedByHosts whether it was published to an NVMe host
 */
public record SavedVolume(
        long extentBytes,
        Map<String, String> settings,
        String identity,
        boolean usedByHosts,
        List<Schedule> schedules) {

    /**
     * A schedule of the volume.
     *
     * @param store empty in a snapshot schedule
     * @param drillSeconds 0 if there are no periodic drills
     */
    public record Schedule(
            long everySeconds,
            long atSeconds,
            int keepSnapshots,
            String store,
            String keyFile,
            BackupTask.Keep keepBackups,
            long drillSeconds,
            boolean derived,
            boolean shared,
            boolean restricted,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ScheduleCalendar calendar) {
        public static Schedule of(AppliedSchedule schedule) {
            ScheduleSettings settings = schedule.settings();
            BackupTask task = settings.backup().orElse(new BackupTask("", "", BackupTask.Keep.ALL));
            return new Schedule(
                    settings.recurrence().every().seconds(),
                    settings.recurrence().atSeconds(),
                    settings.keep(),
                    task.store(),
                    task.keyFile(),
                    task.keep(),
                    settings.drillEvery().map(Period::seconds).orElse(0L),
                    schedule.derived(),
                    schedule.shared(),
                    schedule.restricted(),
                    settings.calendar().orElse(null));
        }

        public AppliedSchedule toModel() {
            Recurrence recurrence = new Recurrence(new Period(everySeconds), atSeconds);
            ScheduleSettings settings =
                    store.isEmpty()
                            ? ScheduleSettings.ofSnapshots(recurrence, keepSnapshots)
                            : ScheduleSettings.ofBackups(
                                    recurrence,
                                    new BackupTask(store, keyFile, keepBackups),
                                    Optional.of(drillSeconds)
                                            .filter(seconds -> seconds > 0)
                                            .map(Period::new));
            return new AppliedSchedule(
                    settings.with(Optional.ofNullable(calendar)), derived, shared, restricted);
        }
    }

    static SavedVolume of(VolumeRow volume, BackupDetails details) {

        return new SavedVolume(
                volume.extentBytes(),
                VolumeSettings.of(volume, details.settings()).toSaved(),
                details.identity().map(DiskIdentity::toString).orElse(""),
                !volume.publications().hosts().isEmpty(),
                details.schedules().stream().map(Schedule::of).toList());
    }

    Optional<DiskIdentity> adopted() {
        return Optional.of(identity).filter(text -> !text.isEmpty()).map(DiskIdentity::parse);
    }
}
