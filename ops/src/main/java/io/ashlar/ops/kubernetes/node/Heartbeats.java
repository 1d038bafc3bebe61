package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.netty.util.NetUtil;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the metadata group that this node is alive, and which addresses it has. After a gap that is
 * long enough for a failover, it releases the volumes from which the node was fenced. One thread
 * runs it.
 */
public final class Heartbeats {

    /** A failover needs this long without a heartbeat. */
    public static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

    private static final Duration INTERVAL = Duration.ofSeconds(4);

    /** A failover that has begun goes on although the node is back. */
    private static final int CHECKS_AFTER_GAP = 15;

    private static final int MAX_ADDRESSES = 64;

    private final MetadataClient metadata;
    private final String node;
    private final Supplier<List<String>> volumes;
    private final Consumer<String> releaseIfFenced;
    private OptionalLong answeredAt = OptionalLong.empty();
    private int checksLeft = 1;
    private boolean failing;

    /** {@code volumes} lists the attached volumes. */
    public Heartbeats(
            MetadataClient metadata,
            String node,
            Supplier<List<String>> volumes,
            Consumer<String> releaseIfFenced) {
        this.metadata = metadata;
        this.node = node;
        this.volumes = volumes;
        this.releaseIfFenced = releaseIfFenced;
    }

    /** Whether a node has neither sent a heartbeat nor written to one of these volumes lately. */
    public static boolean isSilent(MetadataClient metadata, String node, List<String> volumes) {
        return metadata.ask(new Query.ShowNode(node, volumes), Answer.NodeState.class)
                        .silentMillis()
                >= TIMEOUT.toMillis();
    }

    /** Sends heartbeats until the thread is interrupted. */
    public void repeat() {
        Polling.repeat(INTERVAL, this::sendOrLog);
    }

    private void sendOrLog() {
        try {
            send(addresses(), System::nanoTime);
            failing = false;
        } catch (RuntimeException e) { // the periodic task must go on
            if (!failing) {
                LOG.warn("this node's heartbeats fail: {}", e.getMessage());
            }
            failing = true;
        }
    }

    /** The leader measures the gap too, because the clock of a paused virtual machine may stop. */
    void send(List<String> addresses, LongSupplier clock) {
        long silentMillis =
                metadata.ask(new Query.NodeHeartbeat(node, addresses), Answer.NodeState.class)
                        .silentMillis();
        long now = clock.getAsLong();
        if (answeredAt.isPresent()
                && (silentMillis >= TIMEOUT.toMillis()
                        || now - answeredAt.getAsLong() >= TIMEOUT.toNanos())) {
            checksLeft = CHECKS_AFTER_GAP;
        }
        answeredAt = OptionalLong.of(now);
        if (checksLeft > 0) {
            checksLeft--;
            volumes.get().forEach(this::check);
        }
    }

    private void check(String volume) {
        try {
            releaseIfFenced.accept(volume);
        } catch (StorageException | CallFailure e) {
            LOG.warn("cannot detach volume '{}' yet: {}", volume, e.getMessage());
            checksLeft = Math.max(checksLeft, 1);
        }
    }

    /** The interface in which kube-proxy keeps the addresses of all Services is down. */
    private static List<String> addresses() {
        List<String> addresses = new ArrayList<>();
        try {
            for (NetworkInterface each :
                    Collections.list(NetworkInterface.getNetworkInterfaces())) {
                if (each.isUp()) {
                    each.inetAddresses()
                            .filter(address ->
                                    !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                            .forEach(address -> addresses.add(NetUtil.toAddressString(address)));
                }
            }
        } catch (SocketException e) { // an interface has just been removed
            LOG.debug("cannot list this node's addresses", e);
            return List.of();
        }
        return addresses.stream().distinct().sorted().limit(MAX_ADDRESSES).toList();
    }
}
