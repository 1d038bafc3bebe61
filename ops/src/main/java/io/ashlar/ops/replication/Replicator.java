package io.ashlar.ops.replication;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.work.TaskKind;
import io.ashlar.ops.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The part of a runner that replicates. It takes the remotes that have no live runner, and has a
 * task for each of their groups, beside the runner's backups.
 */
public final class Replicator implements TaskKind<RemoteTasks.Cycle> {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration POLL_PER_GROUP = Duration.ofMillis(3);

    private final long runner;
    private final ClusterAccess cluster;
    private final Map<String, RemoteTasks> remotes = new HashMap<>();

    /** They are closed at the next poll, so that their cycles are cancelled instead of failing. */
    private final List<RemoteTasks> replaced = new ArrayList<>();

    /** No task waits for one whose remote was changed or removed, because its link may hang. */
    private final Worker<RemoteTasks.Cycle> worker =
            new Worker<>(Worker.VIRTUAL, Worker.UNLIMITED, Duration.ZERO);

    public Replicator(long runner, ClusterAccess cluster) {
        this.runner = runner;
        this.cluster = cluster;
    }

    @Override
    public Worker<RemoteTasks.Cycle> worker() {
        return worker;
    }

    /** A poll reads all groups, and some cycle ends at almost any time. */
    @Override
    public boolean pollsAfterEachTask() {
        return false;
    }

    @Override
    public Poll<RemoteTasks.Cycle> poll() {
        replaced.forEach(RemoteTasks::close);
        replaced.clear();
        Answer.Replications all = new ReplicationGroups(cluster).all();
        Map<String, RemoteRow> own = new HashMap<>();
        // A group whose remote this cluster has not added can still be promoted by force.
        all.groups().stream()
                .filter(view -> view.state().reverts())
                .forEach(view ->
                        own.put(
                                view.row().remote(),
                                new RemoteRow(
                                        view.row().remote(), RemoteChange.UNSET, runner, "", "")));
        List<Command> claims = new ArrayList<>();
        for (RemoteRow row : cluster.ask(new Query.ListRemotes(), Answer.Remotes.class).rows()) {
            own.remove(row.name());
            if (row.runner() == runner) {
                own.put(
                        row.name(),
                        new RemoteRow(row.name(), row.settings(), runner, row.cluster(), ""));
            } else if (row.runner() == 0) {
                claims.add(new Command.ReportRemote(row.name(), runner, "", row.failure()));
            }
        }
        for (RemoteTasks remote : List.copyOf(remotes.values())) {
            if (own.values().stream().noneMatch(remote::serves)) {
                replaced.add(remote);
                remotes.values().remove(remote);
            }
        }
        List<RemoteTasks.Cycle> tasks = new ArrayList<>();
        own.forEach((name, row) ->
                tasks.addAll(
                        remotes.computeIfAbsent(name, _ -> new RemoteTasks(cluster, row))
                                .cycles(row, all)));
        return new Poll<>(
                tasks, claims, POLL.plus(POLL_PER_GROUP.multipliedBy(all.groups().size())));
    }

    @Override
    public void close() {
        replaced.forEach(RemoteTasks::close);
        remotes.values().forEach(RemoteTasks::close);
    }
}
