package io.ashlar.metadata.catalog.history;

import static io.ashlar.metadata.catalog.history.ClusterEvents.row;

import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds the cluster events for restore drills. So that frequent drills do not displace the rest of
 * the history, it omits repeated failures, and routine successes of drills that run more than
 * daily.
 */
public final class DrillClusterEvents {
    private static final int REPORTED_FAILURES = 3;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private DrillClusterEvents() {}

    /**
     * Reads a running drill before the event that ends it is applied. The returned supplier is
     * called after that event.
     */
    public static Supplier<List<NewsRow>> watch(TablesView tables, Optional<DrillRow> running) {
        return () ->
                running
                        .flatMap(before ->
                                tables.table(Schema.DRILLS)
                                        .get(before.job())
                                        .filter(after -> isRecorded(before, after)))
                        .map(after -> event(tables, after))
                        .stream()
                        .toList();
    }

    private static boolean isRecorded(DrillRow before, DrillRow after) {
        if (after.state().failures() > 0) {
            return (after.state().failures() <= REPORTED_FAILURES
                            && !after.failure().equals(before.failure()))
                    || (before.damage().isEmpty() && !after.damage().isEmpty());
        }
        return before.state().failures() > 0
                || before.state().succeededMillis() == 0
                || after.every().isEmpty()
                || after.periodMillis() >= DAY_MILLIS;
    }

    private static NewsRow event(TablesView tables, DrillRow drill) {
        JobRow job = tables.jobs().require(drill.job());
        boolean failed = drill.state().failures() > 0;
        return row(
                failed ? NewsKind.DRILL_FAILED : NewsKind.DRILL_SUCCEEDED,
                Views.name(tables, job.volumes().getFirst()),
                "",
                drill.state().runnerName(),
                job.volumes().size(),
                failed ? drill.state().failure() : job.task().store());
    }
}
