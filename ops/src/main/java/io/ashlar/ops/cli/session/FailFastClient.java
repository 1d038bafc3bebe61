package io.ashlar.ops.cli.session;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.raft.PeerSurvey;
import java.util.function.Supplier;

/**
 * A metadata client that fails a request as soon as a probe of the peers shows that the group
 * cannot answer, instead of waiting for the timeout. If the request would change the metadata, the
 * error message says whether the group may still apply the change later.
 */
final class FailFastClient implements MetadataClient {

    private final MetadataClient group;
    private final PeerProbes peers;
    private volatile boolean isSupported;

    /**
     * Wraps a client, and closes it when this one is closed.
     *
     * @param peers starts a probe of the peers' states
     */
    FailFastClient(MetadataClient group, Supplier<PeerSurvey> peers) {
        this.group = group;
        this.peers = new PeerProbes(peers);
    }

    @Override
    public Answer submit(Command command) {
        PendingRequest<Answer> request =
                new PendingRequest<>(
                        peers,
                        () -> {
                            requireSupportedGroup();
                            return group.submit(command);
                        });
        try {
            return request.answerAllowingStartup();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            throw new StorageException(
                    e.code(),
                    e.getMessage()
                            + (request.mayHaveArrived()
                                    ? "; the command may still be applied when the group recovers, so "
                                            + "check before you repeat it"
                                    : "; nothing was changed"),
                    e);
        }
    }

    /** A group that is too old would silently ignore parts of a command, such as a volume's key. */
    private void requireSupportedGroup() {
        if (isSupported) {
            return;
        }
        boolean tooOld =
                switch (group.ask(new Query.ShowVersions())) {
                    case Answer.Versions leader -> leader.level() < ClusterVersion.MINIMUM.level();
                    case Answer.Rejected no -> no.code() == ErrorCode.WRONG_VERSION;
                    default -> false;
                };
        if (tooOld) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION, ClusterVersion.tooOld("the metadata leader"));
        }
        isSupported = true;
    }

    @Override
    public Answer ask(Query query) {
        return new PendingRequest<>(peers, () -> group.ask(query)).answer();
    }

    @Override
    public MetadataClient limitedTo(ProcessRole role) {
        var _ = group.limitedTo(role);
        return this;
    }

    @Override
    public void close() {
        group.close();
    }
}
