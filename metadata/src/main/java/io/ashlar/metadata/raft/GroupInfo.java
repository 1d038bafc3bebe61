package io.ashlar.metadata.raft;

import java.util.List;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** The result of asking one metadata peer about its group. */
sealed interface GroupInfo {

    /** The result for a peer that has not answered yet, but is not known to be down. */
    GroupInfo BUSY = new Unavailable(PeerState.Role.BUSY, "no answer yet");

    /**
     * The peer did not answer.
     *
     * @param role the kind of failure
     * @param why a human-readable reason, such as "not reached"
     */
    record Unavailable(PeerState.Role role, String why) implements GroupInfo {}

    /**
     * The peer is running, but has no log entries.
     *
     * @param joining whether it has opened an empty log, and is waiting for a leader to send it
     *     entries
     */
    record Empty(boolean joining) implements GroupInfo {}

    /**
     * The peer has a log.
     *
     * @param id its Raft id
     * @param leads whether it is the leader
     * @param peers the members according to its log
     * @param log how far its log reaches
     * @param hears the followers, or the leader, from which it has heard in the last second
     */
    record Member(
            RaftPeerId id,
            boolean leads,
            List<RaftPeer> peers,
            LogIndexes log,
            Set<RaftPeerId> hears)
            implements GroupInfo {}

    /**
     * How far a peer's log reaches.
     *
     * @param committed the index of the last entry that the peer knows to be committed
     * @param last the index of its last entry
     */
    record LogIndexes(long committed, long last) {}
}
