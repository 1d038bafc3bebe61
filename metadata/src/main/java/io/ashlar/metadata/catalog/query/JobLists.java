package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers queries about backup jobs, and lists the problems of those jobs. */
public final class JobLists {
    private JobLists() {}

    public static Answer answer(TablesView tables, LeaderView leader, Query.ListJobs q) {

        return new Answer.Jobs(
                q.volumes().isEmpty()
                        ? tables.jobs().rows()
                        : VolumeSchedules.jobs(tables, q.volumes()),
                tables.runners().rows(),
                q.volumes().stream().flatMap(id -> tables.backups().get(id).stream()).toList(),
                leader.nowMillis());
    }

    public static Answer answer(TablesView tables, LeaderView leader, Query.RunnerHeartbeat q) {
        Optional<RunnerRow> runner = tables.runners().get(q.runner());
        return new Answer.Jobs(
                runner.flatMap(row -> tables.jobs().get(row.job())).stream().toList(),
                runner.stream().toList(),
                List.of(),
                leader.nowMillis());
    }

    /** Reports a problem for each volume of a job that has failed or is overdue. */
    static List<Problem> problems(TablesView tables, JobRow job, long now) {
        List<Problem> problems = new ArrayList<>();
        if ((job.overdue(now) || !job.state().failure().isEmpty())
                && !ReplicationRule.pauses(tables, job.volumes())) {
            for (VolumeId volume : job.volumes()) {
                String name = Views.name(tables, volume);
                problems.add(
                        new Problem(
                                Problem.BACKUP,
                                name,
                                "the scheduled backup of volume '%s' to %s %s"
                                        .formatted(
                                                name,
                                                job.task().store(),
                                                describeProblem(job, now))));
            }
        }
        return problems;
    }

    private static String describeProblem(JobRow job, long now) {
        JobState state = job.state();
        String failed = (state.failures() > 0 ? "failed: " : "is stored, but ") + state.failure();
        if (!job.overdue(now)) {
            return failed;
        }
        String overdue = "is overdue (every %s)".formatted(job.recurrence().every());
        if (state.failures() > 0) {
            return overdue + " and " + failed;
        }
        return overdue
                + (state.running()
                        ? ": runner '%s' is still working on it".formatted(state.runnerName())
                        : ": it waits for an idle runner");
    }
}
