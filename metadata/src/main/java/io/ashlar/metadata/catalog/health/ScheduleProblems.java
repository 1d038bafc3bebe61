package io.ashlar.metadata.catalog.health;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.ScheduleCounts;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Describes schedules that fail, and volumes that cannot get a selector's schedule. The volumes of
 * one selector share a problem, because they usually share its cause.
 */
public final class ScheduleProblems {

    private static final int NAMED_VOLUMES = 3;

    private record Blocked(SelectorRow selector, Assignment.State state) {}

    private ScheduleProblems() {}

    static List<Problem> find(TablesView tables, long now) {
        List<Problem> problems = new ArrayList<>();
        Map<SelectorRow, List<Problem>> bySelector = new LinkedHashMap<>();
        BiConsumer<Schedule, List<Problem>> add =
                (schedule, found) -> {
                    if (!found.isEmpty()) {
                        SelectorRule.owner(tables, schedule.id(), schedule.volumes())
                                .map(owner -> listOf(bySelector, owner))
                                .orElse(problems)
                                .addAll(found);
                    }
                };
        tables.schedules().rows().forEach(row -> add.accept(row, problems(tables, row)));
        List<JobRow> jobs = tables.jobs().rows();
        if (!jobs.isEmpty() && tables.runners().rows().isEmpty()) {
            problems.add(
                    ProblemKind.NO_RUNNER.of(
                            "",
                            "backups are scheduled, but no runner is alive: start 'ashlar runner'"));
        }
        jobs.forEach(job -> add.accept(job, problemsOf(tables, job, now)));
        for (DrillRow drill : tables.table(Schema.DRILLS).rows()) {
            add.accept(tables.jobs().require(drill.job()), problemsOf(tables, drill, now));
        }
        bySelector.forEach((selector, found) -> problems.addAll(summarize(selector, found)));
        if (Stream.of(Assignment.State.values())
                .filter(Assignment.State::blocked)
                .anyMatch(state -> ScheduleCounts.get(tables, ScheduleCounts.inState(state)) > 0)) {
            problems.addAll(blocked(tables, tables.table(Schema.SELECTED).rows()));
        }
        return problems;
    }

    /** Lists the problems of one volume. */
    public static Answer answer(
            TablesView tables, LeaderView leader, Query.ListScheduleProblems q) {
        List<VolumeId> volume = tables.names().get(q.volume()).stream().toList();
        List<Problem> problems = new ArrayList<>();
        VolumeSchedules.snapshots(tables, volume)
                .forEach(row -> problems.addAll(problems(tables, row)));
        long now = leader.nowMillis();
        for (JobRow job : VolumeSchedules.jobs(tables, volume)) {
            problems.addAll(problemsOf(tables, job, now));
            tables.table(Schema.DRILLS)
                    .get(job.id())
                    .ifPresent(drill -> problems.addAll(problemsOf(tables, drill, now)));
        }
        problems.removeIf(problem -> !problem.subject().equals(q.volume()));
        List<SelectedVolume> selected =
                volume.stream()
                        .flatMap(id -> tables.table(Schema.SELECTED).get(id).stream())
                        .toList();
        for (Problem problem : blocked(tables, selected)) {
            problems.add(new Problem(problem.kind(), q.volume(), problem.message()));
        }
        return new Answer.ScheduleProblems(problems);
    }

    private static <K, V> List<V> listOf(Map<K, List<V>> lists, K key) {
        return lists.computeIfAbsent(key, _ -> new ArrayList<>());
    }

    private static List<Problem> problems(TablesView tables, ScheduleRow schedule) {
        if (schedule.failure().isEmpty() || ReplicationRule.pauses(tables, schedule.volumes())) {
            return List.of();
        }
        return ofEachVolume(
                        tables,
                        schedule,
                        ProblemKind.SCHEDULE,
                        name ->
                                "the last snapshot of volume '%s' that was due every %s was not taken: %s"
                                        .formatted(name, schedule.every(), schedule.failure()))
                .toList();
    }

    private static Stream<Problem> ofEachVolume(
            TablesView tables, Schedule schedule, ProblemKind kind, UnaryOperator<String> message) {
        return schedule.volumes().stream()
                .map(volume -> Views.name(tables, volume))
                .map(name -> kind.of(name, message.apply(name)));
    }

    private static List<Problem> summarize(SelectorRow selector, List<Problem> problems) {
        List<String> volumes = problems.stream().map(Problem::subject).distinct().toList();
        if (volumes.size() == 1) {
            return problems;
        }
        return List.of(
                ProblemKind.SELECTOR_FAILING.of(
                        selector.text(),
                        "the schedules of selector %s have problems for %s; for example, %s. Remove the cause, and the next runs recover; see '%s schedules %s'"
                                .formatted(
                                        selector.text(),
                                        names(volumes),
                                        problems.getFirst().message(),
                                        selector.commandGroup(),
                                        selector.options())));
    }

    private static List<Problem> blocked(TablesView tables, List<SelectedVolume> selected) {
        Map<Blocked, List<String>> volumes = new LinkedHashMap<>();
        for (SelectedVolume row : selected) {
            for (Assignment assignment : row.assignments()) {
                if (assignment.state().blocked()) {
                    SelectorRule.owner(tables, assignment)
                            .ifPresent(owner ->
                                    listOf(volumes, new Blocked(owner, assignment.state()))
                                            .add(Views.name(tables, row.volume())));
                }
            }
        }
        List<Problem> problems = new ArrayList<>();
        volumes.forEach((key, names) ->
                problems.add(
                        ProblemKind.SELECTOR_BLOCKED
                                .of(
                                        key.selector().text(),
                                        "selector %s cannot schedule %s for %s: %s"
                                                .formatted(
                                                        key.selector().text(),
                                                        key.selector().settings().purpose(),
                                                        names(names),
                                                        reason(key.state())))
                                .withDetail(key.selector().settings().purpose())));
        return problems;
    }

    private static String reason(Assignment.State state) {
        return switch (state) {
            case NEEDS_KEY ->
                    "the backups of an encrypted volume must be encrypted; set the selector again with --key FILE";
            case TOO_MANY_SNAPSHOTS ->
                    "the schedules of one volume can keep fewer than %s snapshots in total; lower a --keep"
                            .formatted(FlattenRule.MAX_SNAPSHOTS);
            case RESTORING -> "a restore has not finished; repeat it, or delete the volume";
            case BACKUP_SCHEDULE_LIMIT ->
                    "a cluster has at most %s backup schedules; remove some, or name several volumes in one"
                            .formatted(ScheduleCounts.MAX_JOBS);
            case SNAPSHOT_SCHEDULE_LIMIT ->
                    "the cluster has reached the limit of %s snapshot schedules; remove some, or name several volumes in one"
                            .formatted(ScheduleCounts.MAX_SNAPSHOT_SCHEDULES);
            case SCHEDULED, OWN, REWRITING ->
                    throw new IllegalArgumentException(state + " is not a blocked state");
        };
    }

    private static String names(List<String> volumes) {
        if (volumes.size() == 1) {
            return "volume '" + volumes.getFirst() + "'";
        }
        return "%s volumes (%s%s)"
                .formatted(
                        volumes.size(),
                        String.join(
                                ", ", volumes.subList(0, Math.min(NAMED_VOLUMES, volumes.size()))),
                        volumes.size() > NAMED_VOLUMES ? ", ..." : "");
    }

    /** Reports a problem for each volume of a job that has failed or is overdue. */
    private static List<Problem> problemsOf(TablesView tables, JobRow job, long now) {
        if ((!job.overdue(now) && job.state().failure().isEmpty())
                || ReplicationRule.pauses(tables, job.volumes())) {
            return List.of();
        }
        return ofEachVolume(
                        tables,
                        job,
                        ProblemKind.BACKUP,
                        name ->
                                "the scheduled backup of volume '%s' to %s %s"
                                        .formatted(
                                                name,
                                                job.task().store(),
                                                describeProblem(job, now)))
                .map(problem -> problem.since(job.overdueAfterMillis(), now))
                .toList();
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

    /** Reports a problem for each volume whose drill has failed or is overdue. */
    private static List<Problem> problemsOf(TablesView tables, DrillRow row, long now) {
        JobRow job = tables.jobs().require(row.job());
        if (row.state().failures() == 0
                && (!row.overdue(now) || ReplicationRule.pauses(tables, job.volumes()))) {
            return List.of();
        }
        return ofEachVolume(
                        tables,
                        job,
                        ProblemKind.DRILL,
                        name ->
                                "the restore drill of volume '%s' from %s %s"
                                        .formatted(
                                                name, job.task().store(), describe(row, job, name)))
                .map(problem -> problem.since(row.overdueAfterMillis(), now))
                .toList();
    }

    private static String describe(DrillRow row, JobRow job, String volume) {
        if (row.state().failures() > 0) {
            return "failed: " + row.failure() + "; " + row.remedy(volume, job.task());
        }
        String overdue = "is overdue (every %s): ".formatted(row.every().orElseThrow());
        if (row.state().running()) {
            return overdue
                    + "runner '%s' is still working on it".formatted(row.state().runnerName());
        }
        return overdue
                + (job.state().succeededMillis() == 0
                        ? "the schedule has not made a backup yet"
                        : "no runner is free to run it; start a runner");
    }
}
