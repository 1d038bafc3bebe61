package io.ashlar.metadata.raft;

import java.util.List;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** What a metadata peer says of the group. */
sealed interface Word {

    /** Of one that is awake, or was not asked for long enough to tell. */
    Word BUSY = new Silence(PeerState.Role.BUSY, "no answer yet");

    /**
     * No answer.
     *
     * @param role what that makes of it
     * @param why for people: "not reached"
     */
    record Silence(PeerState.Role role, String why) implements Word {}

    /**
     * It runs, and its disk holds nothing of a group.
     *
     * @param joining whether it has opened an empty log, for a leader to fill
     */
    record Nothing(boolean joining) implements Word {}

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
            RaftPeerId id, boolean leads, List<RaftPeer> peers, Reach log, Set<RaftPeerId> hears)
            implements Word {
        Member(RaftPeerId id, boolean leads, List<RaftPeer> peers, Reach log) {
            this(id, leads, peers, log, Set.of());
        }
    }

    /**
     * How far a log goes.
     *
     * @param committed index of the last entry that the peer knows to be committed
     * @param last index of its last entry
     */
    record Reach(long committed, long last) {}
}
