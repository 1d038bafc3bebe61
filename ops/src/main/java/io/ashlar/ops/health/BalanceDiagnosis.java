package io.ashlar.ops.health;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.MoveView;
import io.ashlar.ops.machine.BalanceSummary;
import io.ashlar.ops.report.Count;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes the moves of mirrors that are in progress, and the drains of devices. */
final class BalanceDiagnosis {

    private BalanceDiagnosis() {}

    /** Returns the explanation; empty if nothing is moving or draining. */
    static Optional<Explanation> of(Answer.Balance balance, ClusterTables cluster) {
        List<Finding> findings = new ArrayList<>();
        if (!balance.running().isEmpty()) {
            BalanceSummary summary = BalanceSummary.of(balance);
            findings.add(
                    new Finding(
                            Urgency.NOTICE,
                            "mirrors are moving: " + summary.progress(),
                            balance.running().stream()
                                    .map(MoveView::reason)
                                    .distinct()
                                    .sorted()
                                    .map(BalanceDiagnosis::why)
                                    .collect(Collectors.joining("; ")),
                            "Each old mirror is kept until the new one is in sync. Now "
                                    + summary.spread()
                                    + ".",
                            ""));
        }
        cluster.devices().values().stream()
                .filter(DeviceRow::draining)
                .forEach(device -> findings.add(drain(device, cluster)));
        balance.problems().forEach(problem -> findings.add(ProblemFindings.finding(problem)));
        return findings.isEmpty()
                ? Optional.empty()
                : Optional.of(Explanation.of("balancer", findings));
    }

    private static Finding drain(DeviceRow device, ClusterTables cluster) {
        long mirrors = cluster.mirrors(device.id());
        return new Finding(
                Urgency.NOTICE,
                "the device %s of %s is being drained; %s left"
                        .formatted(device.path(), device.server(), Count.of(mirrors, "mirror")),
                "an operator requested the drain",
                mirrors == 0
                        ? "It is empty and may be taken out of the server."
                        : "Its mirrors move to other devices while their extents are healthy.",
                mirrors == 0 && cluster.online(device.id())
                        ? DeviceAdvice.drained(device.server(), device.id(), cluster)
                        : Advice.NONE);
    }

    private static String why(MirrorMove.Reason reason) {
        return switch (reason) {
            case OPERATOR -> "an operator requested it";
            case FULL -> "a device is nearly full";
            case DRAIN -> "a device is being drained";
            case CLASS -> "a volume requires another device class";
            case ZONE -> "mirrors of an extent share a zone";
            case FILL -> "the devices are unevenly filled";
            case LOCALITY -> "a volume is used on a machine that has no mirror of it";
        };
    }
}
