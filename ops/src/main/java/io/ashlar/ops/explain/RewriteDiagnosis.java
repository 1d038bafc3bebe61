package io.ashlar.ops.explain;

import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Diagnoses the volumes that cannot be used until a revert, restore or import has ended. */
final class RewriteDiagnosis {

    private RewriteDiagnosis() {}

    /** Empty if the volume has no rewrite. */
    static Optional<Finding> of(VolumeRow volume, List<Problem> problems) {
        return RewriteRow.describe(volume)
                .map(what ->
                        interrupted(problems).anyMatch(volume.name()::equals)
                                ? interrupted(volume.name(), "its " + what)
                                : new Finding(
                                        Urgency.NOTICE,
                                        "it is being rewritten, and cannot be attached",
                                        "its " + what + " is running",
                                        "It can be used when that has ended.",
                                        ""));
    }

    /** Explains each interrupted rewrite of the cluster. */
    static List<Explanation> ofCluster(List<Problem> problems) {
        return interrupted(problems)
                .map(volume ->
                        Explanation.of(
                                "volume " + volume,
                                List.of(interrupted(volume, "a revert, restore or import")),
                                ""))
                .toList();
    }

    private static Stream<String> interrupted(List<Problem> problems) {
        return problems.stream()
                .filter(problem -> problem.is(ProblemKind.REWRITE_INTERRUPTED))
                .map(Problem::subject);
    }

    private static Finding interrupted(String volume, String what) {
        return new Finding(
                Urgency.of(ProblemKind.REWRITE_INTERRUPTED),
                "it cannot be attached, snapshotted or backed up",
                what + " was interrupted",
                "Its source is held, and its space stays reserved.",
                "Run %s or %s."
                        .formatted(
                                Action.FINISH_REWRITE.on(volume), Action.UNDO_REWRITE.on(volume)));
    }
}
