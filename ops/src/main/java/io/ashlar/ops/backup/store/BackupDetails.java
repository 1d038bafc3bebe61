package io.ashlar.ops.backup.store;

import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.DiskIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a new backup records that its volume's row does not contain.
 *
 * @param schedule empty for a manual backup
 * @param known empty if the cluster was not asked, so that only snapshot ids can reveal a rollback
 * @param identity the identity that the volume has adopted from another
 * @param missingData what the snapshot may lack; if empty, the label of its volume applies
 */
public record BackupDetails(
        BackupOwner owner,
        Optional<Schedule> schedule,
        Optional<KnownBackups> known,
        List<AppliedSchedule> schedules,
        Optional<DiskIdentity> identity,
        Map<String, String> settings,
        String missingData) {
    static final BackupDetails NONE =
            new BackupDetails(
                    BackupOwner.OPERATOR,
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    Map.of(),
                    "");

    /**
     * The schedule that makes a backup. The names of the components are part of the store's format.
     */
    public record Schedule(long id, long everySeconds) {}
}
