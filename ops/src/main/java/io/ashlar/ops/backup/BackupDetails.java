package io.ashlar.ops.backup;

import io.ashlar.common.api.Internal;
import io.ashlar.metadata.model.AppliedSchedule;
import java.util.List;

/** What a new backup records that its volume's row does not contain. */
@Internal
public record BackupDetails(BackupOwner owner, List<AppliedSchedule> schedules) {
    static final BackupDetails NONE = new BackupDetails(BackupOwner.OPERATOR, List.of());
}
