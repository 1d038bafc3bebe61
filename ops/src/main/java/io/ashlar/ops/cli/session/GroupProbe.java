package io.ashlar.ops.cli.session;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.apiclient.relay.RelayMessages;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A probe of the metadata peers, made by this process or, after a login, by the API. */
public interface GroupProbe {
    /** Returns the peers' states once all have answered, or as they are after the timeout. */
    List<PeerState> peers(Duration timeout);

    /** Returns the versions of those of these peers that tell theirs. */
    Map<HostPort, String> versions(List<HostPort> peers);

    /** Returns the version of each peer that runs or may run, by its id. */
    default Map<String, Optional<String>> versionsById(
            List<PeerState> peers, Answer.Status status) {
        List<HostPort> reachable =
                peers.stream().filter(PeerState::isReachable).map(PeerState::address).toList();
        Map<HostPort, String> versions = versions(reachable);
        Map<String, Optional<String>> answers = new HashMap<>();
        for (PeerState peer : peers) {
            if (peer.role() != PeerState.Role.UNREACHABLE) {
                answers.put(
                        name(peer, status).replaceFirst("@.*", ""),
                        Optional.ofNullable(versions.get(peer.address())));
            }
        }
        return answers;
    }

    /**
     * Returns a peer's name in the form {@code id@host:port}, or its address if it is no member.
     */
    static String name(PeerState peer, Answer.Status status) {
        String address = peer.address().toString();
        return status.peers().stream()
                .filter(name -> name.endsWith("@" + address))
                .findFirst()
                .orElse(address);
    }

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
