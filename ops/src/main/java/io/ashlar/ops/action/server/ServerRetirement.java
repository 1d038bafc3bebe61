package io.ashlar.ops.action.server;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.cluster.Answers;

/** Drains and removes a server. Both are refused for an NVMe host's last path, unless forced. */
public final class ServerRetirement {

    private final ClusterAccess cluster;
    private final ServerId server;

    public ServerRetirement(ClusterAccess cluster, ServerId server) {
        this.cluster = cluster;
        this.server = server;
    }

    public void drain(boolean force) {
        submit(new Command.DrainServer(server, true), new Command.ForceDrainServer(server), force);
    }

    public void remove(boolean force) {
        submit(new Command.RemoveServer(server), new Command.ForceRemoveServer(server), force);
    }

    private void submit(Command checked, Command forced, boolean force) {
        // A leader of an earlier version has no check to skip.
        if (!force || Rejections.ifSupported(() -> submit(forced)).isEmpty()) {
            Answer.Done _ = submit(checked);
        }
    }

    private Answer.Done submit(Command command) {
        return Answers.submitWhenReady(cluster, command, Answer.Done.class);
    }
}
