package io.ashlar.ops.csi.claim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.action.backup.ClaimName;
import io.ashlar.ops.csi.service.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * A client of the Kubernetes API server. It reads the service account's token and CA certificate
 * for each request, because the kubelet replaces them.
 */
public final class KubernetesApi implements Kubernetes {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(15).toMillis();
    private static final int PAGE = 200;
    private static final int MAX_ERROR_BYTES = 4096;

    private final URI server;
    private final Path account;

    /** {@code account} is a directory with the files {@code token} and {@code ca.crt}. */
    public KubernetesApi(URI server, Path account) {
        this.server = server;
        this.account = account;
    }

    @Override
    public Optional<Claim> claim(ClaimName name) {
        String path = namespace(name) + "/persistentvolumeclaims/" + encode(name.name());
        return request(path, Optional.empty()).map(found -> claim(name, found));
    }

    private Claim claim(ClaimName name, JsonNode object) {
        String uid = object.at("/metadata/uid").asText();
        if (uid.isEmpty()) {
            throw failure("its answer is not a claim");
        }
        Map<String, String> annotations = new HashMap<>();
        object.at("/metadata/annotations")
                .properties()
                .forEach(each -> annotations.put(each.getKey(), each.getValue().asText()));
        return new Claim(
                name,
                uid,
                object.at("/spec/storageClassName").asText(""),
                annotations,
                object.at("/metadata/ownerReferences").findValuesAsText("kind"));
    }

    @Override
    public Map<String, Binding> bindings() {
        Map<String, Binding> bindings = new HashMap<>();
        String next = "";
        do {
            String path = "persistentvolumes?limit=" + PAGE + "&continue=" + encode(next);
            JsonNode page =
                    request(path, Optional.empty())
                            .orElseThrow(() -> failure("it has no persistent volumes"));
            for (JsonNode volume : page.path("items")) {
                if (volume.at("/spec/csi/driver").asText().equals(Identity.DRIVER)) {
                    bindingOf(volume)
                            .ifPresent(binding ->
                                    bindings.merge(
                                            volume.at("/spec/csi/volumeHandle").asText(),
                                            binding,
                                            KubernetesApi::preferBound));
                }
            }
            next = page.at("/metadata/continue").asText("");
        } while (!next.isEmpty());
        return bindings;
    }

    private static Binding preferBound(Binding first, Binding second) {
        return first.releasedAt().isEmpty() ? first : second;
    }

    private static Optional<Binding> bindingOf(JsonNode volume) {
        Claim claim = claimOf(volume.path("spec"));
        String phase = volume.at("/status/phase").asText();
        String since = volume.at("/status/lastPhaseTransitionTime").asText("");
        if (phase.equals("Bound")) {
            return Optional.of(new Binding(claim, Optional.empty()));
        }
        boolean retained =
                phase.equals("Released")
                        && volume.at("/spec/persistentVolumeReclaimPolicy")
                                .asText()
                                .equals("Retain");
        return retained && !since.isEmpty()
                ? Optional.of(new Binding(claim, Optional.of(Instant.parse(since))))
                : Optional.empty();
    }

    private static Claim claimOf(JsonNode volumeSpec) {
        JsonNode claim = volumeSpec.path("claimRef");
        return new Claim(
                new ClaimName(claim.path("namespace").asText(), claim.path("name").asText()),
                claim.path("uid").asText(),
                volumeSpec.path("storageClassName").asText(""),
                Map.of(),
                List.of());
    }

    @Override
    public void warn(Claim claim, String reason, String message) {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode event =
                JSON.createObjectNode()
                        .put("type", "Warning")
                        .put("reason", reason)
                        .put("message", message)
                        .put("count", 1)
                        .put("firstTimestamp", now)
                        .put("lastTimestamp", now);
        event.putObject("metadata").put("generateName", "ashlar-");
        event.putObject("source").put("component", Identity.DRIVER);
        event.putObject("involvedObject")
                .put("apiVersion", "v1")
                .put("kind", "PersistentVolumeClaim")
                .put("namespace", claim.name().namespace())
                .put("name", claim.name().name())
                .put("uid", claim.uid());
        Optional<JsonNode> _ = request(namespace(claim.name()) + "/events", Optional.of(event));
    }

    private static String namespace(ClaimName claim) {
        return "namespaces/" + encode(claim.namespace());
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Sends a GET, or a POST if there is a body. Empty if the object does not exist. */
    private Optional<JsonNode> request(String path, Optional<JsonNode> body) {
        try {
            HttpURLConnection connection = open(path);
            try {
                if (body.isPresent()) {
                    connection.setDoOutput(true);
                    connection.setRequestProperty("Content-Type", "application/json");
                    try (OutputStream out = connection.getOutputStream()) {
                        JSON.writeValue(out, body.get());
                    }
                }
                return answer(connection);
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw failure(Reason.of(e));
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        // The proxy variables in the controller's environment are meant for the backup store.
        HttpURLConnection connection =
                (HttpURLConnection)
                        server.resolve("/api/v1/" + path).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(sockets());
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setRequestProperty("Accept", "application/json");
        connection.setRequestProperty(
                "Authorization", "Bearer " + Files.readString(account.resolve("token")).strip());
        return connection;
    }

    private SSLSocketFactory sockets() {
        try {
            return TrustedAuthorities.context(account.resolve("ca.crt")).getSocketFactory();
        } catch (StorageException e) {
            throw failure(String.valueOf(e.getMessage()));
        }
    }

    private Optional<JsonNode> answer(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status / 100 == 2) {
            try (InputStream in = connection.getInputStream()) {
                return Optional.of(JSON.readTree(in));
            }
        }
        JsonNode error = error(connection);
        // A 404 from anything but the API server must not pass for a deleted claim.
        if (error.path("reason").asText().equals("NotFound")) {
            return Optional.empty();
        }
        throw failure(("status " + status + " " + error.path("message").asText()).strip());
    }

    private static JsonNode error(HttpURLConnection connection) {
        try (InputStream in = connection.getErrorStream()) {
            return in == null ? JSON.missingNode() : JSON.readTree(in.readNBytes(MAX_ERROR_BYTES));
        } catch (IOException _) {
            return JSON.missingNode();
        }
    }

    private StorageException failure(String cause) {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "a request to the Kubernetes API at %s failed: %s".formatted(server, cause));
    }
}
