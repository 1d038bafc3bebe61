package io.ashlar.ops.health.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query.ShowFeatureLevel;
import io.ashlar.metadata.api.Query.ShowStatus;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.cli.session.GroupProbe;
import io.ashlar.ops.cli.session.PeerVersions;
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
public final class StatusCommand implements Runnable {

    /**
     * How long to wait for peers after the group has answered. Only a frozen peer uses all of it.
     */
    private static final Duration PEER_TIMEOUT = Duration.ofMillis(1_200);

    private record State(
            Answer.Status status,
            OutagesReport outages,
            Answer.Servers servers,
            ClusterVersion version,
            Optional<Answer.Balance> balance,
            Optional<ReplicationReport.Summary> replication) {
        static State ask(MetadataClient metadata) {
            Answer.Status status = metadata.ask(new ShowStatus(), Answer.Status.class);
            return new State(
                    status,
                    OutagesReport.ask(metadata, status),
                    metadata.serverDetails(),
                    version(metadata),
                    BalanceSummary.ask(metadata),
                    ReplicationReport.Summary.of(new ReplicationGroups(metadata).all()));
        }

        private static ClusterVersion version(MetadataClient metadata) {
            try {
                return metadata.ask(new ShowFeatureLevel(), Answer.Abilities.class)
                        .clusterVersion();
            } catch (StorageException e) {
                if (e.code() != ErrorCode.DENIED) {
                    throw e;
                }
                return ClusterVersion.V0_3_0; // whose API does not relay the query
            }
        }
    }

    private final Session session;

    public StatusCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        GroupProbe probe = GroupProbe.start(session);
        State state = State.ask(session);
        Answer.Status status = state.status();
        List<PeerState> peers = probe.peers(PEER_TIMEOUT);
        StatusReport report =
                StatusReport.of(
                        status,
                        peers.stream().map(peer -> report(peer, status)).toList(),
                        state.balance());
        session.print(
                new VersionedStatusReport(
                        report,
                        state.outages(),
                        ClusterVersions.of(PeerVersions.ask(probe, peers, status), state.servers()),
                        state.version(),
                        state.replication()));
    }

    private static PeerReport report(PeerState peer, Answer.Status status) {
        return new PeerReport(
                PeerVersions.name(peer, status),
                peer.isReachable(),
                peer.role().name().toLowerCase(Locale.ROOT),
                peer.isCaughtUp(),
                peer.behind());
    }
}
