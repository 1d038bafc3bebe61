package io.ashlar.ops.health;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Problem;
import io.ashlar.ops.machine.BalanceSummary;
import io.ashlar.ops.machine.PeerReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The output of {@code ashlar status}.
 *
 * @param peers the metadata peers, as {@code id@host:port}
 * @param leader the id of the leading peer
 * @param extentsBelowPolicy the number of extents with fewer in-sync mirrors than configured
 * @param extentsMoving the number of extents with a mirror that is being replaced or moved
 * @param copyBytesPerSecond the cluster-wide limit on resync traffic; 0 for no limit
 * @param repairAfterSeconds how long a server may be down before its mirrors are rebuilt elsewhere
 * @param metadataPeers the state that each peer reports; omitted if the peers were not queried
 * @param volumesDegraded the number of volumes with too few in-sync mirrors
 * @param problems warnings, which name only the first few degraded volumes
 * @param reminders missing backups and copies of recovery kits. They are not among the problems,
 *     because scripts wait for an empty list of those
 * @param balancer the state of the balancer; omitted if it was not queried
 */
public record StatusReport(
        String cluster,
        List<String> peers,
        String leader,
        long appliedIndex,
        int volumes,
        int servers,
        int serversAlive,
        int extentsBelowPolicy,
        int extentsMoving,
        long copyBytesPerSecond,
        long repairAfterSeconds,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<PeerReport> metadataPeers,
        int volumesDegraded,
        List<Warning> problems,
        List<Warning> reminders,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BalanceSummary> balancer)
        implements Report {

    /** Builds the report from the metadata group's answer. */
    public static StatusReport of(Answer.Status status) {
        return of(status, List.of(), Optional.empty());
    }

    /** Builds the report, including the state of each metadata peer and of the balancer. */
    public static StatusReport of(
            Answer.Status status, List<PeerReport> peers, Optional<Answer.Balance> balance) {
        List<Problem> problems = new ArrayList<>(status.problems());
        balance.ifPresent(known -> problems.addAll(known.problems()));
        return new StatusReport(
                status.cluster().toString(),
                status.peers(),
                status.leader(),
                status.appliedIndex(),
                status.volumes(),
                status.servers(),
                status.serversAlive(),
                status.extentsBelowPolicy(),
                status.extentsMoving(),
                status.settings().copyBytesPerSecond(),
                status.settings().repairAfter().toSeconds(),
                peers,
                status.volumesDegraded(),
                Warning.of(problems),
                Warning.of(status.reminders()),
                balance.map(BalanceSummary::of));
    }

    @Override
    public String text() {
        return summary() + warnings();
    }

    /** Returns the lines that follow the summary. */
    String warnings() {
        return Warning.text(problems)
                + reminders.stream()
                        .map(reminder -> "\nreminder: " + reminder.message())
                        .collect(Collectors.joining());
    }

    /** Returns the text without the warnings. */
    String summary() {
        return """
        cluster   %s
        metadata  %s (leader %s, applied index %d)%s
        servers   %d, alive %d
        volumes   %d, degraded %d, extents short of in-sync mirrors %d, moving %d
        repair    after %d s, copying %s%s\
        """
                .formatted(
                        cluster,
                        String.join(" ", peers),
                        leader,
                        appliedIndex,
                        metadataPeers.isEmpty()
                                ? ""
                                : metadataPeers.stream()
                                        .map(PeerReport::text)
                                        .collect(Collectors.joining(", ", "\npeers     ", "")),
                        servers,
                        serversAlive,
                        volumes,
                        volumesDegraded,
                        extentsBelowPolicy,
                        extentsMoving,
                        repairAfterSeconds,
                        copyBytesPerSecond == 0
                                ? "without a cluster limit"
                                : "at most " + new ByteSize(copyBytesPerSecond) + "/s in total",
                        balancer.filter(summary -> !summary.idle())
                                .map(summary -> "\nbalancer  " + summary.text())
                                .orElse(""));
    }
}
