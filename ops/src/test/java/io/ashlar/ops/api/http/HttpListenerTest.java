package io.ashlar.ops.api.http;

import static io.ashlar.ops.testing.Failures.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the listener's limits with plain sockets. */
@Timeout(120)
class HttpListenerTest {

    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final HostPort LOOPBACK = new HostPort("127.0.0.1", 0);
    private static final String LAST = "GET /last HTTP/1.1\r\nConnection: close\r\n\r\n";

    private final List<AutoCloseable> open = new ArrayList<>();
    private final Semaphore arrived = new Semaphore(0);
    private final Semaphore release = new Semaphore(0);
    private int port;

    /** Answers with the path and the body's size. The path /block waits for {@link #release}. */
    private void echo(Request request, Responder out) {
        if (request.path().equals("/block")) {
            arrived.release();
            release.acquireUninterruptibly();
        }
        if (request.path().equals("/endless")) {
            out.startStream("text/plain");
            boolean reading = true;
            while (reading) {
                reading = out.write("x".repeat(1 << 16));
            }
            arrived.release();
        }
        out.send(
                Response.of(
                        200,
                        "text/plain",
                        (request.path() + " " + request.body().remaining()).getBytes(UTF_8)));
    }

    private void listen(Duration requestTime, Duration idleTime, Duration writeTime) {
        HttpListener listener =
                new HttpListener(
                        LOOPBACK,
                        Optional.empty(),
                        new HttpLimits(2, 256, 100, requestTime, idleTime, writeTime),
                        this::echo);
        open.add(listener);
        port = URI.create(listener.url()).getPort();
    }

    private Socket send(String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        open.add(socket);
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    /** Reads until the text has arrived, or the connection is closed. */
    private static String assertReceives(Socket socket, String wanted) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(wanted) < 0) {
            int next = socket.getInputStream().read();
            assertTrue(next >= 0, () -> "closed before '" + wanted + "': " + text);
            text.append((char) next);
        }
        return text.toString();
    }

    @AfterEach
    void close() throws Exception {
        release.release(2);
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    void refusesWhatIsTooLargeOrMalformed() throws IOException {
        listen(LONG, LONG, LONG);
        Map<String, String> cases =
                Map.of(
                        "GET /" + "a".repeat(300) + " HTTP/1.1\r\n\r\n",
                        "414",
                        "GET / HTTP/1.1\r\nA: " + "a".repeat(300) + "\r\n\r\n",
                        "431",
                        "POST / HTTP/1.1\r\nContent-Length: 99999999999\r\nExpect: 100-continue\r\n\r\n",
                        "413",
                        "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n65\r\n"
                                + "a".repeat(101),
                        "413",
                        "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
                        "400",
                        "POST / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab",
                        "400",
                        "GET /?a=%zz HTTP/1.1\r\n\r\n",
                        "400",
                        "Bearer ashlar_secret\r\n\r\n",
                        "400");
        for (Map.Entry<String, String> each : cases.entrySet()) {
            try (Socket socket = send(each.getKey())) {
                String response = assertReceives(socket, "}");
                assertTrue(
                        response.startsWith("HTTP/1.1 " + each.getValue()),
                        each.getKey() + response);
                assertFalse(response.contains("secret"), response);
            }
        }
    }

    @Test
    void servesSeveralRequestsOnAConnection() throws IOException {
        listen(LONG, LONG, LONG);
        Socket socket =
                send("POST /first HTTP/1.1\r\nContent-Length: 100\r\nExpect: 100-continue\r\n\r\n");
        assertReceives(socket, "100 Continue");
        socket.getOutputStream().write(new byte[100]);
        assertReceives(socket, "/first 100");
        socket.getOutputStream().write(LAST.getBytes(UTF_8));

        assertReceives(socket, "/last 0");
        assertEquals(-1, socket.getInputStream().read());
    }

    @Test
    void acceptsATargetInAbsoluteForm() throws IOException {
        listen(LONG, LONG, LONG);
        assertReceives(send(LAST.replace("/last", "HTTP://[::1]:80/a/b?c=d")), "\r\n/a/b 0");
        assertReceives(send(LAST.replace("/last", "https://host?c=/d")), "\r\n/ 0");
    }

    @Test
    void aResponseHasADate() throws IOException {
        listen(LONG, LONG, LONG);
        String head = assertReceives(send(LAST), "\r\n\r\n");
        String date = "Date: \\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT";
        assertTrue(head.lines().anyMatch(line -> line.matches(date)), head);
    }

    @Test
    void answersAClientThatHasClosedItsSendingSide() throws IOException {
        listen(LONG, LONG, LONG);
        Socket complete = send("GET /block HTTP/1.1\r\n\r\n");
        complete.shutdownOutput();
        Socket truncated = send("POST / HTTP/1.1\r\nContent-Length: 2\r\n\r\na");
        truncated.shutdownOutput();
        assertEquals(-1, truncated.getInputStream().read());

        release.release();
        assertReceives(complete, "/block 0");
        assertEquals(-1, complete.getInputStream().read());
    }

    @Test
    void endsAStreamWhenItsClientClosesItsSendingSide() throws IOException {
        listen(LONG, LONG, LONG);
        Socket socket = send("GET /endless HTTP/1.1\r\n\r\n");
        socket.shutdownOutput();
        InputStream stream = socket.getInputStream();
        assertThrows(EOFException.class, () -> stream.skipNBytes(1 << 30));
    }

    @Test
    void answersOnlyTheFirstOfPipelinedRequests() throws IOException {
        listen(LONG, LONG, LONG);
        Socket socket = send("GET /first HTTP/1.1\r\n\r\n" + LAST);

        assertReceives(socket, "/first 0");
        assertEquals(-1, socket.getInputStream().read());
    }

    @Test
    void refusesARequestThatDoesNotArriveInTime() throws IOException {
        listen(SHORT, LONG, LONG);

        assertReceives(send(""), "HTTP/1.1 408");
        assertReceives(send("POST / HTTP/1.1\r\nContent-Length: 2\r\n\r\na"), "HTTP/1.1 408");
    }

    @Test
    void closesAnIdleConnection() throws IOException {
        listen(LONG, SHORT, LONG);
        Socket socket = send("GET /first HTTP/1.1\r\n\r\n");

        assertReceives(socket, "/first 0");
        assertEquals(-1, socket.getInputStream().read());
    }

    @Test
    void givesUpOnAClientThatDoesNotRead() throws IOException {
        listen(LONG, LONG, SHORT);
        Socket socket = send("GET /endless HTTP/1.1\r\n\r\n");
        arrived.acquireUninterruptibly();

        assertTrue(socket.getInputStream().transferTo(OutputStream.nullOutputStream()) > 0);
    }

    @Test
    void silentConnectionsGiveWayButBusyOnesDoNot() throws IOException {
        listen(LONG, LONG, LONG);
        Socket silent = send("");
        Socket busy = send("GET /block HTTP/1.1\r\n\r\n");
        arrived.acquireUninterruptibly();
        send("GET /block HTTP/1.1\r\n\r\n");
        arrived.acquireUninterruptibly();

        assertReceives(silent, "HTTP/1.1 429");
        assertReceives(send(""), "HTTP/1.1 429");
        release.release(2);
        assertReceives(busy, "/block 0");
    }

    @Test
    void aRequestKeepsItsPlaceAfterItsClientHasLeft() throws IOException {
        listen(LONG, LONG, LONG);
        for (int i = 0; i < 2; i++) {
            Socket leaving = send("GET /block HTTP/1.1\r\n\r\n");
            arrived.acquireUninterruptibly();
            leaving.setSoLinger(true, 0); // a reset, because a half-closed connection stays open
            leaving.close();
        }

        assertReceives(send(""), "HTTP/1.1 429");
    }

    @Test
    void doesNotListenBeyondLoopbackWithoutTls() {
        assertFails(
                "--https-certificate",
                () ->
                        new HttpListener(
                                        new HostPort("0.0.0.0", 0),
                                        Optional.empty(),
                                        HttpLimits.DEFAULT,
                                        this::echo)
                                .close());
    }
}
