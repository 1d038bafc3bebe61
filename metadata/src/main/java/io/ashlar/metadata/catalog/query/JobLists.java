package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Answers queries about backup jobs, and lists the problems of those jobs. */
public final class JobLists {
    private JobLists() {}

    public static Answer answer(TablesView tables, LeaderView leader, Query.ListJobs q) {
        Set<VolumeId> wanted = Set.copyOf(q.volumes());
        return new Answer.Jobs(
                tables.jobs().rows().stream()
                        .filter(job ->
                                wanted.isEmpty()
                                        || job.volumes().stream().anyMatch(wanted::contains))
                        .toList(),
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

    /**
     * Reports a problem if no runner is alive, and one for each volume whose scheduled backup has
     * failed or is overdue.
     */
    public static List<Problem> problems(TablesView tables, long now) {
        List<JobRow> jobs = tables.jobs().rows();
        List<Problem> problems = new ArrayList<>();
        if (!jobs.isEmpty() && tables.runners().rows().isEmpty()) {
            problems.add(
                    new Problem(
                            Problem.NO_RUNNER,
                            "",
                            "backups are scheduled, but no runner is alive: start 'ashlar runner'"));
        }
        for (JobRow job : jobs) {
            if (job.overdue(now) || !job.state().failure().isEmpty()) {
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
