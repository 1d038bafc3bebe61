package io.ashlar.ops.explain;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Turns the leader's problems into findings, unless a diagnosis has a more detailed finding for
 * them. A problem's message contains its cause and its remedy. A kind that is not known here is
 * shown for the cluster, so that no problem goes unexplained.
 */
final class ProblemFindings {

    private static final Set<String> DIAGNOSED =
            Set.of(
                    Problem.DEGRADED,
                    Problem.UNAVAILABLE,
                    Problem.WRITES_WAIT,
                    Problem.SLOW_DEVICE,
                    Problem.DEVICE_FULL,
                    Problem.WAITS_FOR_SPACE,
                    Problem.REWRITE_INTERRUPTED,
                    Problem.BACKUP,
                    Problem.DRILL,
                    Problem.NO_RUNNER,
                    Problem.DEVICE_STUCK);

    /** The kinds whose subject is a server. */
    private static final Map<String, Urgency> OF_SERVERS =
            Map.of(
                    Problem.UNREACHABLE,
                    Urgency.DEGRADED,
                    Problem.DEVICE_HUNG,
                    Urgency.AT_RISK,
                    Problem.KEY_MISSING,
                    Urgency.AT_RISK,
                    Problem.LAST_PATH,
                    Urgency.AT_RISK,
                    Problem.STUCK,
                    Urgency.NOTICE,
                    Problem.MAINTENANCE,
                    Urgency.NOTICE,
                    Problem.MAINTENANCE_EXPIRED,
                    Urgency.NOTICE);

    /** The other kinds that are more urgent than a notice. */
    private static final Map<String, Urgency> URGENT =
            Map.ofEntries(
                    Map.entry(Problem.PARENT_OVERRIDDEN, Urgency.UNKNOWN),
                    Map.entry(Problem.UNREADABLE, Urgency.AT_RISK),
                    Map.entry(Problem.COPY_STALLED, Urgency.DEGRADED),
                    Map.entry(Problem.CERTIFICATE_EXPIRED, Urgency.AT_RISK),
                    Map.entry(Problem.HOST_PATHS, Urgency.DEGRADED),
                    Map.entry(Problem.HOST_UNAUTHENTICATED, Urgency.AT_RISK),
                    Map.entry(Problem.PEER_DOWN, Urgency.DEGRADED),
                    Map.entry(Problem.REPLICATION_LAG, Urgency.DEGRADED),
                    Map.entry(Problem.SPLIT_BRAIN, Urgency.AT_RISK),
                    Map.entry(Problem.NO_PRIMARY, Urgency.STOPPED),
                    Map.entry(Problem.REPLICA_DAMAGED, Urgency.AT_RISK));

    /** The message of a failed schedule has only the cause. */
    private static final String SCHEDULE_REMEDY =
            "Remove that cause. This notice ends with the next scheduled snapshot; see 'ashlar snapshot schedules'.";

    private ProblemFindings() {}

    static List<Finding> ofServer(List<Problem> problems, ServerId server) {
        return problems.stream()
                .filter(problem ->
                        OF_SERVERS.containsKey(problem.kind())
                                && problem.subject().equals(server.name()))
                .map(ProblemFindings::finding)
                .toList();
    }

    static Optional<Explanation> ofCluster(List<Problem> problems) {
        List<Finding> findings =
                problems.stream()
                        .filter(problem ->
                                !DIAGNOSED.contains(problem.kind())
                                        && !OF_SERVERS.containsKey(problem.kind()))
                        .map(ProblemFindings::finding)
                        .toList();
        return findings.isEmpty()
                ? Optional.empty()
                : Optional.of(Explanation.of("cluster", findings, ""));
    }

    static List<Finding> ofVolume(List<Problem> problems, String volume) {
        return problems.stream()
                .filter(problem -> problem.subject().equals(volume))
                .flatMap(problem -> ofVolume(problem).stream())
                .toList();
    }

    private static Optional<Finding> ofVolume(Problem problem) {
        return switch (problem.kind()) {
            case Problem.SCHEDULE ->
                    Optional.of(
                            new Finding(
                                    Urgency.NOTICE,
                                    "scheduled snapshots are failing",
                                    problem.message(),
                                    "The next snapshot is attempted at its scheduled time.",
                                    SCHEDULE_REMEDY));
            case Problem.UNREADABLE ->
                    Optional.of(
                            new Finding(
                                    Urgency.AT_RISK,
                                    "a block is unreadable",
                                    problem.message(),
                                    "Reads of that block fail.",
                                    ""));
            case Problem.COPY_STALLED, Problem.SELECTOR_BLOCKED -> Optional.of(finding(problem));
            default -> Optional.empty();
        };
    }

    private static Finding finding(Problem problem) {
        Urgency urgency =
                OF_SERVERS.getOrDefault(
                        problem.kind(), URGENT.getOrDefault(problem.kind(), Urgency.NOTICE));
        return new Finding(
                urgency,
                problem.message(),
                "",
                "",
                problem.kind().equals(Problem.SCHEDULE) ? SCHEDULE_REMEDY : "");
    }
}
