package io.ashlar.ops.health;

import io.ashlar.common.config.ShellWord;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.ReplicationRow;
import java.util.List;
import java.util.Optional;

/** Writes the findings on a volume's lost blocks, rewrite, source and replication group. */
final class DataDiagnosis {

    private DataDiagnosis() {}

    /** Uses the condition, because the leader's problems name only the first volumes. */
    static List<Finding> of(String volume, VolumeCondition condition, ClusterTables cluster) {
        boolean replica = condition.fault(VolumeFault.Kind.REPLICA).isPresent();
        return condition.faults().stream()
                .flatMap(fault -> findings(volume, fault, replica, cluster).stream())
                .toList();
    }

    private static List<Finding> findings(
            String volume, VolumeFault fault, boolean replica, ClusterTables cluster) {
        if (fault.kind() == VolumeFault.Kind.UNREADABLE_BLOCK && replica) {
            return List.of(
                    new Finding(
                            Urgency.of(ProblemKind.REPLICA_DAMAGED),
                            "a block is unreadable",
                            fault.cause(),
                            "The next transfer fetches it again.",
                            ""));
        }
        return switch (fault.kind()) {
            case UNREADABLE_BLOCK, PARENT_DAMAGED, SNAPSHOT_DAMAGED ->
                    // Without a subject, only the problem of a blocked copy names the block.
                    fault.subject().isEmpty()
                            ? List.of()
                            : ProblemFindings.ofVolume(List.of(fault.asUnreadable(volume)), volume);
            case REWRITE -> List.of(rewrite(volume, "its " + fault.subject(), cluster));
            case NO_PRIMARY ->
                    List.of(
                            new Finding(
                                    Urgency.of(ProblemKind.NO_PRIMARY),
                                    "clients are refused on both clusters",
                                    fault.cause(),
                                    "",
                                    fault.remedy(volume).asSentence()));
            case REPLICA ->
                    List.of(
                            new Finding(
                                    Urgency.NOTICE,
                                    "it is a replica, so clients are refused",
                                    fault.cause(),
                                    "Its points can be read and cloned.",
                                    ""));
            case SOURCE ->
                    List.of(
                            new Finding(
                                    Urgency.NOTICE,
                                    "it is still copying its data",
                                    fault.cause(),
                                    "It can have no snapshot or backup until then.",
                                    fault.remedy(volume).asSentence()));
            default -> List.of();
        };
    }

    private static Finding rewrite(String volume, String what, ClusterTables cluster) {
        return cluster.problem(ProblemKind.REWRITE_INTERRUPTED, volume).isPresent()
                ? ProblemFindings.interrupted(volume, what)
                : new Finding(
                        Urgency.NOTICE,
                        "it is being rewritten, and cannot be attached",
                        what + " is running",
                        "It can be used when that has ended.",
                        "");
    }

    /**
     * Returns a sentence to append to advice that gives up data; empty unless the volume is
     * replicated.
     */
    static String otherCopy(VolumeView view) {
        return Optional.ofNullable(view.volume().labels().get(ReplicationRow.LABEL))
                .map(group ->
                        " First see 'ashlar replication show %s': the volume is replicated, and the other cluster may have newer data."
                                .formatted(ShellWord.of(group)))
                .orElse("");
    }
}
