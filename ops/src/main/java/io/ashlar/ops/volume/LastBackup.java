package io.ashlar.ops.volume;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.snapshot.SnapshotsReport;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A volume's last successful backup, scheduled or manual, as the metadata group has recorded it.
 *
 * @param name the backup's name in its store
 * @param at the time when its snapshot was requested
 * @param ageSeconds the age of the snapshot in seconds, by the metadata leader's clock
 */
public record LastBackup(String name, String store, String at, long ageSeconds) {
    /** Extracts it from the answer to a query for one volume. */
    static Optional<LastBackup> of(Answer.Jobs answer) {
        return byVolume(answer).values().stream().findFirst();
    }

    static Map<VolumeId, LastBackup> byVolume(Answer.Jobs answer) {
        Map<VolumeId, LastBackup> all = new HashMap<>();
        answer.backups()
                .forEach(row ->
                        all.put(
                                row.volume(),
                                new LastBackup(
                                        row.name(),
                                        row.store(),
                                        Times.utc(row.atMillis()),
                                        age(row.atMillis(), now(answer)))));
        return all;
    }

    /**
     * The current time by the leader's clock, or by this machine's clock if a newly elected leader
     * has not supplied one.
     */
    public static long now(Answer.Jobs answer) {
        return answer.nowMillis() == 0 ? System.currentTimeMillis() : answer.nowMillis();
    }

    public static long age(long millis, long now) {
        return Math.max(0, now - millis) / 1000;
    }

    String text() {
        return "%s ago: %s in %s"
                .formatted(
                        SnapshotsReport.age(ageSeconds), name.isEmpty() ? "a backup" : name, store);
    }
}
