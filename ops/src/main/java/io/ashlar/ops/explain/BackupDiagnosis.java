package io.ashlar.ops.explain;

import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.metadata.model.Remedy.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Diagnoses scheduled backups and restore drills that fail, are overdue or have no runner. */
final class BackupDiagnosis {
    private static final String RETRIED =
            "A failed backup is retried within a quarter of its period.";

    /** The most commands in one finding. */
    private static final int MAX_COMMANDS = 5;

    private BackupDiagnosis() {}

    /**
     * Diagnoses the whole cluster. All volumes share one finding, as the cause is usually shared.
     */
    static Optional<Explanation> of(List<Problem> problems) {
        List<Finding> findings = new ArrayList<>();
        ofKind(problems, ProblemKind.NO_RUNNER)
                .forEach(problem ->
                        findings.add(
                                new Finding(
                                        Urgency.of(problem),
                                        "scheduled backups are not running",
                                        "no runner is alive",
                                        "Backups that are due start as soon as a runner is"
                                                + " available.",
                                        "Start 'ashlar runner' on at least one machine.")));
        List<Problem> failing = ofKind(problems, ProblemKind.BACKUP);
        if (!failing.isEmpty()) {
            List<String> volumes = failing.stream().map(Problem::subject).distinct().toList();
            findings.add(
                    finding(
                            "the scheduled backups of "
                                    + Count.names(volumes, "volume")
                                    + " fail or are overdue",
                            failing.getFirst(),
                            volumes));
        }
        List<Problem> drills = ofKind(problems, ProblemKind.DRILL);
        if (!drills.isEmpty()) {
            List<String> volumes = drills.stream().map(Problem::subject).distinct().toList();
            findings.add(
                    drill(
                            "the restore drills of "
                                    + Count.names(volumes, "volume")
                                    + " fail or are overdue",
                            drills.getFirst()));
        }
        return findings.isEmpty()
                ? Optional.empty()
                : Optional.of(Explanation.of("backups", findings, ""));
    }

    /** Diagnoses one volume. */
    static List<Finding> of(List<Problem> problems, String volume) {
        List<Problem> own =
                problems.stream().filter(problem -> problem.subject().equals(volume)).toList();
        return Stream.concat(
                        ofKind(own, ProblemKind.BACKUP).stream()
                                .map(problem ->
                                        finding(
                                                "its scheduled backup fails or is overdue",
                                                problem,
                                                List.of(volume))),
                        ofKind(own, ProblemKind.DRILL).stream()
                                .map(problem ->
                                        drill("its restore drill fails or is overdue", problem)))
                .toList();
    }

    /** The problem's message has the remedy for its cause. */
    private static Finding drill(String what, Problem cause) {
        return new Finding(
                Urgency.of(cause),
                what,
                cause.message(),
                "The backup may not be restorable. This notice ends when a drill succeeds.",
                "'ashlar backup schedules' shows the last drill of each schedule.");
    }

    private static Finding finding(String what, Problem cause, List<String> volumes) {
        List<Remedy> retries =
                volumes.stream().limit(MAX_COMMANDS).map(Action.RUN_BACKUP::on).toList();
        return new Finding(
                Urgency.of(cause),
                what,
                cause.message(),
                RETRIED,
                "Remove the cause, which 'ashlar backup schedules' shows for each schedule. To retry at once, run "
                        + Count.list(retries)
                        + ".");
    }

    private static List<Problem> ofKind(List<Problem> problems, ProblemKind kind) {
        return problems.stream().filter(problem -> problem.is(kind)).toList();
    }
}
