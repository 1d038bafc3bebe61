package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import io.ashlar.common.config.ShellWord;
import java.time.Duration;
import java.util.Optional;

/**
 * The restore drills of a backup schedule. A drill restores the newest backup of each of the
 * schedule's volumes to a temporary volume, and reads that back.
 *
 * @param job the key: the id of the backup schedule
 * @param every the interval between drills; empty if they run only on request
 * @param state the state of the current or last drill
 * @param endedMillis when a runner last reported the end of a drill, in ms since 1970
 * @param damage the last damage that a drill has found. It stays until a drill succeeds, so that a
 *     failure with another cause does not hide it
 * @param volume the temporary volume of the current drill
 */
public record DrillRow(
        long job,
        Optional<Period> every,
        JobState state,
        long endedMillis,
        String damage,
        Optional<DrillVolume> volume) {

    /** Returns a row whose first drill starts as soon as the schedule has a backup. */
    public static DrillRow created(long job, Optional<Period> every, long atMillis) {
        JobState state = new JobState(0, 0, "", every.isEmpty(), atMillis, 0, 0, 0, "");
        return new DrillRow(job, every, state, 0, "", Optional.empty());
    }

    /** Returns the drill that is in progress, if there is one. */
    public Optional<DrillRun> run() {
        return Optional.of(new DrillRun(job, state.epoch(), state.runner()))
                .filter(_ -> state.running());
    }

    /**
     * Whether no drill has succeeded for two periods and a minute; {@code now} is in ms since 1970.
     */
    public boolean overdue(long now) {
        return now > overdueAfterMillis();
    }

    /** The time after which the drills are overdue, unless one succeeds. */
    public long overdueAfterMillis() {
        return every.isEmpty()
                ? Long.MAX_VALUE
                : state.currentAsOf() + 2 * periodMillis() + Duration.ofMinutes(1).toMillis();
    }

    /** The interval between drills in ms; 0 if they run only on request. */
    public long periodMillis() {
        return every.map(period -> Duration.ofSeconds(period.seconds()).toMillis()).orElse(0L);
    }

    /** Describes the last failure, and any earlier damage; empty after a successful drill. */
    public String failure() {
        return damage.isEmpty() || damage.equals(state.failure())
                ? state.failure()
                : state.failure() + "; an earlier drill found that " + damage;
    }

    /** Says what to do after a failure of the drill of this volume's schedule for this store. */
    public String remedy(String volumeName, BackupTask task) {
        String schedule = volumeName + " --store " + ShellWord.of(task.store());
        String backups = volumeName + " " + StoreReference.options(task.store(), task.keyFile());
        return damage.isEmpty()
                ? "fix the cause, and run 'ashlar backup drill %s'".formatted(schedule)
                : "make a new backup with 'ashlar backup run %s', then run 'ashlar backup drill %s', and check the earlier backups with 'ashlar backup verify %s'"
                        .formatted(schedule, schedule, backups);
    }

    /** Returns a copy with this state. */
    public DrillRow with(JobState next) {
        return new DrillRow(job, every, next, endedMillis, damage, volume);
    }

    /** Returns a copy with this interval. */
    public DrillRow withPeriod(Period other) {
        return new DrillRow(job, Optional.of(other), state, endedMillis, damage, volume);
    }

    /** Returns a copy with this temporary volume. */
    public DrillRow withVolume(Optional<DrillVolume> other) {
        return new DrillRow(job, every, state, endedMillis, damage, other);
    }

    /** Returns the row after a drill has ended. It has succeeded if {@code failure} is empty. */
    public DrillRow ended(String failure, boolean damaged, long atMillis) {
        boolean good = failure.isEmpty();
        return new DrillRow(
                job,
                every,
                good ? state.succeed("") : state.fail(failure),
                atMillis,
                good || damaged ? failure : damage,
                Optional.empty());
    }
}
