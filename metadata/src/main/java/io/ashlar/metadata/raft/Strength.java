package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/**
 * The fault tolerance of a metadata group. The group is available while more than half of its peers
 * can vote.
 *
 * @param peers the number of members
 * @param silent the members that cannot vote now, because they are unreachable or have an empty
 *     directory
 */
public record Strength(int peers, List<HostPort> silent) {

    /** Computes the fault tolerance from the peers' answers. */
    static Strength of(List<RaftPeer> peers, Map<HostPort, GroupInfo> infos) {
        return new Strength(
                peers.size(),
                peers.stream()
                        .map(Group::address)
                        .filter(peer -> !counts(infos.get(peer)))
                        .toList());
    }

    /** Returns whether a peer can vote. A busy peer may still answer. */
    private static boolean counts(@Nullable GroupInfo peerInfo) {
        return peerInfo instanceof GroupInfo.Member
                || (peerInfo instanceof GroupInfo.Unavailable unavailable
                        && unavailable.role() == PeerState.Role.BUSY);
    }

    /** Lists the members that cannot vote now, for messages. */
    String absent() {
        return silent.stream().map(HostPort::toString).collect(Collectors.joining(", "));
    }

    /** Returns how many more peers may fail; negative if the group is unavailable. */
    public int spare() {
        return (peers - 1) / 2 - silent.size();
    }

    /**
     * Returns a warning with its remedy if fault tolerance is reduced, or if the group has an even
     * number of peers.
     */
    public Optional<String> risk() {
        if (peers == 1) {
            return Optional.of(
                    "one metadata peer is left, with the only copy of the mapping tables: add two more peers");
        }
        if (!silent.isEmpty()) {
            return Optional.of(
                    "%s: bring back or remove %s"
                            .formatted(
                                    spare() < 0
                                            ? "the metadata group is unavailable, because it needs a majority "
                                                    + "of its peers"
                                            : spare() == 0
                                                    ? "the loss of one more metadata peer stops the"
                                                            + " group"
                                                    : "not all metadata peers answer",
                                    absent()));
        }
        if (spare() == 0) {
            return Optional.of(
                    "the loss of one of the %s metadata peers stops the group: add a third"
                            .formatted(peers));
        }
        return peers % 2 == 0
                ? Optional.of(
                        "%s metadata peers tolerate no more failures than %s do: add or remove one"
                                .formatted(peers, peers - 1))
                : Optional.empty();
    }
}
