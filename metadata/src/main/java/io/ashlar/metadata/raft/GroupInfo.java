package io.ashlar.metadata.raft;

import java.util.List;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** What a metadata peer says of the group. */
sealed interface GroupInfo {

    /** Of one that is awake, or was not asked for long enough to tell. */
    GroupInfo BUSY = new Unavailable(PeerState.Role.BUSY, "no answer yet");

    /**
     * No answer.
     *
     * @param role what that makes of it
     * @param why for people: "not reached"
     */
    record Unavailable(PeerState.Role role, String why) implements GroupInfo {}

    /**
     * It runs, and its disk holds nothing of a group.
     *
     * @param joining whether it has opened an empty log, for a leader to fill
     */
    record Empty(boolean joining) implements GroupInfo {}

    /**
     * It has a log.
     *
     * @param id its own
     * @param leads whether it leads
     * @param peers the group by that log
     * @param log how far that goes
     * @param hears its followers, or its leader, as far as it has heard from them in the last
     *     second
     */
    record Member(
            RaftPeerId id,
            boolean leads,
            List<RaftPeer> peers,
            LogIndexes log,
            Set<RaftPeerId> hears)
            implements GroupInfo {
        Member(RaftPeerId id, boolean leads, List<RaftPeer> peers, LogIndexes log) {
            this(id, leads, peers, log, Set.of());
        }
    }

    /**
     * How far a log goes.
     *
     * @param committed index of the last entry that the peer knows to be committed
     * @param last index of its last entry
     */
    record LogIndexes(long committed, long last) {}
}
