package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The HTTP server of {@code ashlar console}, which takes no token. It accepts only GET and HEAD,
 * and cannot change the cluster. In addition to the site, it serves an {@link AnonymousApi}, and
 * the complete volume list for scripts. Each request runs on a virtual thread.
 */
public final class Console implements AutoCloseable {

    /** Limits for slow or idle clients. These system properties apply to the whole process. */
    private static final Map<String, String> LIMITS =
            Map.of(
                    "sun.net.httpserver.maxReqTime", "10",
                    "sun.net.httpserver.maxRspTime", "30",
                    "jdk.httpserver.maxConnections", "256");

    private final ClusterWatch watch;
    private final ConsoleSite site;
    private final AnonymousApi api;
    private final HostRule hosts;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private Console(HostPort listen, ClusterWatch watch) throws IOException {
        this.watch = watch;
        this.site = new ConsoleSite(watch);
        this.api = new AnonymousApi(watch.metadata());
        this.hosts = new HostRule(listen);
        this.server = HttpServer.create(listen.resolve(), 0);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    /**
     * Starts listening.
     *
     * @throws StorageException {@code IN_USE} if the address cannot be bound
     */
    public static Console start(HostPort listen, ClusterWatch watch) {
        LIMITS.forEach(System::setProperty);
        try {
            return new Console(listen, watch);
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "cannot listen on %s (%s): give --listen another address"
                            .formatted(listen, e.getMessage()),
                    e);
        }
    }

    /** The address on which the console listens. */
    public HostPort address() {
        return new HostPort(hosts.listen().host(), server.getAddress().getPort());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            ConsoleSite.HEADERS.forEach(exchange.getResponseHeaders()::set);
            if (!hosts.admits(first(exchange, "Host"))) {
                refuse(exchange, 421, "use the address on which the console listens");
            } else if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                refuse(exchange, 405, "the console is read-only");
            } else if (exchange.getRequestURI().getRawPath().startsWith("/v1/")) {
                AnonymousApi.Result result = api.get(exchange.getRequestURI());
                send(exchange, result.status(), result.content());
            } else {
                serve(exchange);
            }
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getRawPath();
        try {
            Optional<Content> content =
                    path.equals("/volumes.json")
                            ? Optional.of(watch.volumes())
                            : site.anonymousFile(path).or(() -> site.data(path));
            if (content.isPresent()) {
                send(exchange, 200, content.get());
            } else {
                refuse(exchange, 404, "not found");
            }
        } catch (StorageException e) {
            refuse(exchange, 503, String.valueOf(e.getMessage()));
        }
    }

    private static Optional<String> first(HttpExchange exchange, String header) {
        return Optional.ofNullable(exchange.getRequestHeaders().getFirst(header));
    }

    private static void send(HttpExchange exchange, int status, Content content)
            throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("ETag", content.tag());
        headers.set("Vary", "Accept-Encoding");
        if (status == 200
                && first(exchange, "If-None-Match").filter(content.tag()::equals).isPresent()) {
            exchange.sendResponseHeaders(304, -1);
            return;
        }
        headers.set("Content-Type", content.type());
        boolean zipped =
                first(exchange, "Accept-Encoding").filter(all -> all.contains("gzip")).isPresent();
        if (zipped) {
            headers.set("Content-Encoding", "gzip");
        }
        write(exchange, status, content.bytes(zipped));
    }

    private static void refuse(HttpExchange exchange, int status, String why) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
        write(exchange, status, (why + "\n").getBytes(UTF_8));
    }

    private static void write(HttpExchange exchange, int status, byte[] body) throws IOException {
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
