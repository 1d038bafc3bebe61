package io.ashlar.stores;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Issues temporary credentials on loopback, in place of STS, a container's agent and the instance
 * metadata service. The access keys are numbered. At first they are due for renewal when issued.
 */
final class IdentityServer implements AutoCloseable {

    private final HttpServer server;
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger issued = new AtomicInteger();
    private final AtomicInteger refusals = new AtomicInteger();
    private volatile Duration lifetime = Duration.ofSeconds(30);

    IdentityServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** The path, authorization and decoded body of each. */
    List<String> requests() {
        return List.copyOf(requests);
    }

    int issued() {
        return issued.get();
    }

    void issueFor(Duration lifetime) {
        this.lifetime = lifetime;
    }

    void refuse(int times) {
        refusals.set(times);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String body =
                    URLDecoder.decode(
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8),
                            StandardCharsets.UTF_8);
            String authorization = exchange.getRequestHeaders().getFirst("Authorization");
            requests.add(path + " " + authorization + " " + body);
            if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                String error = "<Error><Code>AccessDenied</Code><Message>refused</Message></Error>";
                BucketServer.text(403, "<ErrorResponse>" + error + "</ErrorResponse>")
                        .handle(exchange);
            } else {
                BucketServer.text(200, response(path, body)).handle(exchange);
            }
        }
    }

    private String response(String path, String body) {
        Instant expiry = Instant.now().plus(lifetime).truncatedTo(ChronoUnit.SECONDS);
        return switch (path) {
            case "/" ->
                    """
                    <%1$sResponse><%1$sResult><Credentials>
                    <AccessKeyId>temporary-%2$d</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
                    <SessionToken>token</SessionToken><Expiration>%3$s</Expiration>
                    </Credentials></%1$sResult></%1$sResponse>
                    """
                            .formatted(
                                    body.replaceAll(".*Action=(\\w+).*", "$1"),
                                    issued.incrementAndGet(),
                                    expiry);
            case "/latest/api/token" -> "session";
            case "/latest/dynamic/instance-identity/document" -> "{\"region\": \"eu-north-1\"}";
            case "/latest/meta-data/iam/security-credentials/" -> "role";
            default ->
                    """
                    {"AccessKeyId": "temporary-%d", "SecretAccessKey": "s", "Token": "token",
                     "Expiration": "%s"}
                    """
                            .formatted(issued.incrementAndGet(), expiry);
        };
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
