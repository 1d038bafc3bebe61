package io.ashlar.ops.backup;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a volume as a root stores them. The names of the components are part of the
 * store's format.
 *
 * @param deviceClass the name of a class, or {@code any}
 * @param identity the adopted {@link DiskIdentity}; empty if the volume has its own
 * @param usedByHosts whether it was published to an NVMe host
 */
record SavedVolume(
        long extentBytes,
        int mirrors,
        int minInSync,
        int minCopies,
        String deviceClass,
        boolean strictZones,
        long iops,
        long bytesPerSecond,
        long burstSeconds,
        String identity,
        boolean usedByHosts,
        boolean deleteProtection,
        List<Schedule> schedules) {

    /**
     * A schedule of the volume.
     *
     * @param store empty in a snapshot schedule
     * @param drillSeconds 0 if there are no periodic drills
     */
    record Schedule(
            long everySeconds,
            long atSeconds,
            int keepSnapshots,
            String store,
            String keyFile,
            BackupTask.Keep keepBackups,
            long drillSeconds,
            boolean derived,
            boolean shared,
            boolean restricted) {
        static Schedule of(AppliedSchedule schedule) {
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
                    schedule.restricted());
        }

        AppliedSchedule toModel() {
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
            return new AppliedSchedule(settings, derived, shared, restricted);
        }
    }

    static SavedVolume of(VolumeRow volume, BackupDetails details) {
        VolumePolicy policy = volume.policy();
        return new SavedVolume(
                volume.extentBytes(),
                policy.mirrors(),
                policy.minInSync(),
                policy.minCopies(),
                policy.deviceClass().map(DeviceClass::name).orElse("any"),
                policy.strictZones(),
                policy.limits().iops(),
                policy.limits().bytesPerSecond(),
                policy.limits().burst().toSeconds(),
                details.identity().map(DiskIdentity::toString).orElse(""),
                !volume.publications().hosts().isEmpty(),
                details.deleteProtection(),
                details.schedules().stream().map(Schedule::of).toList());
    }

    Optional<DiskIdentity> adopted() {
        return Optional.of(identity).filter(text -> !text.isEmpty()).map(DiskIdentity::parse);
    }

    /** Returns the policy, without a key. */
    VolumePolicy policy() {
        return new VolumePolicy(
                mirrors,
                minInSync,
                new VolumeLimits(iops, bytesPerSecond, Duration.ofSeconds(burstSeconds)),
                Optional.empty(),
                DeviceClass.parseRequirement(deviceClass),
                strictZones,
                minCopies);
    }
}
