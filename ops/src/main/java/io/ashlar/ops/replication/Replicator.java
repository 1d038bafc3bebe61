package io.ashlar.ops.replication;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.ops.action.ClusterAccess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a runner that replicates. It takes the remotes that have no live runner, and runs a
 * thread for each of their groups, beside the runner's backups.
 */
public final class Replicator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration POLL_PER_GROUP = Duration.ofMillis(3);

    /**
     * The settings for the groups whose remote this cluster has not added. They can only be
     * promoted by force.
     */
    private static final RemoteSettings NO_ADDRESS =
            new RemoteSettings(List.of(), "", "", "", 0, 0, 1);

    private final long runner;
    private final ClusterAccess cluster;
    private final Map<String, RemoteSession> sessions = new HashMap<>();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("replication").unstarted(this::loop);
    private volatile boolean closed;

    public Replicator(long runner, MetadataClient metadata, Optional<TlsFiles> tls) {
        this.runner = runner;
        this.cluster = ClusterAccess.over(metadata, () -> tls);
    }

    public void start() {
        thread.start();
    }

    private void loop() {
        while (!closed) {
            int groups = 0;
            try {
                groups = poll();
            } catch (StorageException e) {
                LOG.debug("cannot read the replication groups: {}", e.getMessage());
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.error("replication failed, and will be tried again", e);
            }
            LockSupport.parkNanos(POLL.toNanos() + groups * POLL_PER_GROUP.toNanos());
        }
        sessions.values().forEach(RemoteSession::close);
    }

    private int poll() {
        Answer.Replications all = new ReplicationGroups(cluster).all();
        Map<String, RemoteRow> own = new HashMap<>();
        all.groups().stream()
                .filter(view -> view.state().reverts())
                .forEach(view ->
                        own.put(
                                view.row().remote(),
                                new RemoteRow(view.row().remote(), NO_ADDRESS, runner, "", "")));
        for (RemoteRow row : cluster.ask(new Query.ListRemotes(), Answer.Remotes.class).rows()) {
            own.remove(row.name());
            if (row.runner() == runner
                    || (row.runner() == 0
                            && cluster.submit(
                                            new Command.ReportRemote(
                                                    row.name(), runner, "", row.failure()))
                                    instanceof Answer.Done)) {
                own.put(
                        row.name(),
                        new RemoteRow(row.name(), row.settings(), runner, row.cluster(), ""));
            }
        }
        for (RemoteSession session : List.copyOf(sessions.values())) {
            if (own.values().stream().noneMatch(session::serves)) {
                session.close();
                sessions.values().remove(session);
            }
        }
        own.forEach((name, row) ->
                sessions.computeIfAbsent(name, _ -> new RemoteSession(cluster, row))
                        .poll(row, all));
        return all.groups().size();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
