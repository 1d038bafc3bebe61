package io.ashlar.ops.cli.session;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.apiclient.relay.RelayMessages;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A probe of the metadata peers, made by this process or, after a login, by the API. */
public interface GroupProbe {
    /** Returns the peers' states once all have answered, or as they are after the timeout. */
    List<PeerState> peers(Duration timeout);

    /** Returns the versions of those of these peers that tell theirs. */
    Map<HostPort, String> versions(List<HostPort> peers);

    /** Starts a probe. */
    static GroupProbe start(Session session) {
        return session.api()
                .<GroupProbe>map(api ->
                        new Relayed(
                                api.get(RelayMessages.PEERS, RelayMessages.Peers.class).peers()))
                .orElseGet(() -> new Direct(session, session.survey()));
    }

    /** A probe that runs in this process. */
    record Direct(Session session, PeerSurvey survey) implements GroupProbe {
        @Override
        public List<PeerState> peers(Duration timeout) {
            return survey.peersWithin(timeout);
        }

        @Override
        public Map<HostPort, String> versions(List<HostPort> peers) {
            return new MetadataGroup(session.group(), session.tls()).versions(peers);
        }
    }

    /** A probe that the API has completed. */
    record Relayed(List<RelayMessages.Peer> found) implements GroupProbe {
        @Override
        public List<PeerState> peers(Duration timeout) {
            return found.stream().map(RelayMessages.Peer::state).toList();
        }

        @Override
        public Map<HostPort, String> versions(List<HostPort> peers) {
            Map<HostPort, String> versions = new HashMap<>();
            found.forEach(peer ->
                    peer.version()
                            .ifPresent(version -> versions.put(peer.state().address(), version)));
            versions.keySet().retainAll(peers);
            return versions;
        }
    }
}
