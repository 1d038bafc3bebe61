package io.ashlar.metadata.catalog.history;

import static io.ashlar.metadata.catalog.history.ClusterEvents.known;
import static io.ashlar.metadata.catalog.history.ClusterEvents.row;

import io.ashlar.metadata.catalog.rules.OperationRule;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds the cluster events for backup jobs and their restore drills. An event is recorded when a
 * job is created, changed or removed, when it fails, and when it succeeds after a failure. A
 * routine successful run records no event.
 */
public final class JobClusterEvents {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /**
     * The number of consecutive failures that are recorded as cluster events. There is a limit
     * because the reason may differ in each attempt. Later failures appear only in the job's row.
     */
    private static final int REPORTED_FAILURES = 3;

    private static final int MAX_ERROR_LENGTH = 500;

    private JobClusterEvents() {}

    /**
     * Reads a job before an event is applied. The returned supplier, called after the event,
     * compares the job with that state and returns the cluster events to record.
     */
    public static Supplier<List<NewsRow>> watch(TablesView tables, long id) {
        Optional<JobRow> before = tables.jobs().get(id);
        boolean known = isFailureKnown(tables, before);
        return () -> {
            Optional<JobRow> after = tables.jobs().get(id);
            // A selector records only its first failure, and the recovery of its last volume.
            if (known && isFailureKnown(tables, after)) {
                return List.of();
            }
            return after
                    .or(() -> before)
                    .flatMap(job -> kind(before, after).map(kind -> event(tables, job, kind)))
                    .stream()
                    .toList();
        };
    }

    private static boolean isFailureKnown(TablesView tables, Optional<JobRow> job) {
        return job.filter(row -> SelectorRule.isFailureKnown(tables, row.id(), row.volumes()))
                .isPresent();
    }

    private static Optional<NewsKind> kind(Optional<JobRow> before, Optional<JobRow> after) {
        if (after.isEmpty()) {
            return Optional.of(NewsKind.BACKUP_UNSCHEDULED);
        }
        JobState now = after.get().state();
        if (!before.map(job -> job.with(now)).equals(after)) {
            return Optional.of(NewsKind.BACKUP_SCHEDULED);
        }
        JobState old = before.orElseThrow().state();
        if (now.failure().equals(old.failure()) || now.failures() > REPORTED_FAILURES) {
            return Optional.empty();
        }
        if (now.failure().isEmpty()) {
            return Optional.of(NewsKind.BACKUP_RECOVERED);
        }
        boolean stillWarning =
                now.failures() == 0 && old.failures() == 0 && !old.failure().isEmpty();
        return stillWarning ? Optional.empty() : Optional.of(NewsKind.BACKUP_FAILED);
    }

    private static NewsRow event(TablesView tables, JobRow job, NewsKind kind) {
        return row(
                kind,
                Views.name(tables, job.volumes().getFirst()),
                "",
                kind == NewsKind.BACKUP_SCHEDULED
                        ? job.recurrence().every().toString()
                        : job.state().runnerName(),
                job.volumes().size(),
                kind == NewsKind.BACKUP_FAILED ? job.state().failure() : job.task().store());
    }

    /**
     * Reads a running drill before the event that ends it is applied. The returned supplier is
     * called after that event.
     */
    public static Supplier<List<NewsRow>> watchDrill(
            TablesView tables, Optional<DrillRow> running) {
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

    /**
     * So that frequent drills do not displace the rest of the history, this omits repeated
     * failures, and routine successes of drills that run more than daily.
     */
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

    /** Records the failure of a job of the API, unless it was cancelled. */
    public static Supplier<List<NewsRow>> operationUpdated(
            TablesView tables, Event.OperationUpdated e) {
        return ClusterEvents.known(
                OperationRule.find(tables, e.attempt().operation())
                        .map(StoredOperation::row)
                        .filter(job -> e.state() == OperationRow.State.FAILED && !job.cancelling())
                        .flatMap(job ->
                                job.details()
                                        .map(details ->
                                                ClusterEvents.row(
                                                        NewsKind.JOB_FAILED,
                                                        job.volume(),
                                                        details.subject()
                                                                .getOrDefault("server", ""),
                                                        job.kind(),
                                                        0,
                                                        Utf8.oneLine(
                                                                e.result(), MAX_ERROR_LENGTH)))));
    }
}
