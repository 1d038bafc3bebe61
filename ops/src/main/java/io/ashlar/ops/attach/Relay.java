package io.ashlar.ops.attach;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives NBD clients that know only one address failover between servers. It listens on a Unix
 * socket, and carries each connection to a server that serves its export, with TLS if the server
 * needs that. When either side closes or the server stops replying, it closes both, and the client
 * reconnects and resends its requests.
 *
 * <p>Each connection has three platform threads.
 */
public final class Relay implements AutoCloseable {

    /** Decides what one connection may do. Its methods run on that connection's thread. */
    public interface Client {
        /**
         * Returns where an export is served. A failure is sent to the client.
         *
         * @param connected whether the client still waits
         */
        Route.Choice choose(String export, BooleanSupplier connected);

        /**
         * Answers an option that is not the standard's with lines of text, or empty if it is
         * unknown.
         */
        default Optional<List<String>> answer(int option, String data) {
            return Optional.empty();
        }

        /** Notes that the client has opened the export of the last choice. */
        default void opened() {}

        /**
         * Notes that the connection has ended.
         *
         * @param disconnected whether the client has closed its disk, and will not reconnect
         */
        default void ended(boolean disconnected) {}
    }

    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

    private static final int MAX_CONNECTIONS = 1024;
    private static final Duration ACCEPT_INTERVAL = Duration.ofSeconds(1);

    private final UnixListener listener;
    private final Function<UnixListener.Peer, Client> clients;
    private final Set<RelayConnection> connections = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    private Relay(UnixListener listener, Function<UnixListener.Peer, Client> clients) {
        this.listener = listener;
        this.clients = clients;
    }

    /** Starts accepting connections. */
    public static Relay start(UnixListener listener, Function<UnixListener.Peer, Client> clients) {
        Relay relay = new Relay(listener, clients);
        Thread.ofPlatform().daemon().name("relay").start(relay::acceptAll);
        return relay;
    }

    /** Starts a relay at which every export name stands for one route. */
    public static Relay start(Path socket, Route route) {
        return start(
                UnixListener.at(socket),
                _ -> (_, connected) -> route.choose(Route.FAILOVER_TIMEOUT, connected));
    }

    /**
     * Sends an option to the relay at a socket, and returns the answer of its {@link Client}. It
     * waits without a time limit.
     */
    public static List<String> ask(Path socket, int option, String data) {
        return NbdConnector.askRelay(socket, option, data.getBytes(StandardCharsets.UTF_8));
    }

    private void acceptAll() {
        while (!closed) {
            try {
                listener.accept(ACCEPT_INTERVAL).ifPresent(this::serve);
            } catch (IOException e) {
                LOG.warn("cannot accept a connection: {}", Reason.of(e));
                LockSupport.parkNanos(ACCEPT_INTERVAL.toNanos());
            }
        }
        listener.close();
    }

    private synchronized void serve(UnixListener.Accepted accepted) {
        if (closed || connections.size() >= MAX_CONNECTIONS) {
            LOG.warn(
                    "refusing process {}: the relay is closing, or has {} connections",
                    accepted.peer().pid(),
                    MAX_CONNECTIONS);
            accepted.socket().close();
            return;
        }
        RelayConnection connection =
                new RelayConnection(accepted.socket(), clients.apply(accepted.peer()));
        connections.add(connection);
        Thread.ofPlatform()
                .daemon()
                .name("relay-" + accepted.peer().pid())
                .start(() -> {
                    try {
                        connection.serve();
                    } finally {
                        connections.remove(connection);
                    }
                });
    }

    /** Ends all connections, and accepts no more. The socket file stays. */
    @Override
    public synchronized void close() {
        closed = true;
        connections.forEach(RelayConnection::end);
    }
}
