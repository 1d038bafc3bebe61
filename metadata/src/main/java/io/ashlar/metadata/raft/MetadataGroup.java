package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reports the state of each metadata peer, and why the group is unavailable. */
public final class MetadataGroup {

    /** The roles that may have a vote. A busy peer may still answer. */
    private static final Set<PeerState.Role> VOTERS =
            EnumSet.of(PeerState.Role.LEADER, PeerState.Role.FOLLOWER, PeerState.Role.BUSY);

    private final List<HostPort> known;
    private final GroupAdminClient admin;

    /**
     * Creates a client for a group.
     *
     * @param known some of its peers; one that answers is enough
     * @param tls required if the group uses TLS
     */
    public MetadataGroup(List<HostPort> known, Optional<TlsFiles> tls) {
        this.known = List.copyOf(known);
        this.admin = new GroupAdminClient(tls);
    }

    /** Starts querying every peer for its state. */
    public PeerSurvey survey() {
        return admin.survey(known);
    }

    /**
     * Explains why a group with peers in these states is unavailable. Returns empty if the group is
     * available, or may be at any moment.
     */
    public static Optional<String> obstacle(List<PeerState> peers) {
        Map<PeerState.Role, List<PeerState>> by =
                peers.stream().collect(Collectors.groupingBy(PeerState::role));
        int able = 0;
        for (PeerState.Role role : VOTERS) {
            able += by.getOrDefault(role, List.of()).size();
        }
        // A leader has a majority, possibly of a group that is smaller than this list.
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
