package io.ashlar.metadata.api;

import io.ashlar.metadata.model.ReceiverRow;
import java.util.List;

/**
 * A metadata peer as the other parts of its process see it. It answers from its own tables, so it
 * needs no quorum, and its answers may be outdated. Thread-safe.
 */
public interface LocalPeer {

    /** Whether this peer is the leader. */
    boolean leads();

    /** Whether this peer is the leader, or follows one. */
    boolean knowsLeader();

    /**
     * For a peer without a leader: whether the group goes on without it, because another peer leads
     * or this machine was removed. It asks the others in the background, and returns their last
     * answer.
     */
    boolean isLeftOut();

    /** Returns the receivers of notifications, with their secrets. */
    List<ReceiverRow> receivers();

    /** Answers a query. Only the leader knows the health of the cluster. */
    Answer read(Query query);

    /** Proposes a command without waiting. The tables show whether it took effect. */
    void propose(Command command);
}
