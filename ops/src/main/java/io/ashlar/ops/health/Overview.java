package io.ashlar.ops.health;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.machine.BalanceSummary;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.volume.Conditions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The diagnosis of a whole cluster, for {@code ashlar explain} and the console.
 *
 * @param cluster the state of servers and devices
 * @param troubles the explanations, the most urgent first
 * @param unexplained the number of degraded volumes that were not examined
 */
public record Overview(ClusterTables cluster, List<Explanation> troubles, long unexplained) {

    /** The maximum number of volumes examined. Each costs a query, and a few show the causes. */
    public static final int MAX_EXAMINED = 20;

    /**
     * Queries the metadata group and diagnoses the cluster.
     *
     * @param peers supplies the states of the metadata peers, or an empty list; called last
     * @throws StorageException if a query fails
     */
    public static Overview ask(MetadataClient metadata, Supplier<List<PeerState>> peers) {
        Answer.Status status = metadata.ask(new Query.ShowStatus(), Answer.Status.class);
        return of(
                metadata,
                peers,
                status,
                metadata.serverDetails(),
                DegradedVolumes.scan(metadata, DegradedVolumes.waiting(status)));
    }

    /**
     * Diagnoses the cluster from answers that the caller already has.
     *
     * @throws StorageException if a query fails
     */
    public static Overview of(
            MetadataClient metadata,
            Supplier<List<PeerState>> peers,
            Answer.Status status,
            Answer.Servers servers,
            DegradedVolumes volumes) {
        List<VolumeId> degraded = volumes.byUrgency(status);
        List<ExaminedVolume> examined =
                ExaminedVolume.ask(metadata, degraded.stream().limit(MAX_EXAMINED).toList());
        ClusterTables cluster = ClusterTables.of(metadata, servers, status);
        Optional<Answer.Balance> balancer = BalanceSummary.ask(metadata);
        Optional<Explanation> group = GroupDiagnosis.of(status.peers(), peers.get());
        // The peers' own answers say more than the leader knows of them.
        ClusterTables explained =
                cluster.with(
                        status.problems().stream()
                                .filter(problem ->
                                        group.isEmpty() || !problem.is(ProblemKind.PEER_DOWN))
                                .toList());
        List<Explanation> troubles = new ArrayList<>(ClusterDiagnosis.of(explained, examined));
        balancer.flatMap(balance -> BalanceDiagnosis.of(balance, cluster)).ifPresent(troubles::add);
        group.ifPresent(troubles::add);
        unreported(servers).ifPresent(troubles::add);
        troubles.sort(Comparator.comparing(Explanation::urgency));
        return new Overview(
                cluster,
                List.copyOf(troubles),
                volumes.omitted() + Math.max(0, degraded.size() - MAX_EXAMINED));
    }

    /** Without a server's report, a full device or a power loss there would go unnoticed. */
    private static Optional<Explanation> unreported(Answer.Servers servers) {
        List<ServerId> silent = Conditions.unreported(servers);
        if (silent.isEmpty()) {
            return Optional.empty();
        }
        Finding finding =
                new Finding(
                        Urgency.UNKNOWN,
                        "the state of " + Count.list(silent) + " is not known yet",
                        "the metadata leader has no report: the server has just started, or the leader is new",
                        "A server reports with each heartbeat. One that sends none is soon shown as down.",
                        "");
        return Optional.of(Explanation.of("cluster", List.of(finding)));
    }
}
