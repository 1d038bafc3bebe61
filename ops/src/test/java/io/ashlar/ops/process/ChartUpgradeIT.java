package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the chart's checks against a running release, with the real {@code helm} and a fake API
 * server. The release has one metadata peer and five servers, all ready, a master key, and no TLS.
 */
@Tag("long")
class ChartUpgradeIT {

    private static final Path HELM = Path.of("target", "kubernetes-tools", "bin", "helm");

    private static final Map<String, String> OBJECTS =
            Map.of(
                    "/version",
                    """
                    {"major": "1", "minor": "34", "gitVersion": "v1.34.0"}\
                    """,
                    "/api",
                    """
                    {"kind": "APIVersions", "versions": ["v1"]}\
                    """,
                    "/apis",
                    """
                    {"kind": "APIGroupList", "groups": []}\
                    """,
                    "/api/v1",
                    """
                    {"kind": "APIResourceList", "groupVersion": "v1", "resources": [
                      {"name": "configmaps", "kind": "ConfigMap", "namespaced": true},
                      {"name": "persistentvolumeclaims", "kind": "PersistentVolumeClaim", "namespaced": true}]}\
                    """,
                    "/apis/apps/v1",
                    """
                    {"kind": "APIResourceList", "groupVersion": "apps/v1", "resources": [
                      {"name": "statefulsets", "kind": "StatefulSet", "namespaced": true}]}\
                    """,
                    "/api/v1/namespaces/ashlar/configmaps/ashlar",
                    """
                    {"apiVersion": "v1", "kind": "ConfigMap", "data":
                      {"ASHLAR_METADATA": "ashlar-metadata-0.ashlar-metadata.ashlar.svc.cluster.local:10801"}}\
                    """,
                    "/apis/apps/v1/namespaces/ashlar/statefulsets/ashlar-metadata",
                    statefulSet(1, ""),
                    "/apis/apps/v1/namespaces/ashlar/statefulsets/ashlar-server",
                    statefulSet(
                            5,
                            """
                            {"name": "master-key", "secret": {"secretName": "keys"}}\
                            """));

    private static String statefulSet(int replicas, String volumes) {
        return """
        {"apiVersion": "apps/v1", "kind": "StatefulSet",
         "spec": {"replicas": %d, "template": {"spec": {"volumes": [%s]}}},
         "status": {"readyReplicas": %d}}\
        """
                .formatted(replicas, volumes, replicas);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String object = OBJECTS.get(exchange.getRequestURI().getPath());
            if (object == null) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(object.getBytes(UTF_8));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    server.nodes={a,b,c}     | would stop several of the 5 servers
                    metadata.nodes={a,b,c}   | the chart cannot change that number
                    tls.secretName=tls       | tls.secretName cannot be set or cleared
                    clusterDomain=other.test | clusterDomain cannot change
                    masterKey.secretName=    | masterKey.secretName cannot be cleared
                    """)
    void aHarmfulChangeIsRefused(String change, String reason, @TempDir Path scratch)
            throws IOException {
        Program.requireFile(HELM, "run ops/kubernetes-test --fetch");
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        api.createContext("/", ChartUpgradeIT::answer);
        api.start();
        try {
            Path config = scratch.resolve("kubeconfig");
            Files.writeString(
                    config,
                    """
                    clusters: [{name: fake, cluster: {server: "http://127.0.0.1:%d"}}]
                    contexts: [{name: fake, context: {cluster: fake}}]
                    current-context: fake
                    """
                            .formatted(api.getAddress().getPort()));
            String error =
                    Program.runToFailure(
                            Duration.ofMinutes(2),
                            "env",
                            "KUBECACHEDIR=" + scratch,
                            HELM.toString(),
                            "template",
                            "kubernetes/chart",
                            "--is-upgrade",
                            "--dry-run=server",
                            "--kubeconfig=" + config,
                            "--namespace=ashlar",
                            "--set=mode=cluster,metadata.nodes={a},server.nodes={a,b,c,d,e}",
                            "--set=masterKey.secretName=keys",
                            "--set=" + change);
            assertTrue(error.contains(reason), error);
        } finally {
            api.stop(0);
        }
    }
}
