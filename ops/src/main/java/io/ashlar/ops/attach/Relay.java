package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.Handshake;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an NBD client that knows only one address failover between servers. It listens on a Unix
 * socket, and copies the bytes of each connection to and from a server that serves the export. When
 * either side closes, it closes the other, and the client reconnects and resends its requests.
 *
 * <p>It also closes a connection whose server stops replying, because the client has no timeout. If
 * the server needs TLS, the relay adds it, and the client continues the handshake in plain text.
 *
 * <p>It serves one connection at a time, with one platform thread for each direction.
 */
public final class Relay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

    private static final int BUFFER_BYTES = 64 << 10;

    /**
     * When the relay gives up on a server.
     *
     * @param reply a request without a reply ends its connection after one to two times this
     *     interval
     * @param deadServer how long sent data may stay unacknowledged; zero for the system's default
     */
    record Timeouts(Duration reply, Duration deadServer) {
        static final Timeouts FAILOVER =
                new Timeouts(Duration.ofSeconds(15), Duration.ofSeconds(10));

        /** For a client that fails if its connection is closed. */
        static final Timeouts NO_FAILOVER = new Timeouts(Duration.ofMinutes(10), Duration.ZERO);
    }

    /**
     * An export, and the volume that it stood for when it was attached. Names and publication
     * numbers are reused if a volume is deleted and created again, but ids are not.
     *
     * @param volumeId empty if the server sent none
     */
    public record Target(String export, Optional<Long> volumeId) {

        /**
         * Opens an export to learn its volume id, and declares that its earlier clients have ended.
         * Call it only before the only client of a publication starts.
         *
         * @throws StorageException {@code UNAVAILABLE}, with each server's error, if none serves it
         */
        public static Target forNewClient(
                NbdConnector connector, List<HostPort> servers, String export) {
            try (ServerLink link =
                    ServerLink.first(
                            connector,
                            servers,
                            export,
                            handshake -> handshake.declareClientsEnded(export))) {
                return new Target(export, link.export().volume());
            }
        }
    }

    private final ServerSocketChannel listener;
    private final String export;
    private final NbdHandshake.Export expected;
    private final Timeouts timeouts;
    private final Supplier<List<HostPort>> servers;
    private final NbdConnector connector;
    private List<HostPort> known = List.of();
    private volatile Optional<SocketChannel> current = Optional.empty();

    private Relay(
            NbdConnector connector,
            ServerSocketChannel listener,
            Target target,
            Supplier<List<HostPort>> servers,
            Timeouts timeouts) {
        this.connector = connector;
        this.listener = listener;
        this.export = target.export();
        this.expected = new NbdHandshake.Export(0, 0, target.volumeId());
        this.timeouts = timeouts;
        this.servers = servers;
    }

    /**
     * Starts listening, and replaces the socket file of an earlier process.
     *
     * @param servers supplies server addresses in order of preference; called again when none of
     *     them serves the export
     */
    public static Relay start(
            NbdConnector connector, Path socket, Target target, Supplier<List<HostPort>> servers) {
        return start(connector, socket, target, servers, Duration.ZERO, Timeouts.FAILOVER);
    }

    /**
     * Like {@link #start}, for a client that was connected through an earlier process. That
     * process's server may not have seen the close, so this waits until the server can no longer
     * execute the requests that the client is about to resend.
     */
    public static Relay takeOver(
            NbdConnector connector, Path socket, Target target, Supplier<List<HostPort>> servers) {
        return start(
                connector, socket, target, servers, ServerLink.FAILOVER_DELAY, Timeouts.FAILOVER);
    }

    /** Starts a relay that only adds TLS, for a client that does not reconnect. */
    static Relay forTool(NbdConnector connector, Path socket, Target target, HostPort server) {
        return start(
                connector,
                socket,
                target,
                () -> List.of(server),
                Duration.ZERO,
                Timeouts.NO_FAILOVER);
    }

    static Relay start(
            NbdConnector connector,
            Path socket,
            Target target,
            Supplier<List<HostPort>> servers,
            Duration delay,
            Timeouts timeouts) {
        Relay relay = new Relay(connector, listen(socket), target, servers, timeouts);
        long notBefore = System.nanoTime() + delay.toNanos();
        Thread.ofPlatform()
                .daemon()
                .name("relay-" + target.export())
                .start(() -> {
                    while (notBefore - System.nanoTime() > 0) {
                        LockSupport.parkNanos(notBefore - System.nanoTime());
                    }
                    relay.acceptAll();
                });
        return relay;
    }

    private static ServerSocketChannel listen(Path socket) {
        try {
            Files.deleteIfExists(socket);
            ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                return listener.bind(UnixDomainSocketAddress.of(socket));
            } catch (IOException e) {
                listener.close();
                throw e;
            }
        } catch (IOException e) {
            throw StorageException.io("cannot listen on " + socket, e);
        }
    }

    private void acceptAll() {
        while (listener.isOpen()) {
            try (SocketChannel client = listener.accept()) {
                current = Optional.of(client);
                serve(client, chooseServer());
            } catch (IOException | StorageException e) {
                if (listener.isOpen()) {
                    LOG.warn("{}: {}", export, Reason.of(e));
                    LockSupport.parkNanos(ReconnectPolicy.ROUND_PAUSE.toNanos());
                }
            }
        }
    }

    /** Retries for the length of a failover, because the client's own retries are seconds apart. */
    private HostPort chooseServer() {
        for (int round = 0; ; round++) {
            try {
                if (round > 0 || known.isEmpty()) {
                    updateServers();
                }
                return serving();
            } catch (StorageException e) {
                if (round == ReconnectPolicy.QUICK_ROUNDS || !listener.isOpen()) {
                    throw e;
                }
                LockSupport.parkNanos(ReconnectPolicy.ROUND_PAUSE.toNanos());
            }
        }
    }

    private void updateServers() {
        try {
            known = servers.get();
        } catch (StorageException e) {
            if (known.isEmpty()) {
                throw e;
            }
            LOG.debug("{}: keeping the known servers", export, e);
        }
    }

    /** Uses a handshake of its own, because a server may accept connections but not the export. */
    private HostPort serving() {
        try (ServerLink link = ServerLink.first(connector, known, export)) {
            var _ = expected.afterReconnect(link.export(), link.server(), export);
            return link.server();
        }
    }

    private void serve(SocketChannel client, HostPort address) throws IOException {
        try (NbdConnector.Connection<NativeSocket> server = connector.connectNative(address)) {
            // The reply timer does not see a server that stops in the middle of a TLS record.
            server.socket()
                    .setTimeout(
                            server.encrypted() ? timeouts.reply().multipliedBy(2) : Duration.ZERO);
            server.socket().setUserTimeout(timeouts.deadServer());
            LOG.info("{} is connected to {}", export, address);
            if (listener.isOpen()) {
                client.write(ByteBuffer.wrap(Handshake.greeting()));
                copy(
                        client,
                        server,
                        new ReplyTimer(
                                server.socket(),
                                timeouts.reply(),
                                () -> NbdConnector.greets(address)));
            }
        }
    }

    /** Returns when both directions have ended, so that no thread uses a closed descriptor. */
    private void copy(
            SocketChannel client, NbdConnector.Connection<NativeSocket> server, ReplyTimer timer) {
        CompletableFuture<Void> replies =
                CompletableFuture.runAsync(
                        () -> copyReplies(server, client, timer),
                        Thread.ofPlatform().daemon().name("relay-replies-" + export)::start);
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            NbdHandshake.checkClientFlags(
                    new DataInputStream(Channels.newInputStream(client)).readInt());
            timer.sent();
            while (client.read(buffer.clear()) >= 0) {
                timer.sent();
                server.wire().sendAll(buffer.flip());
            }
        } catch (IOException | StorageException e) {
            LOG.debug("{}: the connection has ended", export, e);
        } finally {
            server.socket().shutdown();
            replies.join();
        }
    }

    private void copyReplies(
            NbdConnector.Connection<NativeSocket> server, SocketChannel client, ReplyTimer timer) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (client) {
            while (server.wire().hasBuffered() || timer.awaitReply()) {
                server.wire().receiveSome(buffer.clear());
                timer.received();
                buffer.flip();
                while (buffer.hasRemaining()) {
                    client.write(buffer);
                }
            }
            LOG.warn("{}: the server does not reply; reconnecting", export);
            server.socket().shutdown(); // the other thread may be blocked in a send
        } catch (IOException | StorageException e) {
            LOG.debug("{}: the connection has ended", export, e);
        }
    }

    /** Stops listening and closes the client's connection. The socket file stays. */
    @Override
    public void close() {
        try {
            listener.close();
            Optional<SocketChannel> client = current;
            if (client.isPresent()) {
                client.get().close();
            }
        } catch (IOException e) {
            throw StorageException.io(export, e);
        }
    }
}
