package io.ashlar.metadata.raft.metrics;

import io.ashlar.common.id.VolumeId;
import io.ashlar.common.metrics.Meaning;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The leader's metrics for a volume with restore drills. With several schedules, the worst counts.
 */
record DrillSample(
        @Meaning(
                        "Time since its last successful restore drill began; before the first, since drills were scheduled.")
                long ageSeconds,
        @Meaning("The shortest period of its drills; 0 if they run only on request.")
                long periodSeconds,
        @Meaning("Whether the last drill of one of its schedules failed.") boolean failing,
        @Meaning(
                        "Whether no drill of one of its schedules has succeeded for two periods and a minute.")
                boolean overdue) {

    /** Returns the samples by volume name; {@code now} is in milliseconds since the epoch. */
    static Map<String, DrillSample> of(TablesView tables, long now) {
        Map<String, DrillSample> all = new HashMap<>();
        for (DrillRow row : tables.table(Schema.DRILLS).rows()) {
            List<VolumeId> volumes = tables.jobs().get(row.job()).orElseThrow().volumes();
            DrillSample sample =
                    new DrillSample(
                            Math.max(0, now - row.state().currentAsOf()) / 1000,
                            row.periodMillis() / 1000,
                            row.state().failures() > 0,
                            row.overdue(now) && !ReplicationRule.pauses(tables, volumes));
            for (VolumeId id : volumes) {
                tables.volumes()
                        .get(id)
                        .ifPresent(volume -> all.merge(volume.name(), sample, DrillSample::worst));
            }
        }
        return all;
    }

    /** The age of a drill that ran only on request does not count beside periodic ones. */
    private DrillSample worst(DrillSample other) {
        if ((periodSeconds == 0) != (other.periodSeconds == 0)) {
            DrillSample periodic = periodSeconds == 0 ? other : this;
            return new DrillSample(
                    periodic.ageSeconds,
                    periodic.periodSeconds,
                    failing || other.failing,
                    periodic.overdue);
        }
        return new DrillSample(
                Math.max(ageSeconds, other.ageSeconds),
                Math.min(periodSeconds, other.periodSeconds),
                failing || other.failing,
                overdue || other.overdue);
    }
}
