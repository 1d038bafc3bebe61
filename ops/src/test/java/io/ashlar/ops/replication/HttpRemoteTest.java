package io.ashlar.ops.replication;

import static io.ashlar.ops.testing.Failures.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives the client wrong answers from a server on loopback. */
class HttpRemoteTest {
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    private final Path token;
    private final HttpRemote remote;
    private volatile int status = 200;
    private final AtomicReference<byte[]> body = new AtomicReference<>(new byte[0]);
    private final List<String> authorizations = new CopyOnWriteArrayList<>();

    HttpRemoteTest(@TempDir Path directory) throws IOException {
        token = Files.writeString(directory.resolve("token"), "ashlar_secret\n");
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
                        exchange.sendResponseHeaders(
                                exchange.getRequestURI().getPath().startsWith("/down")
                                        ? 503
                                        : status,
                                0);
                        exchange.getResponseBody().write(Objects.requireNonNull(body.get()));
                    }
                });
        server.start();
        remote = remoteAt("/down", "");
    }

    private HttpRemote remoteAt(String... paths) {
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        List<String> urls = Stream.of(paths).map(path -> url + path).toList();
        RemoteSettings settings = new RemoteSettings(urls, token.toString(), "", "", 0, 0, 1);
        return new HttpRemote(new RemoteRow("dr", settings, 0, "", ""), Optional::empty);
    }

    @AfterEach
    void stop() {
        remote.close();
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    401 | {"code":"DENIED","detail":"the token has expired"} | has expired; put a new one
                    404 | <html> | not that of an Ashlar API
                    404 | {"code":"NOT_FOUND","detail":"it is gone"} | answers: it is gone
                    200 | <html> | not from an Ashlar API
                    200 | {"cluster":"a"} | damaged
                    200 | null | damaged
                    502 | <html> | does not answer
                    """)
    void aWrongAnswerNamesItsCause(int code, String text, String cause) {
        status = code;
        body.set(text.getBytes(UTF_8));
        assertFails(cause, remote::groups);
    }

    @Test
    void anUnknownRouteIsNotAMissingGroup() {
        status = 404;
        body.set(
                "{\"type\":\"urn:ashlar:error:NOT_FOUND:route\",\"code\":\"NOT_FOUND\"}"
                        .getBytes(UTF_8));
        try (HttpRemote single = remoteAt("")) {
            assertFails("a release without replication", single::groups);
        }
    }

    @Test
    void aRemoteBeforeThePreviousReleaseIsRefusedWithTheUpgradeStep() {
        String offer =
                """
                {"cluster":"a","role":"primary","generation":0,"count":0,"periodSeconds":30,
                 "volumes":[]%s}\
                """;
        PeerCall call =
                new PeerCall(new UUID(1, 1), "b", GroupRole.REPLICA, -1, PeerCall.Action.STATUS, 0);

        body.set(offer.formatted("").getBytes(UTF_8));
        assertFails("upgrade the cluster to 0.3.0 first", () -> remote.call("shop", call));

        String added = ",\"additions\":[],\"losses\":{\"epochs\":[],\"unreadable\":false}";
        body.set(offer.formatted(added).getBytes(UTF_8));
        assertEquals("a", remote.call("shop", call).cluster());
    }

    @Test
    void damagedOrTruncatedDataIsNeverReturned() {
        byte[] data = new byte[8192];
        new Random(1).nextBytes(data);
        byte[] encoded = PeerMessages.encode(data);
        PointReader reader = remote.reader("shop", new UUID(1, 1), 1, 0);
        List<ChangedRange> ranges = List.of(new ChangedRange(0, data.length, true));
        body.set(encoded);
        assertArrayEquals(data, reader.read(ranges));
        for (int at : new int[] {0, 5, 8, 9, 4000, encoded.length - 1}) {
            body.set(Arrays.copyOf(encoded, at));
            assertFails("damaged or truncated", () -> reader.read(ranges));
            byte[] damaged = encoded.clone();
            damaged[at] ^= 1;
            body.set(damaged);
            assertFails("damaged or truncated", () -> reader.read(ranges));
        }
    }

    @Test
    void aTokenFileMayBeInAnyEncodingButMustHoldAToken() throws IOException {
        body.set("{\"cluster\":\"a\",\"groups\":{}}".getBytes(UTF_8));
        Files.writeString(
                token, "# from the other site\r\n ashlar_new \r\n", StandardCharsets.UTF_16);
        assertEquals("a", remote.groups().cluster());
        Files.writeString(token, "a-private-key");
        assertFails("the secret of a token", remote::groups);
        assertEquals(Set.of("Bearer ashlar_new"), Set.copyOf(authorizations));
    }

    @Test
    void theBandwidthLimitCountsCompressedBytes() {
        BandwidthLimit limit = new BandwidthLimit(1 << 20, 0);
        long received = 0;
        for (long millis = 0; millis < 100_000; millis++) {
            if (limit.tryPay(1 << 20, millis * 1_000_000) == 0) {
                limit.refund(3 << 18);
                received += 1 << 18;
            }
        }
        assertEquals(100 << 20, (double) received, 1 << 20);
    }

    @Test
    void aRequestIsRepeatedIfItsConnectionIsClosed() {
        AtomicInteger resets = new AtomicInteger(2);
        byte[] data = new byte[4096];
        server.createContext(
                "/v1/replications",
                exchange -> {
                    if (resets.getAndDecrement() > 0) {
                        throw new IOException("closes the connection");
                    }
                    try (exchange) {
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody().write(PeerMessages.encode(data));
                    }
                });
        PointReader reader = remote.reader("shop", new UUID(1, 1), 1, 0);
        List<ChangedRange> ranges = List.of(new ChangedRange(0, data.length, true));

        assertArrayEquals(data, reader.read(ranges));
        resets.set(Integer.MAX_VALUE);
        assertFails("does not answer", () -> reader.read(ranges));
    }
}
