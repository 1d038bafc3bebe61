package io.ashlar.ops.explain;

import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.util.List;
import java.util.Optional;

/** Diagnoses the repairs, resyncs and flattens that wait for free space. */
final class SpaceDiagnosis {

    private SpaceDiagnosis() {}

    /**
     * Diagnoses the whole cluster. All volumes share one finding, as the cause is usually shared.
     */
    static Optional<Explanation> of(List<Problem> problems) {
        List<Problem> waiting = waiting(problems);
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        String volumes = Count.names(waiting.stream().map(Problem::subject).toList(), "volume");
        Finding finding = finding("copies for " + volumes + " wait for space", waiting.getFirst());
        return Optional.of(Explanation.of("cluster", List.of(finding), ""));
    }

    /** Diagnoses one volume. */
    static Optional<Finding> of(List<Problem> problems, String volume) {
        return waiting(problems).stream()
                .filter(problem -> problem.subject().equals(volume))
                .findFirst()
                .map(problem -> finding("a copy waits for space", problem));
    }

    private static Finding finding(String what, Problem cause) {
        return new Finding(
                Urgency.of(cause),
                what,
                cause.message(),
                "Background copies never take the space that clients need to keep writing.",
                "Add a server or a device, or delete volumes or snapshots.");
    }

    private static List<Problem> waiting(List<Problem> problems) {
        return problems.stream()
                .filter(problem -> problem.is(ProblemKind.WAITS_FOR_SPACE))
                .toList();
    }
}
