package io.ashlar.metadata.raft.machine;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.NodeHeartbeats;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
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

    /** Records a storage server's heartbeat. */
    void heard(Query.Heartbeat heartbeat);

    /** Records the sizes that a storage server reports, and returns the answer for it. */
    Answer heard(Query.ReportSizes sizes);

    /**
     * Records the NVMe connections that a storage server reports, and returns the answer for it.
     */
    Answer heard(Query.ReportPaths paths);

    /** Records the clients that a storage server reports. */
    void heard(Query.ReportClients clients);

    /** Records the problems that the CSI driver reports. */
    void heard(Query.ReportProblems report);

    /** Returns the heartbeats of the CSI node plugins. */
    NodeHeartbeats nodes();

    /** Records a backup runner's heartbeat. */
    void heard(Query.RunnerHeartbeat heartbeat);

    /** Records a requested handover, to be passed to the lease holder. */
    void wanted(Answer.Handover handover);

    /** Returns the handovers that a lease holder should carry out now. */
    List<Answer.Handover> handovers(TablesView tables, ServerId holder);

    /** Records a request that clients reconnect, to be passed to all servers. */
    void wanted(Answer.Reconnect reconnect);

    /** Returns the reconnect requests that are current. */
    List<Answer.Reconnect> reconnects();

    /** Returns the peers that do not answer this leader, as {@code id@host:port}. */
    default Set<String> peersDown() {
        return Set.of();
    }

    /** Returns this peer's view of the group. */
    GroupState group(long appliedIndex);

    /** Returns which work a server should query for; empty if that is not known yet. */
    Optional<Notice> notice(ServerId server);
}
