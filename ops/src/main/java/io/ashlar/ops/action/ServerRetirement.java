package io.ashlar.ops.action;

import io.ashlar.common.api.Internal;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;

/** Drains and removes a server. Both are refused for an NVMe host's last path, unless forced. */
@Internal
public final class ServerRetirement {

    private final MetadataRequests metadata;
    private final ServerId server;

    public ServerRetirement(MetadataRequests metadata, ServerId server) {
        this.metadata = metadata;
        this.server = server;
    }

    /** Starts the drain. It retries, because a new leader needs a moment to learn the paths. */
    public void drain(boolean force) {
        Answers.retryWhileUnavailable(() ->
                submit(
                        new Command.DrainServer(server, true),
                        new Command.ForceDrainServer(server),
                        force));
    }

    public void remove(boolean force) {
        submit(new Command.RemoveServer(server), new Command.ForceRemoveServer(server), force);
    }

    private Answer.Done submit(Command checked, Command forced, boolean force) {
        if (force) {
            try {
                return metadata.submit(forced, Answer.Done.class);
            } catch (StorageException e) {
                // A leader of an earlier version has no check to skip.
                if (e.code() != ErrorCode.WRONG_VERSION) {
                    throw e;
                }
            }
        }
        return metadata.submit(checked, Answer.Done.class);
    }
}
