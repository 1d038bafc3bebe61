package io.ashlar.metadata.raft.machine;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What the state machine asks of, and tells, the part that knows whether this peer leads. */
public interface Leadership {

    /** Whether this peer leads and has applied what its predecessors committed. */
    boolean leads();

    /** Completes with whether it {@link #leads} and no other peer can have been elected by now. */
    CompletableFuture<Boolean> confirm();

    /** This peer has begun to lead. */
    void begin();

    /** A server gave a sign of life. */
    void heard(Query.Heartbeat heartbeat);

    /** A runner sent a heartbeat. */
    void heard(Query.RunnerHeartbeat heartbeat);

    /** A handover is wanted: its holder is to be told. */
    void wanted(Answer.Handover handover);

    /** What a server is to hand over now. */
    List<Answer.Handover> handovers(TablesView tables, ServerId holder);

    /** Clients are to connect anew: all servers are to be told. */
    void wanted(Answer.Reconnect reconnect);

    /** What to tell every server now. */
    List<Answer.Reconnect> reconnects();

    /** The group as this peer sees it. */
    GroupState group(long appliedIndex);

    /** What a server has to ask for, if that is known. */
    Optional<Notice> notice(ServerId server);
}
