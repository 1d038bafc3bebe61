package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reports the state of each metadata peer. If the group is unavailable, it also explains why. */
public final class MetadataGroup {

    private final Supplier<List<HostPort>> known;
    private final GroupAdminClient admin;

    /**
     * Creates a client for a group.
     *
     * @param known the addresses of some of the group's peers, of which at least one must answer
     * @param tls the TLS files, which are required if the group uses TLS
     */
    public MetadataGroup(List<HostPort> known, Optional<TlsFiles> tls) {
        List<HostPort> given = List.copyOf(known);
        // Addresses that came from the agent's record follow it.
        this.known =
                given.equals(ListedPeers.read(tls).group())
                        ? () -> ListedPeers.read(tls).group()
                        : () -> given;
        this.admin = new GroupAdminClient(tls);
    }

    /** Starts querying every peer for its state. */
    public PeerSurvey survey() {
        return new PeerSurvey(known, admin::probeAndAsk);
    }

    /** Returns the software version of each of these peers that answers within 4 s. */
    public Map<HostPort, String> versions(List<HostPort> peers) {
        return admin.versions(peers);
    }

    /**
     * Explains why a group with peers in these states is unavailable. Returns empty if the group is
     * available, or may become available at any moment.
     */
    public static Optional<String> obstacle(List<PeerState> peers) {
        Map<PeerState.Role, List<PeerState>> by =
                peers.stream().collect(Collectors.groupingBy(PeerState::role));
        long able = peers.stream().filter(PeerState::votes).count();
        // If there is a leader, it has a majority, because its group may have fewer members than
        // this list.
        if (able > peers.size() / 2 || by.containsKey(PeerState.Role.LEADER)) {
            return Optional.empty();
        }
        String all = peers.stream().map(PeerState::toString).collect(Collectors.joining(", "));
        if (by.containsKey(PeerState.Role.REFUSING)) {
            return Optional.of(
                    by.get(PeerState.Role.REFUSING).getFirst().says()
                            + ": the metadata group does not answer");
        }
        return Optional.of(
                able == 0 && by.containsKey(PeerState.Role.NEW)
                        ? "the metadata group does not answer yet, because its first start "
                                + "needs all of its peers: "
                                + all
                        : "the metadata group does not answer, because it needs a majority "
                                + "of its peers: "
                                + all);
    }
}
