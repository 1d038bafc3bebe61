package io.ashlar.stores;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * One bucket on loopback: what {@link S3Store} asks of S3, with two entries a page. Like a bucket
 * with Object Lock, it requires {@code Content-MD5}. A test can script the next responses.
 */
final class BucketServer implements AutoCloseable {

    record Request(String method, String uri, Headers headers) {

        String header(String name) {
            return Objects.requireNonNullElse(headers.getFirst(name), "");
        }
    }

    private static final int PAGE = 2;
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d+)");
    private static final Pattern KEY = Pattern.compile("<Key>(.*?)</Key>");

    private final ConcurrentSkipListMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final HttpServer server;
    private final String bucket;

    BucketServer(String bucket) throws IOException {
        this(bucket, HttpServer.create(anyPort(), 0));
    }

    private BucketServer(String bucket, HttpServer server) {
        this.bucket = bucket;
        this.server = server;
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    static BucketServer withTls(String bucket, SSLContext tls) throws IOException {
        HttpsServer server = HttpsServer.create(anyPort(), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return new BucketServer(bucket, server);
    }

    private static InetSocketAddress anyPort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    String url() {
        String scheme = server instanceof HttpsServer ? "https" : "http";
        return scheme + "://127.0.0.1:" + server.getAddress().getPort();
    }

    Map<String, byte[]> objects() {
        return objects;
    }

    List<Request> requests() {
        return List.copyOf(requests);
    }

    /** The next requests go to this handler in place of the bucket. */
    void next(int times, HttpHandler handler) {
        for (int i = 0; i < times; i++) {
            script.add(handler);
        }
    }

    static HttpHandler error(int status, String code, String message) {
        return text(
                status,
                "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, message));
    }

    static HttpHandler text(int status, String text) {
        return exchange -> {
            exchange.getRequestBody().readAllBytes();
            answer(exchange, status, text.getBytes(StandardCharsets.UTF_8));
        };
    }

    static HttpHandler withHeader(String name, String value, HttpHandler handler) {
        return exchange -> {
            exchange.getResponseHeaders().set(name, value);
            handler.handle(exchange);
        };
    }

    /** Blocks a handler until the server is closed. */
    void stall() {
        try {
            closed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        requests.add(
                new Request(
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().toString(),
                        exchange.getRequestHeaders()));
        // After an exception the server closes the connection.
        Objects.<HttpHandler>requireNonNullElse(script.poll(), this::serve).handle(exchange);
        exchange.close();
    }

    void serve(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        String path = exchange.getRequestURI().getPath();
        String key = path.substring(Math.min(path.length(), bucket.length() + 2));
        String method = exchange.getRequestMethod();
        String md5 = exchange.getRequestHeaders().getFirst("Content-MD5");
        if (!path.startsWith("/" + bucket)) {
            error(exchange, 404, "NoSuchBucket");
        } else if (method.startsWith("P") && !Md5Utils.md5AsBase64(body).equals(md5)) {
            error(exchange, 400, "InvalidRequest");
        } else if (method.equals("POST")) {
            deleteAll(exchange, new String(body, StandardCharsets.UTF_8));
        } else if (key.isEmpty()) {
            list(exchange);
        } else {
            object(exchange, key, body);
        }
    }

    private void object(HttpExchange exchange, String key, byte[] body) throws IOException {
        switch (exchange.getRequestMethod()) {
            case "PUT" -> {
                objects.put(key, body);
                answer(exchange, 200, new byte[0]);
            }
            case "GET" -> {
                byte[] found = objects.get(key);
                if (found == null) {
                    error(exchange, 404, "NoSuchKey");
                } else {
                    get(exchange, found);
                }
            }
            case "DELETE" -> {
                objects.remove(key);
                answer(exchange, 204, new byte[0]);
            }
            default -> error(exchange, 501, "NotImplemented");
        }
    }

    private static void get(HttpExchange exchange, byte[] found) throws IOException {
        String wanted = exchange.getRequestHeaders().getFirst("Range");
        Matcher range = RANGE.matcher(wanted == null ? "" : wanted);
        if (!range.matches()) {
            answer(exchange, 200, found);
            return;
        }
        int from = Integer.parseInt(range.group(1));
        int to = Math.min(found.length, Integer.parseInt(range.group(2)) + 1);
        if (from >= found.length) {
            error(exchange, 416, "InvalidRange");
            return;
        }
        exchange.getResponseHeaders()
                .set("Content-Range", "bytes %d-%d/%d".formatted(from, to - 1, found.length));
        answer(exchange, 206, Arrays.copyOfRange(found, from, to));
    }

    private void deleteAll(HttpExchange exchange, String request) throws IOException {
        List<String> keys = KEY.matcher(request).results().map(key -> key.group(1)).toList();
        if (keys.isEmpty() || keys.size() > 1000) {
            error(exchange, 400, "MalformedXML");
            return;
        }
        StringBuilder xml = new StringBuilder("<DeleteResult>");
        for (String key : keys) {
            objects.remove(key);
            xml.append("<Deleted><Key>%s</Key></Deleted>".formatted(key));
        }
        text(200, xml + "</DeleteResult>").handle(exchange);
    }

    private void list(HttpExchange exchange) throws IOException {
        String prefix = parameter(exchange, "prefix");
        String after = parameter(exchange, "continuation-token");
        boolean grouped = parameter(exchange, "delimiter").equals("/");
        StringBuilder xml = new StringBuilder("<ListBucketResult><EncodingType>url</EncodingType>");
        int listed = 0;
        for (Map.Entry<String, byte[]> object : objects.entrySet()) {
            String key = object.getKey();
            int slash = grouped ? key.indexOf('/', prefix.length()) : -1;
            String name = slash < 0 ? key : key.substring(0, slash + 1);
            if (key.startsWith(prefix) && name.compareTo(after) > 0 && listed < PAGE) {
                listed++;
                after = name;
                String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8);
                xml.append(
                        slash < 0
                                ? contents(encoded, object.getValue().length)
                                : "<CommonPrefixes><Prefix>%s</Prefix></CommonPrefixes>"
                                        .formatted(encoded));
            }
        }
        xml.append(listed < PAGE ? "<IsTruncated>false</IsTruncated>" : truncated(after));
        text(200, xml + "</ListBucketResult>").handle(exchange);
    }

    static String contents(String key, int bytes) {
        return "<Contents><Key>%s</Key><Size>%d</Size><LastModified>2026-01-02T03:04:05.000Z</LastModified></Contents>"
                .formatted(key, bytes);
    }

    static String truncated(String token) {
        return "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>"
                .formatted(token);
    }

    private static String parameter(HttpExchange exchange, String name) {
        for (String part : exchange.getRequestURI().getRawQuery().split("&", -1)) {
            if (part.startsWith(name + "=")) {
                return URLDecoder.decode(part.substring(name.length() + 1), StandardCharsets.UTF_8);
            }
        }
        return "";
    }

    private static void error(HttpExchange exchange, int status, String code) throws IOException {
        error(status, code, code).handle(exchange);
    }

    static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
