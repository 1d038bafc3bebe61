package io.ashlar.ops.cli.session;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.raft.PeerState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Asks the metadata peers for their software versions. */
public final class PeerVersions {

    private PeerVersions() {}

    /** Returns the answer of each peer that runs or may run, by its id. */
    public static Map<String, Optional<String>> ask(
            GroupProbe probe, List<PeerState> peers, Answer.Status status) {
        List<HostPort> reachable =
                peers.stream().filter(PeerState::isReachable).map(PeerState::address).toList();
        Map<HostPort, String> versions = probe.versions(reachable);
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
    public static String name(PeerState peer, Answer.Status status) {
        String address = peer.address().toString();
        return status.peers().stream()
                .filter(name -> name.endsWith("@" + address))
                .findFirst()
                .orElse(address);
    }
}
