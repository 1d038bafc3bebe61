package io.ashlar.ops.explain;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy;
import java.util.List;
import java.util.Optional;

/**
 * Turns the leader's problems into findings, unless a diagnosis has a more detailed finding for
 * them. A problem's message contains its cause and its remedy. A kind that is not known here is
 * shown for the cluster, so that no problem goes unexplained.
 */
final class ProblemFindings {

    /** The subject under which a problem is shown. */
    private enum Place {
        /** None, because a diagnosis has a more detailed finding. */
        DIAGNOSED,
        SERVER,
        CLUSTER,
        CLUSTER_AND_VOLUME
    }

    /** The message of a failed schedule has only the cause. */
    private static final String SCHEDULE_REMEDY =
            "Remove that cause. This notice ends with the next scheduled snapshot; see 'ashlar snapshot schedules'.";

    private ProblemFindings() {}

    private static Place place(Problem problem) {
        return ProblemKind.withId(problem.kind()).map(ProblemFindings::place).orElse(Place.CLUSTER);
    }

    private static Place place(ProblemKind kind) {
        return switch (kind) {
            case DEGRADED, UNAVAILABLE, WRITES_WAIT, REWRITE_INTERRUPTED -> Place.DIAGNOSED;
            case SLOW_DEVICE, DEVICE_FULL, DEVICE_STUCK, WAITS_FOR_SPACE -> Place.DIAGNOSED;
            case BACKUP, DRILL, NO_RUNNER -> Place.DIAGNOSED;
            case PARENT_OVERRIDDEN -> Place.CLUSTER; // the volume's condition has it too
            case NO_SPARE_CAPACITY -> Place.CLUSTER; // the other servers lack the space
            case SELECTOR_BLOCKED -> Place.CLUSTER_AND_VOLUME; // also listed for single volumes
            default ->
                    switch (kind.subject()) {
                        case SERVER -> Place.SERVER;
                        case VOLUME -> Place.CLUSTER_AND_VOLUME;
                        default -> Place.CLUSTER;
                    };
        };
    }

    static List<Finding> ofServer(List<Problem> problems, ServerId server) {
        return problems.stream()
                .filter(problem ->
                        place(problem) == Place.SERVER && problem.subject().equals(server.name()))
                .map(ProblemFindings::finding)
                .toList();
    }

    static Optional<Explanation> ofCluster(List<Problem> problems) {
        List<Finding> findings =
                problems.stream()
                        .filter(problem ->
                                place(problem) == Place.CLUSTER
                                        || place(problem) == Place.CLUSTER_AND_VOLUME)
                        .map(ProblemFindings::finding)
                        .toList();
        return findings.isEmpty()
                ? Optional.empty()
                : Optional.of(Explanation.of("cluster", findings, ""));
    }

    static List<Finding> ofVolume(List<Problem> problems, String volume) {
        return problems.stream()
                .filter(problem -> problem.subject().equals(volume))
                .filter(problem -> place(problem) == Place.CLUSTER_AND_VOLUME)
                .map(ProblemFindings::ofVolume)
                .toList();
    }

    private static Finding ofVolume(Problem problem) {
        if (problem.is(ProblemKind.SCHEDULE)) {
            return new Finding(
                    Urgency.of(problem),
                    "scheduled snapshots are failing",
                    problem.message(),
                    "The next snapshot is attempted at its scheduled time.",
                    SCHEDULE_REMEDY);
        }
        return problem.is(ProblemKind.UNREADABLE)
                ? new Finding(
                        Urgency.of(problem),
                        "a block is unreadable",
                        problem.message(),
                        "Reads of that block fail.",
                        "")
                : finding(problem);
    }

    static Finding finding(Problem problem) {
        Optional<Remedy.Action> own =
                ProblemKind.withId(problem.kind()).flatMap(ProblemKind::remedy);
        return new Finding(
                Urgency.of(problem),
                Remedy.keepOnlyLast(own, problem.message()),
                "",
                "",
                problem.is(ProblemKind.SCHEDULE) ? SCHEDULE_REMEDY : "");
    }
}
