package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.ScheduleSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The schedules that a user means: those of some volumes, which are given by names or by labels.
 *
 * @param volumes empty if labels are given
 * @param only the location of a store, or a period of snapshots, if the others are not meant
 */
public record Selection(List<String> volumes, Map<String, String> labels, Optional<String> only) {

    public static Selection named(List<String> volumes) {
        return new Selection(volumes, Map.of(), Optional.empty());
    }

    public static Selection labelled(Map<String, String> labels) {
        return new Selection(List.of(), labels, Optional.empty());
    }

    public Selection limitedTo(Optional<String> storeOrPeriod) {
        return new Selection(volumes, labels, storeOrPeriod);
    }

    boolean isByLabels() {
        return !labels.isEmpty();
    }

    boolean includes(ScheduleSettings settings) {
        return only.stream()
                .allMatch(
                        settings.backup()
                                        .map(BackupTask::store)
                                        .orElse(settings.recurrence().every().toString())
                                ::equals);
    }

    /** Returns the names or the labels, for a message. */
    public String text() {
        return isByLabels() ? Labels.text(labels) : String.join(",", volumes);
    }

    /** Returns the error for volumes, as described, that have no backup schedule. */
    StorageException noBackupSchedule(String described) {
        return new StorageException(
                ErrorCode.NOT_FOUND,
                "no backup schedule%s has %s: see 'ashlar backup schedules'"
                        .formatted(only.map(location -> " for " + location).orElse(""), described));
    }
}
