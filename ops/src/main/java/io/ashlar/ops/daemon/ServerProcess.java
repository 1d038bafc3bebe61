package io.ashlar.ops.daemon;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.metrics.Readiness;
import io.ashlar.common.time.Backoff;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.dataplane.server.StorageServer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.metadata.raft.SharedRegistries;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a storage server. It creates the server's metadata client and metrics, and closes them with
 * the server.
 */
public final class ServerProcess implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(100);
    private static final Duration LONGEST_RETRY = Duration.ofSeconds(2);

    private final Metrics metrics;
    private final MetadataClient client;
    private final StorageServer server;
    private final ServerReadiness readiness;

    private ServerProcess(
            Metrics metrics, MetadataClient client, StorageServer server, ServerId id) {
        this.readiness = new ServerReadiness(id, client);
        this.metrics = metrics;
        this.client = client;
        this.server = server;
    }

    /**
     * Starts the server, and returns when it is registered and accepts clients. It waits for the
     * metadata group indefinitely, because machines start in any order after a power cut.
     *
     * @throws StorageException if the start fails for another reason; nothing is left running
     */
    public static ServerProcess start(ServerConfig config, List<HostPort> group) {
        return start(config, group, 0);
    }

    /** Like the other method, with this much memory for block locations. */
    public static ServerProcess start(
            ServerConfig config, List<HostPort> group, long locationBytes) {
        Metrics metrics = new Metrics();
        SharedRegistries.into(metrics); // must precede the creation of the client
        MetadataClient client =
                RaftMetadataClient.ofServer(group, config.security().tls(), config.directory())
                        .abridgingViews();
        try {
            if (client instanceof RaftMetadataClient raft) {
                raft.countIn(metrics);
            }
            StorageServer server =
                    startWhenTheGroupServes(
                            config.server().toString(),
                            () -> StorageServer.start(config, client, metrics, locationBytes),
                            delay -> LockSupport.parkNanos(delay.toNanos()));
            return new ServerProcess(metrics, client, server, config.server());
        } catch (RuntimeException e) {
            client.close();
            metrics.close();
            throw e;
        }
    }

    /**
     * Starts the server, and retries while the metadata group is unavailable. The retries need a
     * backoff, because a group that was rolled back rejects each attempt immediately.
     */
    static <T> T startWhenTheGroupServes(String name, Supplier<T> start, Consumer<Duration> pause) {
        Backoff backoff = new Backoff(FIRST_RETRY, LONGEST_RETRY);
        while (true) {
            try {
                return start.get();
            } catch (StorageException e) {
                if (e.code() != ErrorCode.UNAVAILABLE || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LOG.warn("{} is waiting to start: {}", name, e.getMessage());
                pause.accept(backoff.next());
            }
        }
    }

    /** Exports the metrics through JMX. Only one server per process may do this. */
    public void exportMetrics() {
        metrics.export();
    }

    /**
     * Completes, with the reason, when the server has stopped because another process replaced it.
     */
    public CompletionStage<StorageException> replaced() {
        return server.replaced();
    }

    /** Returns the check that the server's mirrors have caught up since its start. */
    public Readiness readiness() {
        return readiness;
    }

    /** The address on which the server accepts NBD clients. */
    public HostPort nbd() {
        return server.nbdAddress();
    }

    /** The address on which the server accepts NVMe hosts, if it does. */
    public Optional<HostPort> nvme() {
        return server.nvmeAddress();
    }

    @Override
    public void close() {
        server.close();
        client.close();
        metrics.close();
    }
}
