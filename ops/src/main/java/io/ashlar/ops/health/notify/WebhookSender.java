package io.ashlar.ops.health.notify;

import static io.ashlar.common.error.StorageException.invalid;
import static io.ashlar.common.error.StorageException.require;

import io.ashlar.common.config.Version;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * Delivers messages over HTTP. The path of a webhook is often its secret, so no error quotes it.
 */
final class WebhookSender implements Sender {

    /** ntfy turns a longer body into an attachment, and Slack splits it. */
    private static final int MAX_CHAT_BYTES = 3900;

    /** What healthchecks.io answers, with status 200, to a URL that it does not know. */
    private static final byte[] UNKNOWN_CHECK =
            "OK (not found)".getBytes(StandardCharsets.US_ASCII);

    private static final int MAX_PORT = 65_535;

    private final ReceiverSettings settings;
    private final SSLContext tls;
    private final URI url;

    WebhookSender(ReceiverSettings settings, SSLContext tls) {
        this.settings = settings;
        this.tls = tls;
        this.url = parse(settings.url());
        require(settings.secret().matches("[!-~]*"), "a token must be one word of printable ASCII");
    }

    private static URI parse(String text) {
        try {
            URI url = new URI(text);
            if (url.getHost() != null
                    && url.getPort() <= MAX_PORT
                    && url.getUserInfo() == null
                    && String.valueOf(url.getScheme()).matches("(?i)https?")) {
                return url;
            }
        } catch (URISyntaxException _) {
            // reported below, without the address
        }
        throw invalid(
                "the address must have the form https://HOST/PATH or http://HOST/PATH, without a user or a password");
    }

    @Override
    public void send(Message message) throws IOException, InterruptedException {
        HttpClient client =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(tls)
                        .connectTimeout(TIMEOUT)
                        .build();
        try {
            HttpResponse<InputStream> response =
                    client.send(request(message), HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = response.body()) {
                if (settings.kind() == ReceiverSettings.Kind.WATCHDOG
                        && Arrays.equals(UNKNOWN_CHECK, body.readNBytes(UNKNOWN_CHECK.length))) {
                    throw new IOException(
                            url.getHost() + " has no check at this address: correct the URL");
                }
            }
            if (response.statusCode() / 100 != 2) {
                throw new IOException(
                        url.getHost() + " answers with HTTP status " + response.statusCode());
            }
        } catch (ConnectException e) {
            throw new IOException("cannot connect to " + url.getAuthority(), e);
        } finally {
            client.shutdownNow();
        }
    }

    private HttpRequest request(Message message) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url)
                        .timeout(TIMEOUT)
                        .header("User-Agent", "Ashlar/" + Version.CURRENT);
        if (!settings.secret().isEmpty()) {
            request.header("Authorization", "Bearer " + settings.secret());
        }
        return switch (settings.kind()) {
            case WEBHOOK -> json(request, message);
            case SLACK ->
                    json(
                            request,
                            Map.of("text", quoteForSlack(message.title() + "\n" + message.text())));
            case NTFY ->
                    request.header("Title", encodeHeader(message.title()))
                            .header("Priority", message.isUrgent() ? "high" : "default")
                            .header("Content-Type", "text/plain; charset=utf-8")
                            .POST(HttpRequest.BodyPublishers.ofString(truncate(message.text())))
                            .build();
            case WATCHDOG -> request.GET().build();
            case MAIL -> throw new IllegalStateException("mail has no webhook");
        };
    }

    private static HttpRequest json(HttpRequest.Builder request, Object body) {
        return request.header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(Json.line(body)))
                .build();
    }

    /** Slack reads links and mentions in angle brackets, and Mattermost outside a code block. */
    private static String quoteForSlack(String text) {
        return "```\n"
                + truncate(text)
                        .replace('`', '\'')
                        .replace("&", "&amp;")
                        .replace("<", "&lt;")
                        .replace(">", "&gt;")
                + "\n```";
    }

    /** Encodes text as in RFC 2047, unless it is ASCII that cannot be taken for that encoding. */
    private static String encodeHeader(String text) {
        return text.matches("[ -~]*") && !text.contains("=?")
                ? text
                : "=?UTF-8?B?"
                        + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))
                        + "?=";
    }

    private static String truncate(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= MAX_CHAT_BYTES
                ? text
                : new String(bytes, 0, MAX_CHAT_BYTES, StandardCharsets.UTF_8) + "...";
    }
}
