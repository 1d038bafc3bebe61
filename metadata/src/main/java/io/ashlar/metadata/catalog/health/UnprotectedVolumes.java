package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.SystemLabel;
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
 * Finds the volumes that need a backup, and have no recent one. A status reads one page of the
 * volumes. If there are more, it shows the result of the leader's last scan, which reads a page
 * each second. Not thread-safe.
 */
public final class UnprotectedVolumes {
    public static final int PAGE = 256;

    private static final Duration RECENT = Duration.ofDays(7);
    private static final Duration PAGE_INTERVAL = Duration.ofSeconds(1);

    /** The status does not use the scan of a single page, so that only watches for growth. */
    private static final Duration SINGLE_PAGE_INTERVAL = Duration.ofMinutes(1);

    private static final int MAX_NAMED = 5;

    private Scan scan = new Scan();
    private Optional<Problem> found = Optional.empty();
    private OptionalLong nextNanos = OptionalLong.empty();

    /** One scan of the volumes table. */
    private static final class Scan {
        private final List<VolumeRow> oldest = new ArrayList<>();
        private int count;
        private int pages;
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
                next = new VolumeId(volume.id().value() + 1);
            }
            pages++;
            return page.size() == PAGE;
        }

        Optional<Problem> problem(String quantifier) {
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

    /** Returns one problem for all these volumes. */
    static Optional<Problem> find(TablesView tables, LeaderView leader) {
        Scan first = new Scan();
        return first.readPage(tables, leader.clockMillis())
                ? leader.findings().unprotected().or(() -> first.problem("at least "))
                : first.problem("");
    }

    /** Reads the next page if it is due, and returns the result of the last complete scan. */
    public Optional<Problem> poll(TablesView tables, long nowMillis, long nowNanos) {
        if (nowNanos - nextNanos.orElse(nowNanos) >= 0) {
            Duration pause = PAGE_INTERVAL;
            if (!scan.readPage(tables, nowMillis)) {
                found = scan.problem("");
                pause = scan.pages == 1 ? SINGLE_PAGE_INTERVAL : PAGE_INTERVAL;
                scan = new Scan();
            }
            nextNanos = OptionalLong.of(nowNanos + pause.toNanos());
        }
        return found;
    }

    /** Forgets what this peer has found in an earlier term. */
    public void restart() {
        scan = new Scan();
        found = Optional.empty();
        nextNanos = OptionalLong.empty();
    }

    private static boolean needsBackup(TablesView tables, VolumeRow volume) {
        return volume.live()
                && !"none".equals(volume.labels().get("backup"))
                && !DrillVolume.isName(volume.name())
                && !volume.labels().containsKey(SystemLabel.REPLICATION_TEST.key())
                && ReplicationRule.fencing(tables, volume.id()).isEmpty();
    }

    /** A backup is also recent for two periods of one of the volume's schedules. */
    private static boolean hasBackup(TablesView tables, VolumeId volume, long nowMillis) {
        return tables.backups()
                .get(volume)
                .map(backup -> nowMillis - backup.atMillis())
                .filter(age ->
                        age <= RECENT.toMillis()
                                || VolumeSchedules.jobs(tables, List.of(volume)).stream()
                                        .anyMatch(job -> age <= 2 * job.recurrence().millis()))
                .isPresent();
    }
}
