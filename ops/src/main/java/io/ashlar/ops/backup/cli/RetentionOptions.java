package io.ashlar.ops.backup.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.ops.backup.ScheduleChange;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say which backups to keep. A backup is kept if any of them keeps it. */
final class RetentionOptions {
    @Option(names = "--keep", paramLabel = "N", description = "Keeps the newest N backups.")
    private Optional<Integer> last = Optional.empty();

    @Option(
            names = "--keep-hourly",
            paramLabel = "N",
            description = "Keeps the newest backup of each of the last N hours that have one.")
    private Optional<Integer> hourly = Optional.empty();

    @Option(
            names = "--keep-daily",
            paramLabel = "N",
            description = "Keeps the newest backup of each of the last N days (UTC) that have one.")
    private Optional<Integer> daily = Optional.empty();

    @Option(
            names = "--keep-weekly",
            paramLabel = "N",
            description = "Keeps the newest backup of each of the last N weeks that have one.")
    private Optional<Integer> weekly = Optional.empty();

    @Option(
            names = "--keep-monthly",
            paramLabel = "N",
            description = "Keeps the newest backup of each of the last N months that have one.")
    private Optional<Integer> monthly = Optional.empty();

    /** Returns the options as a change of a schedule. */
    Optional<ScheduleChange.Retention> change() {
        return Optional.of(new ScheduleChange.Retention(last, hourly, daily, weekly, monthly));
    }

    /** Empty if none of the options is given. */
    Optional<BackupTask.Keep> retention() {
        BackupTask.Keep retention =
                new BackupTask.Keep(
                        count("--keep", last),
                        count("--keep-hourly", hourly),
                        count("--keep-daily", daily),
                        count("--keep-weekly", weekly),
                        count("--keep-monthly", monthly));
        return Optional.of(retention).filter(rules -> !rules.equals(BackupTask.Keep.ALL));
    }

    private static int count(String option, Optional<Integer> given) {
        if (given.orElse(1) < 1) {
            throw new StorageException(ErrorCode.INVALID, option + " must be at least 1");
        }
        return given.orElse(0);
    }
}
