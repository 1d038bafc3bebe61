package io.ashlar.ops.health.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query.ShowStatus;
import io.ashlar.metadata.api.Query.ShowVersions;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.cli.session.GroupProbe;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.health.OutagesReport;
import io.ashlar.ops.health.StatusReport;
import io.ashlar.ops.health.VersionedStatusReport;
import io.ashlar.ops.machine.BalanceSummary;
import io.ashlar.ops.machine.ClusterVersions;
import io.ashlar.ops.machine.PeerReport;
import io.ashlar.ops.replication.ReplicationGroups;
import io.ashlar.ops.replication.ReplicationReport;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;

/** {@code ashlar status}: queries the metadata group and, in parallel, each of its peers. */
@Command(name = "status", description = "Shows the state of the cluster.")
public record StatusCommand(Session session) implements Runnable {

    /**
     * How long to wait for peers after the group has answered. Only a frozen peer uses all of it.
     */
    private static final Duration PEER_TIMEOUT = Duration.ofMillis(1_200);

    @Override
    public void run() {
        GroupProbe probe = GroupProbe.start(session);
        Answer.Status status = session.ask(new ShowStatus(), Answer.Status.class);
        OutagesReport outages = OutagesReport.ask(session, status);
        Answer.Servers servers = session.serverDetails();
        ClusterVersion version = version(session);
        Optional<Answer.Balance> balance = BalanceSummary.ask(session);
        var replication = ReplicationReport.Summary.of(new ReplicationGroups(session).all());
        List<PeerState> peers = probe.peers(PEER_TIMEOUT);
        StatusReport report =
                StatusReport.of(
                        status, peers.stream().map(peer -> report(peer, status)).toList(), balance);
        ClusterVersions running = ClusterVersions.of(probe.versionsById(peers, status), servers);
        session.print(new VersionedStatusReport(report, outages, running, version, replication));
    }

    private static ClusterVersion version(MetadataClient metadata) {
        return StorageException.unless(
                        ErrorCode.DENIED,
                        () -> metadata.ask(new ShowVersions(), Answer.Versions.class))
                .map(Answer.Versions::clusterVersion)
                .orElse(ClusterVersion.V0_3_0); // whose API does not relay the query
    }

    private static PeerReport report(PeerState peer, Answer.Status status) {
        return new PeerReport(
                GroupProbe.name(peer, status),
                peer.isReachable(),
                peer.role().name().toLowerCase(Locale.ROOT),
                peer.isCaughtUp(),
                peer.behind());
    }
}
