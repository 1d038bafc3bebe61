package io.ashlar.ops.kubernetes.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Calls the API server. It reads the service account's token and CA certificate for each request,
 * because the kubelet replaces them.
 *
 * @param account a directory with the files {@code token} and {@code ca.crt}
 */
public record HttpApi(URI server, Path account) implements Api {

    private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(15).toMillis();
    private static final int PAGE = 200;
    private static final int MAX_ERROR_BYTES = 4096;

    @Override
    public Optional<ObjectNode> get(Ref object) {
        Optional<ObjectNode> found = request("GET", object.path(), Optional.empty());
        if (found.filter(answer -> Metadata.uid(answer).isEmpty()).isPresent()) {
            throw failure("its answer is not a Kubernetes object");
        }
        return found;
    }

    @Override
    public Stream<ObjectNode> list(Kind kind, String namespace, Map<String, String> selectors) {
        StringBuilder query = new StringBuilder("?limit=" + PAGE);
        selectors.forEach(
                (name, value) -> query.append("&" + name + "=" + URLEncoder.encode(value, UTF_8)));
        Function<String, JsonNode> page =
                token ->
                        page(
                                kind.path(namespace),
                                query + "&continue=" + URLEncoder.encode(token, UTF_8));
        return Stream.iterate(
                        page.apply(""),
                        JsonNode::isObject,
                        last -> {
                            String next = last.at("/metadata/continue").asString("");
                            return next.isEmpty() ? Json.MAPPER.missingNode() : page.apply(next);
                        })
                .flatMap(each -> each.path("items").valueStream())
                .map(ObjectNode.class::cast);
    }

    private JsonNode page(String path, String query) {
        return request("GET", path + query, Optional.empty())
                .filter(answer -> answer.has("items"))
                .orElseThrow(() -> failure("it does not list " + path));
    }

    @Override
    public ObjectNode create(Kind kind, ObjectNode object) {
        return store("POST", kind.path(kind.of(object).namespace()), object);
    }

    @Override
    public ObjectNode update(Kind kind, ObjectNode object) {
        return store("PUT", kind.of(object).path(), object);
    }

    @Override
    public void updateStatus(Kind kind, ObjectNode object) {
        store("PUT", kind.of(object).path() + "/status", object);
    }

    private ObjectNode store(String method, String path, ObjectNode object) {
        return request(method, path, Optional.of(object))
                .orElseThrow(
                        () -> new StorageException(ErrorCode.CONFLICT, path + " has been deleted"));
    }

    @Override
    public void delete(Ref object, String uid, boolean force) {
        ObjectNode options = Json.MAPPER.createObjectNode();
        options.putObject("preconditions").put("uid", uid);
        if (force) {
            options.put("gracePeriodSeconds", 0);
        }
        // After a conflict, another object has the name.
        StorageException.ignoring(
                ErrorCode.CONFLICT, () -> request("DELETE", object.path(), Optional.of(options)));
    }

    /** Empty if the object does not exist. */
    private Optional<ObjectNode> request(String method, String path, Optional<ObjectNode> body) {
        try {
            HttpURLConnection connection = open(path);
            try {
                connection.setRequestMethod(method);
                if (body.isPresent()) {
                    connection.setDoOutput(true);
                    connection.setRequestProperty("Content-Type", "application/json");
                    try (OutputStream out = connection.getOutputStream()) {
                        out.write(Json.MAPPER.writeValueAsBytes(body.get()));
                    }
                }
                return answer(connection);
            } finally {
                connection.disconnect();
            }
        } catch (IOException | JacksonException e) {
            throw failure(Reason.of(e));
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        // The proxy variables in the controller's environment are meant for the backup store.
        HttpURLConnection connection =
                (HttpURLConnection) server.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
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

    private Optional<ObjectNode> answer(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status / 100 == 2) {
            try (InputStream in = connection.getInputStream()) {
                if (Json.MAPPER.readTree(in.readAllBytes()) instanceof ObjectNode object) {
                    return Optional.of(object);
                }
                throw failure("its answer is not a Kubernetes object");
            }
        }
        JsonNode error = error(connection);
        String message = error.path("message").asString("");
        // A 404 from anything but the API server must not pass for a deleted object.
        return switch (error.path("reason").asString("")) {
            case "NotFound" -> Optional.empty();
            case "AlreadyExists", "Conflict" ->
                    throw new StorageException(ErrorCode.CONFLICT, message);
            default -> throw failure(("status " + status + " " + message).strip());
        };
    }

    private static JsonNode error(HttpURLConnection connection) {
        try (InputStream in = connection.getErrorStream()) {
            return in == null
                    ? Json.MAPPER.missingNode()
                    : Json.treeOrMissing(in.readNBytes(MAX_ERROR_BYTES));
        } catch (IOException _) {
            return Json.MAPPER.missingNode();
        }
    }

    private StorageException failure(String cause) {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "a request to the Kubernetes API at %s failed: %s".formatted(server, cause));
    }
}
