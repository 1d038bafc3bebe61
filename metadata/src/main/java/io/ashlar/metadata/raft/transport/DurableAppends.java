package io.ashlar.metadata.raft.transport;

import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.ReceivedSnapshots;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;

/**
 * Wraps a Ratis server so that it acknowledges an entry only once the entry is on stable storage.
 * Before it replies, Ratis waits only for the entries that the request has newly added to the log.
 * If the leader resends an entry that is already there, Ratis would acknowledge it at once, even
 * while the first copy is still being written.
 */
public final class DurableAppends implements InvocationHandler {

    private final RaftServer peer;
    private final ReceivedSnapshots snapshots;
    private CompletableFuture<Boolean> earlier = CompletableFuture.completedFuture(true);

    private DurableAppends(RaftServer peer) {
        this.peer = peer;
        this.snapshots = new ReceivedSnapshots(peer);
    }

    public static RaftServer of(RaftServer peer) {
        return Proxies.of(RaftServer.class, new DurableAppends(peer));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("installSnapshot")
                && arguments[0] instanceof InstallSnapshotRequestProto request) {
            forget();
            return snapshots.install(request);
        }
        return method.getName().equals("appendEntriesAsync")
                        && arguments[0] instanceof AppendEntriesRequestProto request
                ? answer(request).thenCompose(this::withTrueCommitIndex)
                : Proxies.forward(peer, method, arguments);
    }

    private CompletableFuture<AppendEntriesReplyProto> answer(AppendEntriesRequestProto request)
            throws Throwable {
        return request.getEntriesCount() > 0 ? append(request) : peer.appendEntriesAsync(request);
    }

    /**
     * Corrects the commit index in a reply. Ratis commits only synced entries, but may report the
     * leader's commit index as this peer's own. After a power cut, the log would then end before
     * the commit index that other peers recorded, and look rolled back.
     */
    private CompletableFuture<AppendEntriesReplyProto> withTrueCommitIndex(
            AppendEntriesReplyProto reply) {
        try {
            long committed = peer.getDivision(Group.ID).getRaftLog().getLastCommittedIndex();
            return CompletableFuture.completedFuture(
                    reply.getFollowerCommit() > committed
                            ? reply.toBuilder().setFollowerCommit(committed).build()
                            : reply);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Forgets the pending appends when a snapshot replaces the log, because they will never
     * complete.
     */
    private synchronized void forget() {
        earlier = CompletableFuture.completedFuture(true);
    }

    /** Replies only after all earlier appends have completed, successfully or not. */
    private synchronized CompletableFuture<AppendEntriesReplyProto> append(
            AppendEntriesRequestProto request) throws Throwable {
        CompletableFuture<AppendEntriesReplyProto> own = peer.appendEntriesAsync(request);
        CompletableFuture<AppendEntriesReplyProto> answer = earlier.thenCompose(_ -> own);
        earlier = answer.handle((_, _) -> true);
        return answer;
    }
}
