package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The metadata group itself: what its peers do, and what keeps it from serving. */
public final class MetadataGroup {

    /** Who has a vote, or may have: one that is only busy may answer yet. */
    private static final Set<PeerState.Role> VOTERS =
            EnumSet.of(PeerState.Role.LEADER, PeerState.Role.FOLLOWER, PeerState.Role.BUSY);

    private final List<HostPort> known;
    private final GroupAdminClient admin;

    /**
     * A group.
     *
     * @param known some of its peers; one that answers is enough
     * @param tls needed if the group talks over TLS
     */
    public MetadataGroup(List<HostPort> known, Optional<TlsFiles> tls) {
        this.known = List.copyOf(known);
        this.admin = new GroupAdminClient(tls);
    }

    /** Begins to ask each peer what it does. */
    public PeerSurvey survey() {
        return admin.survey(known);
    }

    /**
     * Why a group does not serve whose peers say this, the cause first; empty if it serves, or may
     * any moment.
     */
    public static Optional<String> obstacle(List<PeerState> peers) {
        Map<PeerState.Role, List<PeerState>> by =
                peers.stream().collect(Collectors.groupingBy(PeerState::role));
        int able = 0;
        for (PeerState.Role role : VOTERS) {
            able += by.getOrDefault(role, List.of()).size();
        }
        // Who leads has a majority, of a group that may be smaller than the list of peers.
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
