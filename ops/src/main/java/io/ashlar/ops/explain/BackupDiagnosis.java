package io.ashlar.ops.explain;

import io.ashlar.metadata.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Diagnoses scheduled backups that fail, are overdue or have no runner. */
final class BackupDiagnosis {
    private static final String RETRIED =
            "A failed backup is retried within a quarter of its period.";
    private static final String REMEDY =
            "See 'ashlar backup schedules'; after fixing the cause, 'ashlar backup run VOLUME'"
                    + " retries at once.";

    private BackupDiagnosis() {}

    /**
     * Diagnoses the whole cluster. All volumes share one finding, as the cause is usually shared.
     */
    static Optional<Explanation> of(List<Problem> problems) {
        List<Finding> findings = new ArrayList<>();
        ofKind(problems, Problem.NO_RUNNER)
                .forEach(_ ->
                        findings.add(
                                new Finding(
                                        Urgency.NOTICE,
                                        "scheduled backups are not running",
                                        "no runner is alive",
                                        "Backups that are due start as soon as a runner is"
                                                + " available.",
                                        "Start 'ashlar runner' on at least one machine.")));
        List<Problem> failing = ofKind(problems, Problem.BACKUP);
        if (!failing.isEmpty()) {
            List<String> volumes = failing.stream().map(Problem::subject).distinct().toList();
            findings.add(
                    finding(
                            "the scheduled backups of "
                                    + Count.names(volumes, "volume")
                                    + " fail or are overdue",
                            failing.getFirst()));
        }
        return findings.isEmpty()
                ? Optional.empty()
                : Optional.of(Explanation.of("backups", findings, ""));
    }

    /** Diagnoses one volume. */
    static List<Finding> of(List<Problem> problems, String volume) {
        return ofKind(problems, Problem.BACKUP).stream()
                .filter(problem -> problem.subject().equals(volume))
                .map(problem -> finding("its scheduled backup fails or is overdue", problem))
                .toList();
    }

    private static Finding finding(String what, Problem cause) {
        return new Finding(Urgency.NOTICE, what, cause.message(), RETRIED, REMEDY);
    }

    private static List<Problem> ofKind(List<Problem> problems, String kind) {
        return problems.stream().filter(problem -> problem.kind().equals(kind)).toList();
    }
}
