package io.ashlar.ops.backup;

import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.DiskIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a new backup records that its volume's row does not contain.
 *
 * @param identity the identity that the volume has adopted from another
 */
public record BackupDetails(
        BackupOwner owner,
        List<AppliedSchedule> schedules,
        Optional<DiskIdentity> identity,
        Map<String, String> settings) {
    static final BackupDetails NONE =
            new BackupDetails(BackupOwner.OPERATOR, List.of(), Optional.empty(), Map.of());
}
