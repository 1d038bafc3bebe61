package io.ashlar.metadata.raft.leader;

import io.ashlar.metadata.api.AuditSummary;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.AuditEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftClientReply;

/** Writes the refusals of this peer to the audit log, in at most one log entry a second. */
public final class RefusalRecorder {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Ratis may drop a request without completing its future. */
    private static final long TIMEOUT_SECONDS = 10;

    private final AuditSummary summary = AuditSummary.ofRefusals();
    private final Function<List<Command>, CompletableFuture<RaftClientReply>> call;
    private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(true);
    private long sentAt = System.nanoTime() - INTERVAL_NANOS;

    public RefusalRecorder(Function<List<Command>, CompletableFuture<RaftClientReply>> call) {
        this.call = call;
    }

    /** May be called on any thread. */
    public void add(AuditEntry entry, long nowNanos) {
        summary.add(entry, nowNanos);
    }

    /** Proposes what is due. Only one thread calls it. */
    public void poll(long nowNanos) {
        if (!inFlight.isDone() || nowNanos - sentAt < INTERVAL_NANOS) {
            return;
        }
        List<AuditEntry> due = summary.due(nowNanos);
        if (!due.isEmpty()) {
            sentAt = nowNanos;
            inFlight =
                    call.apply(List.of(new Command.RecordAudit(due)))
                            .thenAccept(reply -> {
                                if (reply.isSuccess()) {
                                    summary.recorded(due);
                                }
                            })
                            .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }
}
