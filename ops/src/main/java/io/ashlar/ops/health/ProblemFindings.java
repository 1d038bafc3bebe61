package io.ashlar.ops.health;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.ops.report.Count;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Formats the leader's problems as findings. A kind that is not known here is shown for the
 * cluster, so that no problem goes unexplained.
 */
final class ProblemFindings {

    /** The subject under which a problem is shown. */
    private enum Place {
        /** None, because a diagnosis has a more detailed finding. */
        DIAGNOSED,
        SERVER,
        CLUSTER,
        CLUSTER_AND_VOLUME,
        /**
         * Its volume. For the cluster, all volumes share a finding, as they often share a cause.
         */
        SHARED
    }

    /** The most commands in one finding. */
    private static final int MAX_COMMANDS = 5;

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
            case SLOW_DEVICE, DEVICE_FULL, DEVICE_STUCK -> Place.DIAGNOSED;
            case WAITS_FOR_SPACE, BACKUP, DRILL, NO_RUNNER -> Place.SHARED;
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

    private static Stream<Problem> shownAt(List<Problem> problems, Place... places) {
        return problems.stream().filter(problem -> List.of(places).contains(place(problem)));
    }

    static List<Finding> ofServer(List<Problem> problems, ServerId server) {
        return shownAt(problems, Place.SERVER)
                .filter(problem -> problem.subject().equals(server.name()))
                .map(ProblemFindings::finding)
                .toList();
    }

    static List<Finding> ofVolume(List<Problem> problems, String volume) {
        return shownAt(problems, Place.CLUSTER_AND_VOLUME, Place.SHARED)
                .filter(problem -> problem.subject().equals(volume))
                .map(problem -> detailed(problem, List.of()).since(problem.sinceMillis()))
                .toList();
    }

    static List<Explanation> ofCluster(List<Problem> problems) {
        List<Explanation> all = new ArrayList<>();
        all.add(Explanation.of("cluster", shared(problems, ProblemKind.WAITS_FOR_SPACE)));
        all.add(
                Explanation.of(
                        "cluster",
                        shownAt(problems, Place.CLUSTER, Place.CLUSTER_AND_VOLUME)
                                .map(ProblemFindings::finding)
                                .toList()));
        all.add(
                Explanation.of(
                        "backups",
                        shared(
                                problems,
                                ProblemKind.NO_RUNNER,
                                ProblemKind.BACKUP,
                                ProblemKind.DRILL)));
        for (Problem problem : problems) {
            if (problem.is(ProblemKind.REWRITE_INTERRUPTED)) {
                Finding finding = interrupted(problem.subject(), "a revert, restore or import");
                all.add(Explanation.of("volume " + problem.subject(), List.of(finding)));
            }
        }
        all.removeIf(explanation -> explanation.findings().isEmpty());
        return all;
    }

    /** Returns one finding for all the problems of each kind. */
    private static List<Finding> shared(List<Problem> problems, ProblemKind... kinds) {
        return Stream.of(kinds)
                .map(kind -> problems.stream().filter(problem -> problem.is(kind)).toList())
                .filter(same -> !same.isEmpty())
                .map(same ->
                        detailed(
                                        same.getFirst(),
                                        same.stream().map(Problem::subject).distinct().toList())
                                .since(same.getFirst().sinceMillis()))
                .toList();
    }

    /**
     * Shows the message as the cause, and adds the symptom and what happens next.
     *
     * @param volumes those that share the finding; empty in the explanation of the volume itself
     */
    private static Finding detailed(Problem problem, List<String> volumes) {
        Urgency urgency = Urgency.of(problem);
        boolean own = volumes.isEmpty();
        String names = Count.names(volumes, "volume");
        return switch (ProblemKind.withId(problem.kind()).orElseThrow()) {
            case WAITS_FOR_SPACE ->
                    new Finding(
                            urgency,
                            own
                                    ? "a copy waits for space"
                                    : "copies for " + names + " wait for space",
                            problem.message(),
                            "Background copies never take the space that clients need to keep writing.",
                            "Add a server or a device, or delete volumes or snapshots.");
            case NO_RUNNER ->
                    new Finding(
                            urgency,
                            "scheduled backups are not running",
                            "no runner is alive",
                            "Backups that are due start as soon as a runner is available.",
                            "Start 'ashlar runner' on at least one machine.");
            case BACKUP ->
                    new Finding(
                            urgency,
                            own
                                    ? "its scheduled backup fails or is overdue"
                                    : "the scheduled backups of " + names + " fail or are overdue",
                            problem.message(),
                            "A failed backup is retried within a quarter of its period.",
                            retry(own ? List.of(problem.subject()) : volumes));
            case DRILL ->
                    new Finding(
                            urgency,
                            own
                                    ? "its restore drill fails or is overdue"
                                    : "the restore drills of " + names + " fail or are overdue",
                            problem.message(),
                            "The backup may not be restorable. This notice ends when a drill succeeds.",
                            "'ashlar backup schedules' shows the last drill of each schedule.");
            case SCHEDULE ->
                    new Finding(
                            urgency,
                            "scheduled snapshots are failing",
                            problem.message(),
                            "The next snapshot is attempted at its scheduled time.",
                            SCHEDULE_REMEDY);
            case UNREADABLE ->
                    new Finding(
                            urgency,
                            "a block is unreadable",
                            problem.message(),
                            "Reads of that block fail.",
                            "");
            default -> finding(problem);
        };
    }

    private static Advice retry(List<String> volumes) {
        List<Remedy> backups =
                volumes.stream().limit(MAX_COMMANDS).map(Action.RUN_BACKUP::on).toList();
        return new Advice(
                "Remove the cause, which 'ashlar backup schedules' shows for each schedule. To retry at once, run %s."
                        .formatted(Count.list(backups)),
                backups);
    }

    static Finding interrupted(String volume, String rewrite) {
        return new Finding(
                Urgency.of(ProblemKind.REWRITE_INTERRUPTED),
                "it cannot be attached, snapshotted or backed up",
                rewrite + " was interrupted",
                "Its source is held, and its space stays reserved.",
                Advice.of(
                        "Run %s or %s.",
                        Action.FINISH_REWRITE.on(volume), Action.UNDO_REWRITE.on(volume)));
    }

    /** Shows the message alone, which contains the cause and the remedy. */
    static Finding finding(Problem problem) {
        String todo = problem.is(ProblemKind.SCHEDULE) ? SCHEDULE_REMEDY : "";
        return new Finding(
                        Urgency.of(problem),
                        problem.message(),
                        "",
                        "",
                        new Advice(todo, problem.remedies()))
                .since(problem.sinceMillis());
    }
}
