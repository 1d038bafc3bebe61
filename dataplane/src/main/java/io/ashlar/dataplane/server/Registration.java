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

/**
 * The server's standing with the metadata group: registered once, then kept alive by heartbeats.
 */
final class Registration {

    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);

    /** Several terms of a session. */
    private static final Duration REGISTER_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final MetadataClient client;
    private final ClusterId cluster;
    private volatile Command.RegisterServer register;
    private final LongConsumer copyShare;
    private boolean warned;

    /**
     * Registers.
     *
     * @param cluster whose server this is
     * @param copyShare told at every heartbeat how much this server may copy, in bytes a second
     * @throws StorageException as the metadata group refuses it, or {@code UNAVAILABLE}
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

    /** The name or the address may still belong to a process whose session has yet to expire. */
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

    /** Tells the group of the devices, if they are others than it was told of. */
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
                register = before; // and the next call tries again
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
     * One heartbeat; registers again if the group no longer knows this process.
     *
     * @param report what this server has to say
     * @param handOver told what is to be handed over, again and again until it is
     * @param reconnect told whose clients are to connect anew
     * @param snapshots called as long as snapshots are to be taken of volumes held here
     * @return what this server has to ask for, if the group says
     * @throws StorageException {@code FENCED} if another process has taken this server's place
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

    /** Says once what the group finds wrong with this server, and once that it is over. */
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
     * A group that lost its tables and began anew would give the ids of the mirrors here to others.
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
