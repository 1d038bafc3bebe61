package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.raft.protocol.Group;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks whether a new peer has joined the group, and explains why if it has not. A correctly
 * started peer joins by itself, so {@link Membership#add} uses this class to follow its progress.
 * The only inputs are what the leader and the new peer report about themselves.
 */
final class JoinDiagnosis {

    /**
     * How long a new peer may show no progress. It polls the group five times a second, so this is
     * ample even on a busy machine.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The time allowed for copying the tables to the new peer. */
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(5);

    private final PeerAddress self;
    private final String start;
    private GroupInfo last = GroupInfo.BUSY;
    private long since = Long.MAX_VALUE;

    /**
     * Creates the diagnosis for one new peer.
     *
     * @param group the current peers, as {@code id@host:port} or {@code host:port}
     * @throws StorageException {@code INVALID} if one of them has the new peer's id
     */
    JoinDiagnosis(PeerAddress self, List<String> group) {
        for (String peer : group) {
            if (peer.startsWith(self.id() + "@") && !peer.equals(self.toString())) {
                throw StorageException.invalid(
                        "%s is a metadata peer already: choose an id other than '%s'"
                                .formatted(peer, self.id()));
            }
        }
        this.self = self;
        this.start =
                "'ashlar metadata --id %s --peers %s --dir EMPTY_DIR'"
                        .formatted(
                                self.id(),
                                Stream.concat(
                                                Stream.of(self.toString()),
                                                group.stream()
                                                        .filter(peer -> peer.contains("@"))
                                                        .filter(peer ->
                                                                !peer.equals(self.toString())))
                                        .collect(Collectors.joining(",")));
    }

    /**
     * Returns whether the peer is a member.
     *
     * @param leader the leader's view of the group
     * @param peerInfo the new peer's own view
     * @param now the current time in nanoseconds
     * @throws StorageException if the peer will not become a member
     */
    boolean hasJoined(GroupInfo.Member leader, GroupInfo peerInfo, long now) {
        List<HostPort> members = leader.peers().stream().map(Group::address).toList();
        if (members.contains(self.address()) && !isBehind(peerInfo)) {
            return true;
        }
        if (!peerInfo.equals(last) || since == Long.MAX_VALUE) {
            last = peerInfo;
            since = now;
        }
        boolean late = now - since > TIMEOUT.toNanos();
        switch (peerInfo) {
            case GroupInfo.Unavailable(PeerState.Role role, String why) -> {
                if (late || role != PeerState.Role.BUSY) {
                    throw fault("does not answer (" + why + "): start it there with " + start);
                }
            }
            case GroupInfo.Empty(boolean joining) -> {
                if (joining && now - since > COPY_TIMEOUT.toNanos()) {
                    throw fault("is being brought up to date: 'ashlar status' shows its progress");
                }
                if (late && !joining) {
                    throw fault(
                            "has an empty disk and has not contacted any peer of this group: "
                                    + "start it again with "
                                    + start);
                }
            }
            case GroupInfo.Member member -> {
                if (isForeign(member, members)) {
                    throw fault(
                            "holds the tables of another group: if they are not needed, start"
                                    + " it again with "
                                    + start);
                }
                if (late) {
                    throw fault(
                            "holds an old log of this group and cannot come back with it: start it"
                                    + " again with "
                                    + start);
                }
            }
        }
        return false;
    }

    /** Returns whether the peer's own log does not list it as a member yet. */
    private boolean isBehind(GroupInfo peerInfo) {
        return switch (peerInfo) {
            case GroupInfo.Unavailable _ -> false;
            case GroupInfo.Empty _ -> true;
            case GroupInfo.Member member ->
                    member.peers().stream()
                            .noneMatch(peer -> Group.address(peer).equals(self.address()));
        };
    }

    /**
     * Returns whether the peer's log lists no other member of this group. A log that is still being
     * filled lists no peers at all, and does not count.
     */
    private boolean isForeign(GroupInfo.Member peerInfo, List<HostPort> members) {
        return !peerInfo.peers().isEmpty()
                && peerInfo.peers().stream()
                        .map(Group::address)
                        .filter(peer -> !peer.equals(self.address()))
                        .noneMatch(members::contains);
    }

    private StorageException fault(String what) {
        return new StorageException(ErrorCode.UNAVAILABLE, self + " " + what);
    }
}
