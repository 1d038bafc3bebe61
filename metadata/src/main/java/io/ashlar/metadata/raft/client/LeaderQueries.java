package io.ashlar.metadata.raft.client;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.Reply;
import java.util.function.Function;

/**
 * Makes sure that an answer about versions comes from the leader. A follower refers every other
 * query to the leader, but it tells its own versions, and rejects a query that it cannot decode.
 */
public final class LeaderQueries {

    private LeaderQueries() {}

    /**
     * Returns the leader's reply.
     *
     * @param read sends a request to the peer that answered last, and follows referrals
     */
    public static Reply ask(Query query, Function<Ask, Reply> read) {
        if (!(query instanceof Query.ShowVersions)) {
            Reply reply = read.apply(new Ask.Of(query));
            if (!(reply instanceof Reply.Answered(Answer.Rejected no)
                    && no.code() == ErrorCode.WRONG_VERSION)) {
                return reply;
            }
        }
        var _ = read.apply(new Ask.Locate());
        return read.apply(new Ask.Of(query));
    }
}
