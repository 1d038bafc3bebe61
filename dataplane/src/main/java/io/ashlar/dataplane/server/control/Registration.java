package io.ashlar.dataplane.server.control;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.time.Polling;
import io.ashlar.common.time.Timeouts;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the server's session with the metadata group: registers the server, and then keeps the
 * session alive with heartbeats.
 */
public final class Registration {

    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);

    /**
     * How long registration is retried. It spans several session timeouts, so that the session of a
     * previous process can expire.
     */
    private static final Duration REGISTER_TIMEOUT = Duration.ofSeconds(10);

    private final MetadataClient client;
    private final ClusterId cluster;
    private volatile Command.RegisterServer register;
    private final LongConsumer copyShare;
    private boolean warned;

    /**
     * Registers the server.
     *
     * @param cluster the cluster that this server belongs to
     * @param copyShare the callback that receives this server's share of the resync bandwidth, in
     *     bytes per second, at every heartbeat
     * @throws StorageException with the metadata group's error if it refuses, or {@code
     *     UNAVAILABLE} if it does not answer
     */
    public Registration(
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
     * Registers, and retries until the timeout, because the server's name or address may still
     * belong to a process whose session has not expired yet.
     */
    private void registerInTime() {
        Polling.retry(
                Timeouts.configured("registration", REGISTER_TIMEOUT),
                Set.of(ErrorCode.UNAVAILABLE, ErrorCode.HELD),
                this::register);
    }

    /** Registers again if the list of devices has changed. */
    public void offer(List<Command.OfferedDevice> devices) {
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
        Answer _ = client.submit(register, Answer.class);
    }

    /**
     * Sends one heartbeat, and registers again if the metadata group no longer knows this process.
     *
     * @param report this server's status
     * @param handOver the callback for each requested lease handover; it is called at every
     *     heartbeat until the handover is done
     * @param reconnect the callback that receives the volumes whose clients must reconnect
     * @param snapshots the callback that runs if snapshots are pending for volumes that this server
     *     coordinates
     * @return the group's change counters, if it sends them
     * @throws StorageException {@code FENCED} if another process has replaced this server
     */
    public Optional<Notice> heartbeat(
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
     * Refuses to register with a metadata group that was recreated with empty mapping tables. Such
     * a group would reuse the ids of this server's mirrors for other mirrors.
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
