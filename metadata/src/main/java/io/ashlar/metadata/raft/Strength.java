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
 * How many losses a metadata group bears: it goes on while more than half of its peers do.
 *
 * @param peers how many it has
 * @param silent those of them that do not count now: they do not answer, or have an empty disk
 */
public record Strength(int peers, List<HostPort> silent) {

    /** That of a group whose peers say this. */
    static Strength of(List<RaftPeer> peers, Map<HostPort, GroupInfo> infos) {
        return new Strength(
                peers.size(),
                peers.stream()
                        .map(Group::address)
                        .filter(peer -> !counts(infos.get(peer)))
                        .toList());
    }

    /** Whether it has a vote; one that is only busy may answer yet. */
    private static boolean counts(@Nullable GroupInfo peerInfo) {
        return peerInfo instanceof GroupInfo.Member
                || (peerInfo instanceof GroupInfo.Unavailable unavailable
                        && unavailable.role() == PeerState.Role.BUSY);
    }

    /** Those that do not count, for people. */
    String absent() {
        return silent.stream().map(HostPort::toString).collect(Collectors.joining(", "));
    }

    /** How many more it can lose and go on; negative if it stands still. */
    public int spare() {
        return (peers - 1) / 2 - silent.size();
    }

    /** What people should know before they rely on it, with the remedy; empty if all is well. */
    public Optional<String> risk() {
        if (peers == 1) {
            return Optional.of(
                    "one metadata peer is left, and its disk holds the only tables: add two");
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
                    "the loss of one of the %d metadata peers stops the group: add a third"
                            .formatted(peers));
        }
        return peers % 2 == 0
                ? Optional.of(
                        "%d metadata peers tolerate no more failures than %d do: add or remove one"
                                .formatted(peers, peers - 1))
                : Optional.empty();
    }
}
