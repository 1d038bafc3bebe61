package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Finds the volumes that need a backup and have no recent one, those that have an owner, and those
 * without a key. The leader reads a page of the volumes each second, so that a status reads none.
 * Not thread-safe.
 */
public final class VolumeScan {
    public static final int PAGE = 256;

    private static final Duration PAGE_INTERVAL = Duration.ofSeconds(1);

    private static final int MAX_NAMED = 5;

    private Scan scan = new Scan();
    private LeaderView.Scanned found = LeaderView.Scanned.NONE;
    private boolean hasScanned;
    private OptionalLong nextNanos = OptionalLong.empty();

    /** One scan of the volumes table. */
    private static final class Scan {
        private final List<VolumeRow> oldest = new ArrayList<>();
        private final List<VolumeId> owned = new ArrayList<>();
        private int count;
        private int unencrypted;

        private VolumeId next = new VolumeId(1);

        /** Returns whether there may be a further page. */
        boolean readPage(TablesView tables, long nowMillis) {
            List<Map.Entry<VolumeId, VolumeRow>> page =
                    tables.volumes().page(next, new VolumeId(Long.MAX_VALUE), PAGE);
            for (Map.Entry<VolumeId, VolumeRow> entry : page) {
                VolumeRow volume = entry.getValue();
                if (needsBackup(tables, volume) && !hasBackup(tables, volume.id(), nowMillis)) {
                    count++;
                    if (oldest.size() < MAX_NAMED) {
                        oldest.add(volume);
                    }
                }
                if (!volume.publications().owned().isEmpty()) {
                    owned.add(volume.id());
                }
                if (volume.live() && volume.policy().key().isEmpty()) {
                    unencrypted++;
                }
                next = new VolumeId(volume.id().value() + 1);
            }

            return page.size() == PAGE;
        }

        LeaderView.Scanned result(String quantifier) {
            return new LeaderView.Scanned(problem(quantifier), List.copyOf(owned), unencrypted);
        }

        private Optional<Problem> problem(String quantifier) {
            if (count == 0) {
                return Optional.empty();
            }
            String message =
                    "%s no recent backup (%s%s): schedule backups, or set the label backup=none where none is needed"
                            .formatted(
                                    quantifier
                                            + (count == 1
                                                    ? "1 volume has"
                                                    : count + " volumes have"),
                                    oldest.stream()
                                            .map(VolumeRow::name)
                                            .collect(Collectors.joining(", ")),
                                    count > MAX_NAMED ? ", ..." : "");
            return Optional.of(
                    ProblemKind.NO_BACKUP
                            .of("", message)
                            .withDetail(oldest.getFirst().id().toString()));
        }
    }

    /** Reads the next page if it is due, and returns the result of the last scan. */
    public LeaderView.Scanned poll(TablesView tables, long nowMillis, long nowNanos) {
        if (nowNanos - nextNanos.orElse(nowNanos) >= 0) {
            if (!scan.readPage(tables, nowMillis)) {
                found = scan.result("");
                hasScanned = true;
                scan = new Scan();
            } else if (!hasScanned) {
                found = scan.result("at least ");
            }
            nextNanos = OptionalLong.of(nowNanos + PAGE_INTERVAL.toNanos());
        }
        return found;
    }

    /** Forgets what this peer has found in an earlier term. */
    public void restart() {
        scan = new Scan();
        hasScanned = false;
        found = LeaderView.Scanned.NONE;
        nextNanos = OptionalLong.empty();
    }

    private static boolean needsBackup(TablesView tables, VolumeRow volume) {
        return BackupRow.isNeededBy(volume)
                && ReplicationRule.fencing(tables, volume.id()).isEmpty();
    }

    private static boolean hasBackup(TablesView tables, VolumeId volume, long nowMillis) {
        return tables.backups()
                .get(volume)
                .filter(backup ->
                        backup.isRecent(
                                nowMillis, () -> VolumeSchedules.jobs(tables, List.of(volume))))
                .isPresent();
    }
}
