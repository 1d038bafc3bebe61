package io.ashlar.ops.attach;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.dataplane.nbd.protocol.OptionCode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the relay between a client's Unix socket and fake servers on loopback. */
@Timeout(60)
class RelayTest {

    private static final Optional<Long> ID = Optional.of(7L);
    private static final Route.Timeouts SHORT = new Route.Timeouts(Duration.ofMillis(100), false);
    private static final Route.Timeouts LONG = new Route.Timeouts(Duration.ofHours(1), true);

    /** Serves one volume under any export name, and never replies to a request. */
    private static final class Server implements AutoCloseable {

        private static final String GREETING = "4e42444d41474943" + "49484156454f5054" + "0003";
        private static final String REPLY_TO_GO = "0003e889045565a9" + "00000007";

        private final ServerSocket listener =
                new ServerSocket(0, 4, InetAddress.getLoopbackAddress());
        private final long volumeId;

        Server(long volumeId) throws IOException {
            this.volumeId = volumeId;
            Thread.startVirtualThread(this::acceptAll);
        }

        HostPort address() {
            return new HostPort(
                    listener.getInetAddress().getHostAddress(), listener.getLocalPort());
        }

        private void acceptAll() {
            while (!listener.isClosed()) {
                try (Socket client = listener.accept()) {
                    serve(
                            new DataInputStream(client.getInputStream()),
                            new DataOutputStream(client.getOutputStream()));
                } catch (IOException e) {
                    // The client or the listener was closed.
                }
            }
        }

        private void serve(DataInputStream in, DataOutputStream out) throws IOException {
            out.write(HexFormat.of().parseHex(GREETING));
            in.skipNBytes(4 + 8 + 4);
            in.skipNBytes(in.readInt());
            reply(out, 3, HexFormat.of().parseHex("0000" + "0000000000001000" + "016d"));
            reply(out, 3, ("\0\2Ashlar volume " + volumeId + " of 4KiB").getBytes(US_ASCII));
            reply(out, 1, new byte[0]);
            in.readAllBytes();
        }

        private static void reply(DataOutputStream out, int kind, byte[] payload)
                throws IOException {
            out.write(HexFormat.of().parseHex(REPLY_TO_GO));
            out.writeInt(kind);
            out.writeInt(payload.length);
            out.write(payload);
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }

    private static SocketChannel connect(Path socket) throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(socket));
    }

    private static NbdHandshake handshake(SocketChannel client) {
        NbdHandshake handshake =
                new NbdHandshake(
                        new Transport() {
                            @Override
                            public void sendAll(ByteBuffer... buffers) {
                                assertDoesNotThrow(() -> client.write(buffers));
                            }

                            @Override
                            public void receiveSome(ByteBuffer into) {
                                assertTrue(assertDoesNotThrow(() -> client.read(into)) > 0);
                            }

                            @Override
                            public void close() {}
                        });
        handshake.begin();
        return handshake;
    }

    private static Relay start(
            Path socket, Supplier<Server> server, Duration delay, Route.Timeouts timeouts) {
        NbdCluster cluster =
                new NbdCluster(NbdConnector.PLAIN, _ -> List.of(server.get().address()));
        return Relay.start(socket, new Route(cluster, "db:1", ID, delay, timeouts));
    }

    @Test
    void skipsAnotherVolumeWithTheSameExportName(@TempDir Path directory) throws IOException {
        Path socket = directory.resolve("nbd");
        AtomicInteger lookups = new AtomicInteger();
        try (Server other = new Server(8);
                Server same = new Server(7);
                Relay _ =
                        start(
                                socket,
                                () -> lookups.getAndIncrement() == 0 ? other : same,
                                Duration.ZERO,
                                LONG);
                SocketChannel client = connect(socket)) {
            assertEquals(ID, handshake(client).go("db").volume());
        }
    }

    @Test
    void closesAConnectionWhoseServerDoesNotReply(@TempDir Path directory) throws IOException {
        Path socket = directory.resolve("nbd");
        try (Server server = new Server(7);
                Relay _ = start(socket, () -> server, Duration.ZERO, SHORT);
                SocketChannel client = connect(socket)) {
            var _ = handshake(client).go("db");
            client.write(ByteBuffer.allocate(1));

            assertEquals(-1, client.read(ByteBuffer.allocate(1)));
        }
    }

    /** The server greets no second connection while it serves one, like a frozen process. */
    @Test
    void closesAConnectionWhoseServerFreezesOnlyAfterTheFailoverDelay(@TempDir Path directory)
            throws IOException {
        Path socket = directory.resolve("nbd");
        long begun = System.nanoTime();
        try (Server server = new Server(7);
                Relay _ = start(socket, () -> server, Duration.ZERO, LONG);
                SocketChannel client = connect(socket)) {
            var _ = handshake(client).go("db");

            assertEquals(-1, client.read(ByteBuffer.allocate(1)));
            assertTrue(System.nanoTime() - begun >= ServerLink.FAILOVER_DELAY.toNanos());
        }
    }

    @Test
    void connectsOnlyAfterTheFailoverDelay(@TempDir Path directory) throws IOException {
        Path socket = directory.resolve("nbd");
        Duration delay = Duration.ofSeconds(1);
        long begun = System.nanoTime();
        try (Server server = new Server(7);
                Relay _ = start(socket, () -> server, delay, LONG);
                SocketChannel client = connect(socket)) {
            var _ = handshake(client).go("db");

            assertTrue(System.nanoTime() - begun >= delay.toNanos());
        }
    }

    /** The server would take any of them as this machine's request. */
    @ParameterizedTest
    @ValueSource(
            ints = {
                OptionCode.TAKE,
                OptionCode.RELEASE,
                OptionCode.REPORT_FREEZE,
                OptionCode.SERVE_SOURCE,
                OptionCode.CLIENTS_ENDED,
                OptionCode.LIST
            })
    void passesNoOtherOptionOn(int option, @TempDir Path directory) throws IOException {
        Path socket = directory.resolve("nbd");
        AtomicInteger lookups = new AtomicInteger();
        try (Server server = new Server(7);
                Relay _ =
                        start(
                                socket,
                                () -> {
                                    lookups.incrementAndGet();
                                    return server;
                                },
                                Duration.ZERO,
                                LONG)) {
            assertEquals(List.of(), Relay.ask(socket, option, "db"));
            assertEquals(0, lookups.get());
        }
    }
}
