package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.ops.report.TextTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The restore drills of a backup schedule.
 *
 * @param schedule the id of the backup schedule
 * @param period the interval between drills; empty if they run only on request
 */
public record DrillReport(
        long schedule,
        List<String> volumes,
        String store,
        Optional<String> period,
        @JsonUnwrapped RunState runs) {

    /** The most schedules in one query. */
    private static final int PAGE = 1000;

    private static DrillReport of(DrillRow row, JobRow job, Map<VolumeId, String> names, long now) {
        return new DrillReport(
                row.job(),
                ScheduleSummary.names(job, names),
                job.task().store(),
                row.every().map(Period::toString),
                RunState.of(row, now));
    }

    /** Reads the drills of these schedules, given the names of their volumes. */
    public static List<DrillReport> read(
            MetadataClient metadata, Map<VolumeId, String> names, List<JobRow> jobs, long now) {
        Map<Long, DrillRow> rows = new HashMap<>();
        jobs.stream()
                .map(JobRow::id)
                .gather(Gatherers.windowFixed(PAGE))
                .flatMap(page ->
                        metadata
                                .ask(new Query.ListDrills(page), Answer.Drills.class)
                                .drills()
                                .stream())
                .forEach(row -> rows.put(row.job(), row));
        return jobs.stream()
                .flatMap(job ->
                        Stream.ofNullable(rows.get(job.id())).map(row -> of(row, job, names, now)))
                .toList();
    }

    /** Returns the table that follows another report; empty if there are no drills. */
    public static String table(List<DrillReport> drills) {
        TextTable table = new TextTable("RESTORE DRILLS", "STORE", "EVERY", "LAST GOOD", "STATE");
        for (DrillReport drill : drills) {
            table.row(
                    String.join(",", drill.volumes),
                    drill.store,
                    drill.period.orElse("-"),
                    drill.runs.lastGoodText(),
                    drill.runs.text());
        }
        return drills.isEmpty() ? "" : "\n\n" + table;
    }
}
