package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The console's HTTP server, which serves the page and its JSON data. It accepts only GET and HEAD,
 * and cannot change the cluster. Each request runs on a virtual thread.
 */
public final class Console implements AutoCloseable {

    /** The static files and their content types. */
    private static final Map<String, String> PAGE =
            Map.of(
                    "index.html", "text/html; charset=utf-8",
                    "console.css", "text/css; charset=utf-8",
                    "console.js", "text/javascript; charset=utf-8",
                    "volumes.js", "text/javascript; charset=utf-8",
                    "servers.js", "text/javascript; charset=utf-8",
                    "words.js", "text/javascript; charset=utf-8",
                    "dom.js", "text/javascript; charset=utf-8",
                    "icon.svg", "image/svg+xml");

    /**
     * The headers of every response. They allow only the page's own scripts to run, even if a
     * displayed name contains HTML.
     */
    private static final Map<String, String> COMMON_HEADERS =
            Map.of(
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                            + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                            + " frame-ancestors 'none'; require-trusted-types-for 'script'",
                    "X-Content-Type-Options",
                    "nosniff",
                    "Referrer-Policy",
                    "no-referrer",
                    "Cross-Origin-Resource-Policy",
                    "same-origin",
                    "Cache-Control",
                    "private, no-cache");

    /** Limits for slow or idle clients. These system properties apply to the whole process. */
    private static final Map<String, String> LIMITS =
            Map.of(
                    "sun.net.httpserver.maxReqTime", "10",
                    "sun.net.httpserver.maxRspTime", "30",
                    "jdk.httpserver.maxConnections", "256");

    private final Map<String, Content> page = new HashMap<>();
    private final ClusterWatch watch;
    private final HostRule hosts;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private Console(HostPort listen, ClusterWatch watch) throws IOException {
        PAGE.forEach((name, type) -> page.put("/" + name, new Content(type, resource(name))));
        page.put("/", Objects.requireNonNull(page.remove("/index.html")));
        this.watch = watch;
        this.hosts = new HostRule(listen);
        this.server = HttpServer.create(listen.resolve(), 0);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    private static byte[] resource(String name) {
        try (InputStream file = Console.class.getResourceAsStream(name)) {
            return Objects.requireNonNull(file, name).readAllBytes();
        } catch (IOException e) {
            throw new IllegalStateException(name, e);
        }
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
            COMMON_HEADERS.forEach(exchange.getResponseHeaders()::set);
            if (!hosts.admits(first(exchange, "Host"))) {
                refuse(exchange, 421, "use the address on which the console listens");
            } else if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                refuse(exchange, 405, "the console is read-only");
            } else {
                Optional<Content> content = content(exchange);
                if (content.isPresent()) {
                    send(exchange, content.get());
                } else {
                    refuse(exchange, 404, "not found");
                }
            }
        } catch (CompletionException e) { // the metadata group does not answer
            refuse(exchange, 503, String.valueOf(e.getCause()));
        }
    }

    private Optional<Content> content(HttpExchange exchange) {
        String path = exchange.getRequestURI().getRawPath();
        return switch (path) {
            case "/state.json" -> Optional.of(watch.state());
            case "/volumes.json" -> Optional.of(watch.volumes());
            case String volume when volume.startsWith("/volume/") -> volume(volume.substring(8));
            default -> Optional.ofNullable(page.get(path));
        };
    }

    private Optional<Content> volume(String encoded) {
        try {
            return watch.volume(URLDecoder.decode(encoded, UTF_8));
        } catch (IllegalArgumentException _) { // malformed percent encoding
            return Optional.empty();
        }
    }

    private static Optional<String> first(HttpExchange exchange, String header) {
        return Optional.ofNullable(exchange.getRequestHeaders().getFirst(header));
    }

    private static void send(HttpExchange exchange, Content content) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("ETag", content.tag());
        headers.set("Vary", "Accept-Encoding");
        if (first(exchange, "If-None-Match").filter(content.tag()::equals).isPresent()) {
            exchange.sendResponseHeaders(304, -1);
            return;
        }
        headers.set("Content-Type", content.type());
        boolean zipped =
                first(exchange, "Accept-Encoding").filter(all -> all.contains("gzip")).isPresent();
        if (zipped) {
            headers.set("Content-Encoding", "gzip");
        }
        write(exchange, 200, content.bytes(zipped));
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
