package io.ashlar.ops.kubernetes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.HttpApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;

/** The part of the Kubernetes API that the controller uses, on loopback. A page has one volume. */
public final class FakeApiServer implements AutoCloseable {

    /** The time at which each PersistentVolume entered its phase. */
    public static final String PHASE_TIME = "2026-01-01T00:00:00Z";

    public final List<JsonNode> events = new CopyOnWriteArrayList<>();

    /** Unless it is 0, every request gets this status and no body, as from a proxy. */
    public volatile int forcedStatus;

    private final Map<String, Object> claims = new ConcurrentHashMap<>();
    private final List<Object> volumes = new CopyOnWriteArrayList<>();
    private final HttpServer server;
    private final Path account;

    /** Writes the token to the directory {@code account}. */
    public FakeApiServer(Path account) {
        this.account = account;
        try {
            Files.writeString(account.resolve("token"), "secret\n");
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/api/v1/", this::serve);
        server.start();
    }

    public Api client() {
        return new HttpApi(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()), account);
    }

    /**
     * Creates or replaces the claim of the volume {@code pvc-UID}, in the class {@code gold}.
     *
     * @return the class's parameters, with those that the provisioner adds
     */
    public Map<String, String> claim(
            String namespace,
            String name,
            String uid,
            Map<String, String> annotations,
            Map<String, String> parameters) {
        claims.put(
                path(namespace, name),
                Map.of(
                        "metadata", Map.of("uid", uid, "annotations", annotations),
                        "spec", Map.of("storageClassName", "gold")));
        Map<String, String> all = new HashMap<>(parameters);
        all.put("csi.storage.k8s.io/pvc/namespace", namespace);
        all.put("csi.storage.k8s.io/pvc/name", name);
        return all;
    }

    /** Makes {@code shop/db} a claim that an object of this kind owns. */
    public void ownedClaim(String uid, String kind, Map<String, String> annotations) {
        claims.put(
                path("shop", "db"),
                Map.of(
                        "metadata",
                        Map.of(
                                "uid",
                                uid,
                                "annotations",
                                annotations,
                                "ownerReferences",
                                List.of(Map.of("kind", kind)))));
    }

    public void deleteClaim(String namespace, String name) {
        claims.remove(path(namespace, name));
    }

    private static String path(String namespace, String name) {
        return "/api/v1/namespaces/" + namespace + "/persistentvolumeclaims/" + name;
    }

    /**
     * Adds a retained PersistentVolume for the claim {@code shop/CLAIM}, in the class {@code old}.
     */
    public void volume(String driver, String handle, String phase, String claim) {
        Map<String, Object> spec =
                Map.of(
                        "storageClassName",
                        "old",
                        "persistentVolumeReclaimPolicy",
                        "Retain",
                        "csi",
                        Map.of("driver", driver, "volumeHandle", handle),
                        "claimRef",
                        Map.of("namespace", "shop", "name", claim, "uid", "uid-" + claim));
        volumes.add(
                Map.of(
                        "status",
                        Map.of("phase", phase, "lastPhaseTransitionTime", PHASE_TIME),
                        "spec",
                        spec));
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            Object claim = claims.get(path);
            if (forcedStatus != 0) {
                exchange.sendResponseHeaders(forcedStatus, -1);
            } else if (!"Bearer secret"
                    .equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                answer(exchange, 403, Map.of("reason", "Forbidden", "message", "not allowed"));
            } else if (exchange.getRequestMethod().equals("POST") && path.endsWith("/events")) {
                events.add(Json.MAPPER.readTree(exchange.getRequestBody()));
                answer(exchange, 201, Map.of());
            } else if (path.equals("/api/v1/persistentvolumes")) {
                answer(
                        exchange,
                        200,
                        page(exchange.getRequestURI().toString().replaceFirst(".*continue=", "")));
            } else if (claim != null) {
                answer(exchange, 200, claim);
            } else {
                answer(exchange, 404, Map.of("reason", "NotFound"));
            }
        }
    }

    private Object page(String token) {
        int first = token.isEmpty() ? 0 : Integer.parseInt(token);
        return Map.of(
                "items",
                volumes.stream().skip(first).limit(1).toList(),
                "metadata",
                first + 1 < volumes.size() ? Map.of("continue", "" + (first + 1)) : Map.of());
    }

    private static void answer(HttpExchange exchange, int status, Object body) throws IOException {
        byte[] bytes = Json.MAPPER.writeValueAsBytes(body);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
