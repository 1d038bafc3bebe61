package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.volume.LastBackup;
import java.util.List;
import java.util.Map;

/**
 * A report on a volume, and the restore drills of its backup schedules.
 *
 * @param report its fields are fields of this report's JSON
 */
public record DrillsReport(@JsonUnwrapped Report report, List<DrillReport> drills)
        implements Report {

    /** Adds the drills of a volume's schedules to a report. They name only that volume. */
    public static Report ofVolume(MetadataClient metadata, VolumeRow volume, Report report) {
        Answer.Jobs jobs =
                metadata.ask(new Query.ListJobs(List.of(volume.id())), Answer.Jobs.class);
        return new DrillsReport(
                report,
                DrillReport.read(
                        metadata,
                        Map.of(volume.id(), volume.name()),
                        jobs.jobs(),
                        LastBackup.now(jobs)));
    }

    @Override
    public String text() {
        return report.text() + DrillReport.table(drills);
    }
}
