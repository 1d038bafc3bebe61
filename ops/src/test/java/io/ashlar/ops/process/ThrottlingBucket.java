package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An S3 bucket in memory, on loopback, that can answer "SlowDown" for all data packs but the first
 * of each backup. Ashlar retries such a request for ten minutes, so a copy of more than one pack
 * stays half done for as long as a test needs.
 */
final class ThrottlingBucket implements AutoCloseable {

    static final String STORE = "s3://bucket";

    private static final String PATH = "/bucket";
    private static final Pattern LATER_PACK = Pattern.compile("-data-[1-9]\\d*$");

    private record Stored(ByteString bytes, Instant modified) {}

    private final Map<String, Stored> objects = new ConcurrentSkipListMap<>();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final HttpServer server;
    private volatile boolean throttling;

    ThrottlingBucket() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(PATH, this::serve);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    /** Returns the start of a command line whose program uses this bucket. */
    List<String> environment() {
        return List.of(
                "env",
                "AWS_ENDPOINT_URL_S3=http://127.0.0.1:" + server.getAddress().getPort(),
                "AWS_ACCESS_KEY_ID=test",
                "AWS_SECRET_ACCESS_KEY=test",
                "no_proxy=*");
    }

    void throttle(boolean on) {
        throttling = on;
    }

    /** Whether a request for a pack of this volume has been refused. */
    boolean hasThrottled(String volume) {
        return refused.stream().anyMatch(key -> key.startsWith(volume + "/"));
    }

    List<String> keys() {
        return List.copyOf(objects.keySet());
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            ByteString body = ByteString.readFrom(exchange.getRequestBody());
            String key = exchange.getRequestURI().getPath().replaceFirst(PATH + "/?", "");
            if (throttling && LATER_PACK.matcher(key).find()) {
                refused.add(key);
                error(exchange, 503, "SlowDown");
                return;
            }
            switch (exchange.getRequestMethod()) {
                case "GET" -> {
                    if (key.isEmpty()) {
                        list(exchange);
                    } else {
                        get(exchange, key);
                    }
                }
                case "PUT" -> put(exchange, key, new Stored(body, Instant.now()));
                case "DELETE" -> {
                    objects.remove(key);
                    answer(exchange, 204, ByteString.EMPTY);
                }
                default -> error(exchange, 501, "NotImplemented");
            }
        }
    }

    private void put(HttpExchange exchange, String key, Stored object) throws IOException {
        if (!exchange.getRequestHeaders().containsKey("If-None-Match")) {
            objects.put(key, object);
        } else if (objects.putIfAbsent(key, object) != null) {
            error(exchange, 412, "PreconditionFailed");
            return;
        }
        answer(exchange, 200, ByteString.EMPTY);
    }

    private void get(HttpExchange exchange, String key) throws IOException {
        Stored object = objects.get(key);
        String range = exchange.getRequestHeaders().getFirst("Range");
        if (object == null) {
            error(exchange, 404, "NoSuchKey");
        } else if (range == null) {
            answer(exchange, 200, object.bytes());
        } else {
            String[] bounds = range.split("[=-]", -1);
            int size = object.bytes().size();
            int from = Integer.parseInt(bounds[1]);
            int to = Math.min(size, Integer.parseInt(bounds[2]) + 1);
            exchange.getResponseHeaders()
                    .set("Content-Range", "bytes %d-%d/%d".formatted(from, to - 1, size));
            answer(exchange, 206, object.bytes().substring(from, to));
        }
    }

    /** Lists all objects with the prefix on one page. Ashlar does not need the delimiter. */
    private void list(HttpExchange exchange) throws IOException {
        String prefix =
                Stream.of(exchange.getRequestURI().getRawQuery().split("&", -1))
                        .filter(parameter -> parameter.startsWith("prefix="))
                        .map(parameter -> URLDecoder.decode(parameter.split("=", 2)[1], UTF_8))
                        .collect(Collectors.joining());
        String contents =
                objects.entrySet().stream()
                        .filter(object -> object.getKey().startsWith(prefix))
                        .map(object -> contents(object.getKey(), object.getValue()))
                        .collect(Collectors.joining());
        String page =
                "<ListBucketResult><IsTruncated>false</IsTruncated>%s</ListBucketResult>"
                        .formatted(contents);
        answer(exchange, 200, ByteString.copyFromUtf8(page));
    }

    private static String contents(String key, Stored object) {
        return "<Contents><Key>%s</Key><Size>%d</Size><LastModified>%s</LastModified></Contents>"
                .formatted(key, object.bytes().size(), object.modified());
    }

    private static void error(HttpExchange exchange, int status, String code) throws IOException {
        answer(
                exchange,
                status,
                ByteString.copyFromUtf8("<Error><Code>" + code + "</Code></Error>"));
    }

    private static void answer(HttpExchange exchange, int status, ByteString body)
            throws IOException {
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.size());
        body.writeTo(exchange.getResponseBody());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
