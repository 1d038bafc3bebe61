package io.ashlar.metadata.raft.metrics;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.metrics.Meaning;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The leader's metrics for a volume that has a backup or a backup schedule. */
record BackupSample(
        @Meaning("Age of the snapshot in its last good backup; before the first, of its schedule.")
                long ageSeconds,
        @Meaning("The shortest period of its backup schedules; 0 if it has none.")
                long periodSeconds,
        @Meaning(
                        "Whether the last run of one of its schedules failed, or could not prune or export.")
                boolean failing,
        @Meaning("Whether one of its schedules has not succeeded for two periods and a minute.")
                boolean overdue) {

    /** Returns the samples by volume name; {@code now} is in milliseconds since the epoch. */
    static Map<String, BackupSample> of(TablesView tables, long now) {
        Map<VolumeId, List<JobRow>> jobs = new HashMap<>();
        Map<VolumeId, Long> since = new HashMap<>();
        for (JobRow job : tables.jobs().rows()) {
            if (ReplicationRule.pauses(tables, job.volumes())) {
                continue;
            }
            for (VolumeId volume : job.volumes()) {
                jobs.computeIfAbsent(volume, _ -> new ArrayList<>()).add(job);
                since.merge(volume, job.state().createdMillis(), Math::min);
            }
        }
        tables.backups().scan((volume, backup) -> since.put(volume, backup.atMillis()));
        Map<String, BackupSample> all = new HashMap<>();
        since.forEach((id, millis) ->
                tables.volumes()
                        .get(id)
                        .ifPresent(volume ->
                                all.put(
                                        volume.name(),
                                        of(jobs.getOrDefault(id, List.of()), millis, now))));
        return all;
    }

    private static BackupSample of(List<JobRow> jobs, long since, long now) {
        return new BackupSample(
                Math.max(0, now - since) / 1000,
                jobs.stream().mapToLong(job -> job.recurrence().every().seconds()).min().orElse(0),
                jobs.stream().anyMatch(job -> !job.state().failure().isEmpty()),
                jobs.stream().anyMatch(job -> job.overdue(now)));
    }
}
