package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's session with the metadata group: registered once, then kept alive by heartbeats. */
final class Registration {

    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);

    /** Several session timeouts. */
    private static final Duration REGISTER_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final MetadataClient client;
    private final ClusterId cluster;
    private volatile Command.RegisterServer register;
    private final LongConsumer copyShare;
    private boolean warned;

    /**
     * Registers the server.
     *
     * @param cluster the cluster that this server belongs to
     * @param copyShare receives this server's resync bandwidth, in bytes a second, at every
     *     heartbeat
     * @throws StorageException the metadata group's refusal, or {@code UNAVAILABLE}
     */
    Registration(
            MetadataClient client,
            ClusterId cluster,
            Command.RegisterServer register,
            LongConsumer copyShare) {
        this.client = client;
        this.cluster = cluster;
        this.copyShare = copyShare;
        this.register = register;
        registerInTime();
    }

    /**
     * Retries, because the name or address may belong to a process whose session has not expired
     * yet.
     */
    private void registerInTime() {
        long deadline = System.nanoTime() + REGISTER_TIMEOUT.toNanos();
        while (true) {
            try {
                register();
                return;
            } catch (StorageException e) {
                boolean retryable = e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.HELD;
                if (!retryable || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LOG.debug("not registered yet", e);
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    /** Registers again if the list of devices has changed. */
    void offer(List<Command.OfferedDevice> devices) {
        if (!devices.equals(register.devices())) {
            Command.RegisterServer before = register;
            register =
                    new Command.RegisterServer(
                            before.server(),
                            before.identity(),
                            before.nonce(),
                            before.zone(),
                            before.peerAddress(),
                            before.nbdAddress(),
                            devices);
            try {
                register();
            } catch (StorageException e) {
                register = before; // so that the next call retries
                throw e;
            }
        }
    }

    private void register() {
        if (client.submit(register) instanceof Answer.Rejected rejected) {
            throw new StorageException(rejected.code(), rejected.message());
        }
    }

    /**
     * Sends one heartbeat, and registers again if the group no longer knows this process.
     *
     * @param report this server's status
     * @param handOver receives each requested lease handover, at every heartbeat until it is done
     * @param reconnect receives the volumes whose clients must reconnect
     * @param snapshots called while snapshots are pending for volumes that this server coordinates
     * @return the group's change counters, if it sends them
     * @throws StorageException {@code FENCED} if another process has replaced this server
     */
    Optional<Notice> heartbeat(
            ServerReport report,
            Consumer<Answer.Handover> handOver,
            Consumer<List<Answer.Reconnect>> reconnect,
            Runnable snapshots) {
        Answer answer =
                client.ask(new Query.Heartbeat(register.server(), register.nonce(), report));
        if (answer instanceof Answer.Heard heard) {
            logWarning(heard.warning());
            heard.handovers().forEach(handOver);
            reconnect.accept(heard.reconnects());
            if (!heard.snapshots().isEmpty()) {
                snapshots.run();
            }
            copyShare.accept(heard.copyBytesPerSecond());
            if (!heard.registered()) {
                checkCluster();
                LOG.warn("the metadata group does not know this process; registering again");
                register();
            }
            return heard.notice();
        }
        return Optional.empty();
    }

    /** Logs the group's warning about this server once when it appears, and once when it clears. */
    private void logWarning(String warning) {
        if (warned == warning.isEmpty()) {
            warned = !warning.isEmpty();
            if (warned) {
                LOG.warn("{}", warning);
            } else {
                LOG.info("the other servers reach {} again", register.server());
            }
        }
    }

    /**
     * Refuses a group that was recreated with empty mapping tables: it would assign the ids of this
     * server's mirrors to other mirrors.
     */
    private void checkCluster() {
        if (client.ask(new Query.ShowStatus(true)) instanceof Answer.Status status
                && !status.cluster().equals(cluster)) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "the metadata group now belongs to cluster %s, but this server belongs to cluster %s: the server keeps its data and waits for its own group"
                            .formatted(status.cluster(), cluster));
        }
    }
}
