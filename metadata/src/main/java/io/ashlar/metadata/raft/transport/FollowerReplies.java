package io.ashlar.metadata.raft.transport;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * Matches one follower's replies to the leader's append requests in one term. This shows how
 * recently the follower accepted the leader, and whether it has lost entries. Thread-safe. The
 * caller supplies the time, as nanoseconds of any monotonic clock.
 */
public final class FollowerReplies {

    /**
     * The number of requests to remember, which is more than Ratis has in flight. A reply to an
     * older request is ignored.
     */
    private static final int IN_FLIGHT = 256;

    /**
     * A request in flight.
     *
     * @param acknowledged the follower's match index, if the request makes the follower check that
     *     it still has that entry; otherwise -1
     */
    private record Request(long callId, long term, long sentAt, long acknowledged) {}

    private record Accepted(long term, long sentAt) {}

    private final @Nullable Request[] requests = new Request[IN_FLIGHT];
    private Optional<Accepted> newest = Optional.empty();

    /** Records a request that is about to be sent to a follower with this match index. */
    public synchronized void sending(AppendEntriesRequestProto request, long matchIndex, long now) {
        boolean tests =
                request.hasPreviousLog() && request.getPreviousLog().getIndex() >= matchIndex;
        long callId = request.getServerRequest().getCallId();
        requests[slot(callId)] =
                new Request(callId, request.getLeaderTerm(), now, tests ? matchIndex : -1);
    }

    /** Records a reply. A follower that reports a log mismatch still accepts the leader. */
    public synchronized void received(AppendEntriesReplyProto reply) {
        long callId = reply.getServerReply().getCallId();
        Request request = requests[slot(callId)];
        if (request != null
                && request.callId == callId
                && reply.getResult() != AppendResult.NOT_LEADER) {
            accepted(request.term, request.sentAt);
        }
    }

    /**
     * Returns whether the reply shows that the follower lacks an entry that it had acknowledged.
     */
    synchronized boolean showsLoss(AppendEntriesReplyProto reply) {
        long callId = reply.getServerReply().getCallId();
        Request request = requests[slot(callId)];
        return request != null
                && request.callId == callId
                && reply.getResult() == AppendResult.INCONSISTENCY
                && reply.getNextIndex() <= request.acknowledged;
    }

    private void accepted(long term, long sentAt) {
        if (!acceptedSince(term, sentAt)) {
            newest = Optional.of(new Accepted(term, sentAt));
        }
    }

    public synchronized boolean acceptedSince(long term, long since) {
        return newest.filter(last -> last.term == term && last.sentAt - since >= 0).isPresent();
    }

    private static int slot(long callId) {
        return Math.floorMod(callId, IN_FLIGHT);
    }
}
