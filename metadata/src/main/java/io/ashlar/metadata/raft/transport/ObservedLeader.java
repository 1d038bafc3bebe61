package io.ashlar.metadata.raft.transport;

import java.util.List;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Wraps Ratis' leader state in order to pass each reply of a follower to a listener. Ratis' log
 * appender has no hook for that.
 */
record ObservedLeader(LeaderState leader, BiConsumer<LogAppender, AppendEntriesReplyProto> listener)
        implements LeaderState {

    @Override
    public void onAppendEntriesReply(LogAppender sender, AppendEntriesReplyProto reply) {
        listener.accept(sender, reply);
        leader.onAppendEntriesReply(sender, reply);
    }

    @Override
    public void restart(LogAppender sender) {
        leader.restart(sender);
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequestProto(
            FollowerInfo follower, List<LogEntryProto> entries, TermIndex previous, long callId) {
        return leader.newAppendEntriesRequestProto(follower, entries, previous, callId);
    }

    @Override
    public void checkHealth(FollowerInfo follower) {
        leader.checkHealth(follower);
    }

    @Override
    public boolean onFollowerTerm(FollowerInfo follower, long term) {
        return leader.onFollowerTerm(follower, term);
    }

    /** A follower of an earlier version may report entries that it has not synced. */
    @Override
    public void onFollowerCommitIndex(FollowerInfo follower, long index) {
        leader.onFollowerCommitIndex(follower, Math.min(index, follower.getMatchIndex()));
    }

    @Override
    public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
        leader.onFollowerSuccessAppendEntries(follower);
    }

    @Override
    public boolean isFollowerBootstrapping(FollowerInfo follower) {
        return leader.isFollowerBootstrapping(follower);
    }
}
