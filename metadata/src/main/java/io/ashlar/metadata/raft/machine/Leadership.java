package io.ashlar.metadata.raft.machine;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Gives the state machine access to this peer's Raft role, and to the state that only a leader
 * keeps in memory, such as heartbeats and handover requests.
 */
public interface Leadership {

    /** Returns whether this peer is the leader and has applied all entries of earlier terms. */
    boolean leads();

    /**
     * Completes with whether this peer {@link #leads} and no other leader can have been elected.
     */
    CompletableFuture<Boolean> confirm();

    /** Called when this peer has become the leader. */
    void begin();

    /**
     * Records what a query reports, such as a heartbeat.
     *
     * @return the answer; empty if the tables must give it
     */
    Optional<Answer> heard(Query query);

    /**
     * Records a requested handover or reconnect, and adds those that are pending, and a notice, to
     * the answer to a heartbeat. Returns any other answer unchanged.
     */
    Answer complete(TablesView tables, Query query, Answer answer);

    /** Notes a refusal, which the audit log gets within about a second. */
    void refused(AuditEntry entry);

    /** Returns the peers that do not answer this leader, as {@code id@host:port}. */
    Set<String> peersDown();

    /** Returns this peer's view of the group. */
    GroupState group(long appliedIndex);
}
