package io.ashlar.ops.health.notify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ReceiverRow;
import io.ashlar.ops.health.notify.ReceiverSettings.Kind;
import io.ashlar.ops.json.Json;
import jakarta.mail.internet.MimeMessage;
import jakarta.mail.internet.MimeUtility;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Sends a message with a hostile name to servers on loopback. */
final class SendersTest {

    private static final String NAME = "d\u00e9j\u00e0\r\nBcc: x@example.com <!channel> \"=?x";
    private static final Problem PROBLEM =
            ProblemKind.UNAVAILABLE.of(NAME, "volume " + NAME + " is unavailable");
    private static final Message MESSAGE =
            Message.of("cluster-1", List.of(PROBLEM), List.of(), List.of(PROBLEM), false);

    private record Request(Headers headers, String body) {}

    private static ReceiverSettings settings(Kind kind, String url, String secret) {
        return new ReceiverSettings(
                kind,
                url,
                List.of("ops@example.com", "more@example.com"),
                "ashlar@example.com",
                "",
                secret,
                "",
                60);
    }

    private static Request post(Kind kind, int status) throws IOException, InterruptedException {
        return post(kind, status, "");
    }

    private static Request post(Kind kind, int status, String answer)
            throws IOException, InterruptedException {
        CompletableFuture<Request> received = new CompletableFuture<>();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/secret-path",
                exchange -> {
                    try (exchange) {
                        received.complete(
                                new Request(
                                        exchange.getRequestHeaders(),
                                        new String(
                                                exchange.getRequestBody().readAllBytes(),
                                                StandardCharsets.UTF_8)));
                        exchange.getResponseHeaders().add("Location", "/elsewhere");
                        exchange.sendResponseHeaders(status, answer.isEmpty() ? -1 : 0);
                        exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
                    }
                });
        server.start();
        try {
            Sender.of(
                            settings(
                                    kind,
                                    "http://127.0.0.1:"
                                            + server.getAddress().getPort()
                                            + "/secret-path",
                                    "token"))
                    .send(MESSAGE);
            return received.join();
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aWebhookGetsTheProblemsAsJson() throws Exception {
        Request request = post(Kind.WEBHOOK, 204);
        JsonNode body = Json.MAPPER.readTree(request.body);
        assertEquals("Bearer token", request.headers.getFirst("Authorization"));
        assertEquals("firing", body.get("status").asString());
        assertEquals("stopped", body.get("severity").asString());
        assertEquals(NAME, body.at("/began/0/subject").asString());
        assertEquals(
                Set.of("kind", "subject", "message"),
                Set.copyOf(body.at("/began/0").propertyNames()));
    }

    @Test
    void slackGetsNoMentionAndNtfyNoFurtherHeader() throws Exception {
        String text = Json.MAPPER.readTree(post(Kind.SLACK, 200).body).get("text").asString();
        assertTrue(text.contains("&lt;!channel&gt;") && !text.contains("<"), text);
        assertTrue(text.matches("```[^`]*```"), text);
        Headers headers = post(Kind.NTFY, 200).headers;
        assertEquals(MESSAGE.title(), MimeUtility.decodeText(headers.getFirst("Title")));
        assertEquals("high", headers.getFirst("Priority"));
        assertFalse(headers.containsKey("Bcc"));
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 404, 500})
    void anotherStatusIsAFailureThatDoesNotQuoteThePath(int status) {
        assertEquals(
                "127.0.0.1 answers with HTTP status " + status,
                assertThrows(IOException.class, () -> post(Kind.WEBHOOK, status)).getMessage());
    }

    @Test
    void aWatchdogThatDoesNotKnowItsUrlFails() throws Exception {
        assertEquals("", post(Kind.WATCHDOG, 200, "OK").body);
        assertEquals(
                "127.0.0.1 has no check at this address: correct the URL",
                assertThrows(IOException.class, () -> post(Kind.WATCHDOG, 200, "OK (not found)"))
                        .getMessage());
    }

    /** Plays a mail server without TLS for one connection, and returns the mail that it got. */
    private static String acceptMail(ServerSocket server, String closedMailbox) throws IOException {
        StringBuilder mail = new StringBuilder();
        try (Socket socket = server.accept()) {
            BufferedReader in =
                    new BufferedReader(
                            new InputStreamReader(
                                    socket.getInputStream(), StandardCharsets.ISO_8859_1));
            socket.getOutputStream().write("220 ready\r\n".getBytes(StandardCharsets.US_ASCII));
            boolean inData = false;
            for (String line = in.readLine();
                    line != null && !line.equals("QUIT");
                    line = in.readLine()) {
                if (inData && !line.equals(".")) {
                    mail.append(line).append("\r\n");
                } else if (line.startsWith("RCPT TO:<" + closedMailbox)) {
                    socket.getOutputStream()
                            .write("550 no such user\r\n".getBytes(StandardCharsets.US_ASCII));
                } else {
                    inData = line.equals("DATA");
                    socket.getOutputStream()
                            .write(
                                    (inData ? "354 go on\r\n" : "250 ok\r\n")
                                            .getBytes(StandardCharsets.US_ASCII));
                }
            }
        }
        return mail.toString();
    }

    private static String mail(String scheme) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ExecutorService thread = Executors.newSingleThreadExecutor()) {
            server.setSoTimeout(60_000);
            Future<String> received = thread.submit(() -> acceptMail(server, "none"));
            Sender.of(settings(Kind.MAIL, scheme + "://127.0.0.1:" + server.getLocalPort(), ""))
                    .send(MESSAGE);
            return received.get();
        }
    }

    @Test
    void aClosedMailboxDoesNotKeepTheMailFromTheOthers() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ExecutorService thread = Executors.newSingleThreadExecutor()) {
            server.setSoTimeout(60_000);
            Future<String> received = thread.submit(() -> acceptMail(server, "ops@"));
            Sender sender =
                    Sender.of(settings(Kind.MAIL, "smtp://127.0.0.1:" + server.getLocalPort(), ""));
            String failure =
                    String.valueOf(
                            assertThrows(IOException.class, () -> sender.send(MESSAGE))
                                    .getMessage());
            assertTrue(received.get().contains("Subject:"));
            assertTrue(
                    failure.startsWith("not delivered to [ops@example.com]: 550 no such user"),
                    failure);
        }
    }

    @Test
    void aNameStaysTextInAMail() throws Exception {
        MimeMessage mail =
                new MimeMessage(
                        null,
                        new ByteArrayInputStream(
                                mail("smtp").getBytes(StandardCharsets.ISO_8859_1)));
        assertNull(mail.getHeader("Bcc"));
        assertTrue(
                mail.getSubject().startsWith("[Ashlar] unavailable (d\u00e9j\u00e0"),
                mail.getSubject());
        assertEquals(MESSAGE.text(), mail.getContent().toString().replace("\r\n", "\n"));
    }

    @Test
    void noMailIsSentIfTheServerLacksStartTls() {
        String failure =
                String.valueOf(
                        assertThrows(IOException.class, () -> mail("smtp+starttls")).getMessage());
        assertTrue(failure.contains("STARTTLS"), failure);
    }

    @Test
    void theSettingsAreSealedIfTheClusterHasAKey(@TempDir Path tls) throws IOException {
        Files.writeString(tls.resolve(SealingKey.FILE), SealingKey.generate());
        Files.setPosixFilePermissions(
                tls.resolve(SealingKey.FILE), PosixFilePermissions.fromString("rw-------"));
        ReceiverSettings settings =
                settings(Kind.SLACK, "https://chat.example.com/secret-path", "token");
        ReceiverRow row = settings.toRow("chat", SealingKey.in(tls));
        assertFalse((row.target() + row.settings()).contains("secret-path"));
        assertEquals(settings, ReceiverSettings.of(row, () -> SealingKey.in(tls)));
        assertEquals(
                ErrorCode.LOCKED,
                assertThrows(
                                StorageException.class,
                                () -> ReceiverSettings.of(row, Optional::empty))
                        .code());
    }
}
