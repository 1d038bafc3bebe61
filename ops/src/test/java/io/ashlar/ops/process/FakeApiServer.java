package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import tools.jackson.databind.JsonNode;

/** A read-only Kubernetes API server on loopback, for the chart's {@code lookup} calls. */
final class FakeApiServer implements AutoCloseable {

    private record Kind(String version, String name, boolean namespaced) {

        String root() {
            return (version.equals("v1") ? "/api/" : "/apis/") + version;
        }

        String plural() {
            return name.toLowerCase(Locale.ROOT) + (name.endsWith("s") ? "es" : "s");
        }

        String path() {
            return root() + (namespaced ? "/namespaces/ashlar/" : "/") + plural();
        }
    }

    private static final List<Kind> KINDS =
            List.of(
                    new Kind("v1", "ConfigMap", true),
                    new Kind("v1", "Node", false),
                    new Kind("v1", "PersistentVolume", false),
                    new Kind("v1", "PersistentVolumeClaim", true),
                    new Kind("v1", "Pod", true),
                    new Kind("v1", "Secret", true),
                    new Kind("v1", "Service", true),
                    new Kind("v1", "ServiceAccount", true),
                    new Kind("apps/v1", "DaemonSet", true),
                    new Kind("apps/v1", "Deployment", true),
                    new Kind("apps/v1", "StatefulSet", true),
                    new Kind("policy/v1", "PodDisruptionBudget", true),
                    new Kind("rbac.authorization.k8s.io/v1", "ClusterRole", false),
                    new Kind("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", false),
                    new Kind("rbac.authorization.k8s.io/v1", "Role", true),
                    new Kind("rbac.authorization.k8s.io/v1", "RoleBinding", true),
                    new Kind("storage.k8s.io/v1", "CSIDriver", false),
                    new Kind("storage.k8s.io/v1", "StorageClass", false),
                    new Kind("storage.k8s.io/v1", "VolumeAttributesClass", false),
                    new Kind("snapshot.storage.k8s.io/v1", "VolumeSnapshotClass", false),
                    new Kind("groupsnapshot.storage.k8s.io/v1", "VolumeGroupSnapshotClass", false));

    private final Map<String, Object> discovery = discovery();
    private final Map<String, JsonNode> objects = new ConcurrentSkipListMap<>();
    private final HttpServer server;

    FakeApiServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    private static Map<String, Object> discovery() {
        Map<String, Object> documents = new HashMap<>();
        documents.put("/version", Map.of("major", "1", "minor", "34", "gitVersion", "v1.34.0"));
        documents.put("/api", Map.of("kind", "APIVersions", "versions", List.of("v1")));
        List<?> groups =
                KINDS.stream()
                        .map(Kind::version)
                        .filter(version -> version.contains("/"))
                        .distinct()
                        .map(FakeApiServer::group)
                        .toList();
        documents.put("/apis", Map.of("kind", "APIGroupList", "groups", groups));
        KINDS.forEach(kind -> documents.put(kind.root(), resources(kind.version())));
        return documents;
    }

    private static Map<String, Object> group(String version) {
        return Map.of(
                "name", version.replace("/v1", ""),
                "versions", List.of(Map.of("groupVersion", version, "version", "v1")));
    }

    private static Map<String, Object> resources(String version) {
        List<?> resources =
                KINDS.stream()
                        .filter(kind -> kind.version().equals(version))
                        .map(kind ->
                                Map.of(
                                        "name", kind.plural(),
                                        "kind", kind.name(),
                                        "namespaced", kind.namespaced()))
                        .toList();
        return Map.of("kind", "APIResourceList", "groupVersion", version, "resources", resources);
    }

    /** Adds or replaces the objects of a YAML text. All are in the namespace {@code ashlar}. */
    void put(String yaml) {
        for (JsonNode object : ChartIT.parse(yaml)) {
            Kind kind =
                    KINDS.stream()
                            .filter(known -> known.name().equals(object.path("kind").asString()))
                            .findFirst()
                            .orElseThrow();
            objects.put(kind.path() + "/" + object.at("/metadata/name").asString(), object);
        }
    }

    /** Writes a kubeconfig file for this server into a directory. */
    Path writeConfig(Path directory) throws IOException {
        return Files.writeString(
                directory.resolve("kubeconfig"),
                """
                clusters: [{name: fake, cluster: {server: "http://127.0.0.1:%d"}}]
                contexts: [{name: fake, context: {cluster: fake}}]
                current-context: fake
                """
                        .formatted(server.getAddress().getPort()));
    }

    private Optional<Object> find(String path) {
        return Optional.ofNullable(discovery.get(path))
                .or(() -> Optional.ofNullable(objects.get(path)))
                .or(() ->
                        KINDS.stream()
                                .filter(kind -> kind.path().equals(path))
                                .findFirst()
                                .map(this::list));
    }

    private Object list(Kind kind) {
        List<JsonNode> items =
                objects.values().stream()
                        .filter(object -> object.path("kind").asString().equals(kind.name()))
                        .toList();
        return Map.of("apiVersion", kind.version(), "kind", kind.name() + "List", "items", items);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            Optional<Object> found = find(exchange.getRequestURI().getPath());
            if (found.isEmpty()) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            // Without this, each response waits for a delayed acknowledgement.
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write(Json.MAPPER.writeValueAsString(found.get()).getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
