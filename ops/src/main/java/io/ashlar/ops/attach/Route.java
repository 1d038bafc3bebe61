package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the server for each connection that a {@link Relay}'s client makes to one export.
 * Thread-safe.
 */
public final class Route {
    private static final Logger LOG = LoggerFactory.getLogger(Route.class);

    /** About as long as a failover takes. A client's own retries are seconds apart. */
    public static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * When a connection is given up.
     *
     * @param reply how long a request may stay without any reply
     * @param failsOver whether a silent server is given up too
     */
    record Timeouts(Duration reply, boolean failsOver) {
        static final Timeouts FAILOVER = new Timeouts(Duration.ofSeconds(30), true);

        /** For a client that fails if its connection is closed. */
        static final Timeouts NO_FAILOVER = new Timeouts(Duration.ofMinutes(10), false);
    }

    /** The server that a connection is to use. */
    public record Choice(Route route, ServedExport export) {}

    private final NbdCluster cluster;
    private final String export;
    private final Timeouts timeouts;
    private final long notBefore;
    private volatile boolean replacesClients;
    private volatile Optional<Long> volumeId;
    private volatile List<HostPort> known = List.of();

    Route(
            NbdCluster cluster,
            String export,
            Optional<Long> volumeId,
            Duration delay,
            Timeouts timeouts) {
        this.cluster = cluster;
        this.export = export;
        this.volumeId = volumeId;
        this.timeouts = timeouts;
        this.notBefore = System.nanoTime() + delay.toNanos();
    }

    /** Returns the route to an export that other clients may be using. */
    public static Route to(NbdCluster cluster, String export) {
        return new Route(cluster, export, Optional.empty(), Duration.ZERO, Timeouts.FAILOVER);
    }

    /** Returns the route for a publication's only client, which has written nothing yet. */
    public static Route forNewClient(NbdCluster cluster, String export) {
        Route route = to(cluster, export);
        route.replacesClients = true;
        return route;
    }

    /**
     * Returns the route for a client that was connected through an earlier process. That process's
     * server may not have seen the close, so the route waits until the server can no longer execute
     * the requests that the client is about to resend.
     *
     * @param volumeId the volume that the export stood for; names are reused, but ids are not
     */
    public static Route resumed(NbdCluster cluster, String export, Optional<Long> volumeId) {
        return new Route(cluster, export, volumeId, ServerLink.FAILOVER_DELAY, Timeouts.FAILOVER);
    }

    NbdConnector connector() {
        return cluster.connector();
    }

    Timeouts timeouts() {
        return timeouts;
    }

    /**
     * Finds a server that serves the export.
     *
     * @param needed whether the client still waits
     * @throws StorageException {@code UNAVAILABLE}, with each server's error, if none does in time
     */
    public Choice choose(Duration timeout, BooleanSupplier needed) {
        sleepUntil(notBefore);
        Tunnel.awaitFailed();
        AtomicBoolean again = new AtomicBoolean();
        return retry(
                export,
                timeout,
                needed,
                () -> {
                    if (again.getAndSet(true) || known.isEmpty()) {
                        updateServers();
                    }
                    return new Choice(this, serving());
                });
    }

    /**
     * Repeats a request until the cluster answers or refuses it, quickly at first.
     *
     * @throws StorageException the last failure, after the timeout or when the client has left
     */
    public static <T> T retry(
            String export, Duration timeout, BooleanSupplier needed, Supplier<T> request) {
        Polling time = new Polling();
        for (int round = 1; ; round++) {
            try {
                return request.get();
            } catch (StorageException e) {
                if (e.code() != ErrorCode.UNAVAILABLE
                        || time.exceeds(timeout)
                        || !needed.getAsBoolean()) {
                    throw e;
                }
                if (round == ReconnectPolicy.QUICK_ROUNDS) {
                    LOG.warn("{} is still waiting: {}", export, e.getMessage());
                }
                LockSupport.parkNanos(
                        (round < ReconnectPolicy.QUICK_ROUNDS
                                        ? ReconnectPolicy.ROUND_PAUSE
                                        : ReconnectPolicy.LONGEST_PAUSE)
                                .toNanos());
            }
        }
    }

    static void sleepUntil(long nanos) {
        while (nanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(nanos - System.nanoTime());
        }
    }

    private void updateServers() {
        try {
            known = cluster.servers(export);
        } catch (StorageException e) {
            if (known.isEmpty()) {
                throw e;
            }
            LOG.debug("{}: keeping the known servers", export, e);
        }
    }

    /** Uses a handshake of its own, because a server may accept connections but not the export. */
    private ServedExport serving() {
        List<HostPort> failed =
                known.stream().filter(server -> ServerProbe.of(server).hasFailed()).toList();
        List<HostPort> order =
                known.stream().sorted(Comparator.comparing(failed::contains)).toList();
        Consumer<NbdHandshake> options =
                replacesClients ? handshake -> handshake.declareClientsEnded(export) : _ -> {};
        try (ServerLink link = ServerLink.first(connector(), order, export, options)) {
            Optional<Long> found = link.export().volume();
            if (volumeId.isPresent() && found.isPresent() && !volumeId.equals(found)) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "%s now serves another volume as '%s'".formatted(link.server(), export));
            }
            ServerProbe.of(link.server()).answered();
            replacesClients = false;
            volumeId = volumeId.or(() -> found);
            return new ServedExport(link.server(), export, volumeId);
        }
    }
}
