package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.raft.PeerSurvey;

/**
 * A client for people: each call ends when the group's peers show that no answer can come, and says
 * what has become of a command.
 */
final class AttentiveClient implements MetadataClient {

    private final MetadataClient group;
    private final Surveys peers;

    /**
     * Calls the group through another client, which it closes.
     *
     * @param peers what they say of themselves
     */
    AttentiveClient(MetadataClient group, PeerSurvey peers) {
        this.group = group;
        this.peers = new Surveys(peers);
    }

    @Override
    public Answer submit(Command command) {
        Question<Answer> question = new Question<>(peers, () -> group.submit(command));
        try {
            return question.answerOfStarting();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            throw new StorageException(
                    e.code(),
                    e.getMessage()
                            + (question.mayHaveArrived()
                                    ? "; it may still do what was asked when it answers again, so"
                                            + " look before you repeat it"
                                    : "; nothing was changed"),
                    e);
        }
    }

    @Override
    public Answer ask(Query query) {
        return new Question<>(peers, () -> group.ask(query)).answer();
    }

    @Override
    public void close() {
        group.close();
    }
}
