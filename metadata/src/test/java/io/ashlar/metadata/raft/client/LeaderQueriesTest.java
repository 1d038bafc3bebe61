package io.ashlar.metadata.raft.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.Reply;
import org.junit.jupiter.api.Test;

/** A client is connected to a follower until it locates the leader. */
class LeaderQueriesTest {

    private static final Answer DONE = new Answer.Done();
    private static final Answer UNKNOWN = new Answer.Rejected(ErrorCode.WRONG_VERSION, "unknown");

    private boolean located;

    private Reply ask(Query query, Answer ofFollower, Answer ofLeader) {
        return LeaderQueries.ask(
                query,
                request -> {
                    located |= request instanceof Ask.Locate;
                    return new Reply.Answered(located ? ofLeader : ofFollower);
                });
    }

    @Test
    void anOlderFollowerDoesNotSpeakForTheLeader() {
        assertEquals(new Reply.Answered(DONE), ask(new Query.ShowAvoided(), UNKNOWN, DONE));
    }

    @Test
    void theRejectionOfAnOlderLeaderIsFinal() {
        assertEquals(new Reply.Answered(UNKNOWN), ask(new Query.ShowAvoided(), UNKNOWN, UNKNOWN));
    }

    @Test
    void theVersionsAreTheLeaders() {
        assertEquals(
                new Reply.Answered(new Answer.Versions(2, 0, "")),
                ask(
                        new Query.ShowVersions(),
                        new Answer.Versions(1, 0, ""),
                        new Answer.Versions(2, 0, "")));
    }

    @Test
    void anOrdinaryQueryIsOneRequest() {
        assertEquals(new Reply.Answered(DONE), ask(new Query.ShowAvoided(), DONE, UNKNOWN));
    }
}
