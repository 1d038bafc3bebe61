package io.ashlar.ops.runner;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.work.Task;
import java.time.Duration;
import java.util.List;

/** The work on one claimed source, whose progress is stored in the source's row. */
abstract sealed class SourceTask extends Task<SourceStatus, Boolean>
        permits SourceJob, SourceCleanup {

    /** Progress alone is reported no more often. */
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);

    private final ClusterAccess cluster;
    private long reportedNanos = System.nanoTime();

    SourceTask(ClusterAccess cluster, SourceStatus source) {
        super(
                "source of volume",
                source.row().volume(),
                List.of(
                        source.row().claim().orElseThrow(),
                        source.state() == SourceStatus.State.ENDED),
                source);
        this.cluster = cluster;
    }

    /** Takes the source's current state, and returns what to report. */
    abstract SourceProgress update(SourceStatus now);

    @Override
    protected final void renew(SourceStatus latest) {
        SourceRow row = latest.row();
        SourceProgress stored = row.progress();
        SourceProgress now = update(latest);
        boolean urgent =
                now.connected() != stored.connected() || !now.failure().equals(stored.failure());
        if (urgent
                || (!now.equals(stored)
                        && System.nanoTime() - reportedNanos >= REPORT_INTERVAL.toNanos())) {
            reportedNanos = System.nanoTime();
            cluster.submit(
                    new Command.ReportSource(row.volume(), row.claim().orElseThrow(), now),
                    Answer.Done.class);
        }
    }
}
