package io.ashlar.ops.console;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.ops.backup.ScheduledBackupsReport;
import io.ashlar.ops.volume.LastBackup;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The first backup schedules, those that fail or are overdue before the others.
 *
 * @param first the report of those schedules, which names only the first volumes of each
 * @param volumeCounts the number of volumes of each of them, by its id
 * @param total the number of schedules in the cluster
 * @param failing the number of those whose last run has failed, or that are overdue
 */
record BackupSummary(
        ScheduledBackupsReport first, Map<Long, Integer> volumeCounts, int total, long failing) {

    static final int SHOWN = 20;
    private static final int NAMED = 3;

    static Scanned read(MetadataClient metadata) {
        Answer.Jobs all = metadata.ask(new Query.ListJobs(List.of()), Answer.Jobs.class);
        long now = LastBackup.now(all);
        Predicate<JobRow> fails = job -> job.overdue(now) || !job.state().failure().isEmpty();
        List<JobRow> shown =
                all.jobs().stream()
                        .sorted(Comparator.comparing(job -> !fails.test(job)))
                        .limit(SHOWN)
                        .toList();
        Map<VolumeId, String> names =
                metadata.names(
                        shown.stream()
                                .flatMap(job -> job.volumes().stream().limit(NAMED))
                                .toList());
        BackupSummary summary =
                new BackupSummary(
                        ScheduledBackupsReport.of(
                                metadata, names, all, shown, /* drills= */ List.of()),
                        shown.stream()
                                .collect(Collectors.toMap(JobRow::id, job -> job.volumes().size())),
                        all.jobs().size(),
                        all.jobs().stream().filter(fails).count());
        return Scanned.json(summary, summary.total + (long) Scanned.ROWS_PER_LOOKUP * names.size());
    }
}
