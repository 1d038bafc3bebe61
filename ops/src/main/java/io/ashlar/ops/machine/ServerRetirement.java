package io.ashlar.ops.machine;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;

/** Drains and removes a server. Both are refused for an NVMe host's last path, unless forced. */
public record ServerRetirement(ClusterAccess cluster, ServerId server) {

    public void drain(boolean force) {
        submit(new Command.DrainServer(server, true, force));
    }

    public void remove(boolean force) {
        submit(new Command.RemoveServer(server, force));
    }

    private void submit(Command command) {
        Answers.submitWhenReady(cluster, command, Answer.Done.class);
    }
}
