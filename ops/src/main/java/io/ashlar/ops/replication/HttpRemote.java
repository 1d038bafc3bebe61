package io.ashlar.ops.replication;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.ashlar.common.config.Period;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.config.TrustedAuthorities;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.model.replication.settings.GroupSettings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/**
 * Reaches another cluster through its API. It reads the token for each request, so that a replaced
 * file needs no restart.
 */
final class HttpRemote implements RemoteCluster, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration DATA_TIMEOUT = Duration.ofSeconds(90);
    private static final int MAX_ANSWER_BYTES = 4 << 20;
    private static final int MAX_ATTEMPTS = 3;
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .addModule(new Jdk8Module())
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .build();

    private final String name;
    private final RemoteSettings settings;
    private final BandwidthLimit bandwidth;
    private Optional<HttpClient> client = Optional.empty();
    private volatile int preferred;

    HttpRemote(String name, RemoteSettings settings) {
        this.name = name;
        this.settings = settings;
        this.bandwidth = new BandwidthLimit(settings.bytesPerSecond(), System.nanoTime());
    }

    @Override
    public OfferedGroups groups() {
        return parse(
                send("/v1/replication-offers", Optional.empty(), CALL_TIMEOUT),
                OfferedGroups.class);
    }

    @Override
    public GroupOffer call(String group, PeerCall call) {
        return parse(
                send(points(group), Optional.of(PeerMessages.PointRequest.of(call)), CALL_TIMEOUT),
                GroupOffer.class);
    }

    @Override
    public GroupSettings settings(String group, UUID id, Period every) {
        return parse(
                send(
                        "/v1/replications/" + group + "/settings",
                        Optional.of(
                                new PeerMessages.SettingsRequest(id.toString(), every.seconds())),
                        CALL_TIMEOUT),
                GroupSettings.class);
    }

    private static String points(String group) {
        return "/v1/replications/" + group + "/points";
    }

    @Override
    public PointReader reader(String group, UUID id, long point, int volume) {
        String path = points(group) + "/" + point;
        return new PointReader() {
            @Override
            public ChangeList changes(Optional<String> since, long from) {
                byte[] answer =
                        send(
                                path + "/changes",
                                Optional.of(
                                        new PeerMessages.ChangesRequest(
                                                id.toString(), volume, since, from)),
                                DATA_TIMEOUT);
                bandwidth.refund(-answer.length);
                return parse(answer, ChangeList.class);
            }

            @Override
            public byte[] read(List<ChangedRange> ranges) {
                int length = (int) ranges.stream().mapToLong(ChangedRange::length).sum();
                try {
                    bandwidth.pay(length);
                } catch (InterruptedException e) {
                    throw interrupted(e);
                }
                byte[] answer =
                        send(
                                path + "/read",
                                Optional.of(
                                        new PeerMessages.ReadRequest(
                                                id.toString(), volume, ranges)),
                                DATA_TIMEOUT);
                bandwidth.refund((long) length - answer.length);
                return PeerMessages.decode(answer, length);
            }
        };
    }

    /** Tries each API instance. Every request can be repeated. */
    private byte[] send(String path, Optional<Record> body, Duration timeout) {
        List<String> failures = new ArrayList<>();
        int first = preferred;
        for (int i = 0; i < settings.urls().size(); i++) {
            int index = (first + i) % settings.urls().size();
            String url = settings.urls().get(index);
            try {
                HttpResponse<byte[]> response =
                        exchangeDespiteResets(URI.create(url + path), body, timeout);
                if (response.statusCode() == 200) {
                    preferred = index;
                    return response.body();
                }
                if (response.statusCode() < 502 || response.statusCode() > 504) {
                    throw refusal(response);
                }
                failures.add(
                        url
                                + ": "
                                + problem(response)
                                        .path("detail")
                                        .asText("status " + response.statusCode()));
            } catch (IOException e) {
                failures.add(
                        url
                                + ": "
                                + (e instanceof ConnectException
                                        ? "cannot connect"
                                        : Reason.of(e)));
            }
        }
        throw new StorageException(
                ErrorCode.UNAVAILABLE,
                "remote '%s' does not answer (%s)".formatted(name, String.join("; ", failures)));
    }

    /** Repeats a request whose connection was closed, as by a proxy that reloads. */
    private HttpResponse<byte[]> exchangeDespiteResets(
            URI uri, Optional<Record> body, Duration timeout) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return exchange(uri, body, timeout);
            } catch (IOException e) {
                if (attempt == MAX_ATTEMPTS
                        || e instanceof ConnectException
                        || e instanceof HttpTimeoutException) {
                    throw e;
                }
            }
        }
    }

    private HttpResponse<byte[]> exchange(URI uri, Optional<Record> body, Duration timeout)
            throws IOException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + token());
        if (body.isPresent()) {
            request.header("Content-Type", "application/json")
                    .POST(
                            HttpRequest.BodyPublishers.ofByteArray(
                                    JSON.writeValueAsBytes(body.get())));
        }
        // A request's own timeout would not cover a body that stops arriving.
        Future<HttpResponse<byte[]>> response =
                client().sendAsync(
                                request.build(),
                                HttpResponse.BodyHandlers.limiting(
                                        HttpResponse.BodyHandlers.ofByteArray(), MAX_ANSWER_BYTES));
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SSLHandshakeException refused
                    && Stream.<Throwable>iterate(refused, Objects::nonNull, Throwable::getCause)
                            .anyMatch(CertificateException.class::isInstance)) {
                close(); // the next request reads the file of authorities again
                throw new StorageException(
                        ErrorCode.DENIED,
                        "the certificate of remote '%s' is not trusted: %s"
                                .formatted(name, refused.getMessage()),
                        e);
            }
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        } catch (TimeoutException _) {
            throw new HttpTimeoutException("no answer within " + timeout.toSeconds() + " s");
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            response.cancel(true);
        }
    }

    private static StorageException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new StorageException(ErrorCode.FENCED, "the transfer was interrupted", cause);
    }

    private String token() {
        List<String> lines =
                TextFile.read(Path.of(settings.tokenFile())).lines().stream()
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList();
        // No other file's content may leave the runner.
        if (lines.size() != 1 || !lines.getFirst().matches("ashlar_[!-~]+")) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    settings.tokenFile() + " must have one line with the secret of a token");
        }
        return lines.getFirst();
    }

    private synchronized HttpClient client() {
        if (client.isEmpty()) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .connectTimeout(CONNECT_TIMEOUT);
            if (!settings.caFile().isEmpty()) {
                builder.sslContext(TrustedAuthorities.context(Path.of(settings.caFile())));
            }
            client = Optional.of(builder.build());
        }
        return client.orElseThrow();
    }

    private StorageException refusal(HttpResponse<byte[]> response) {
        JsonNode problem = problem(response);
        String detail = problem.path("detail").asText("status " + response.statusCode());
        if (response.statusCode() == 404
                && !detail.contains("replication group")
                && !response.uri().getPath().contains("/points/")) {
            return new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "remote '%s' runs a release without replication, or its address is not that of an Ashlar API"
                            .formatted(name));
        }
        // An answer shows that the remote is reachable, whatever its code says.
        ErrorCode code =
                Stream.of(ErrorCode.values())
                        .filter(known ->
                                known.name().equals(problem.path("code").asText())
                                        && known != ErrorCode.UNAVAILABLE
                                        && known != ErrorCode.FENCED)
                        .findAny()
                        .orElse(ErrorCode.CONFLICT);
        return new StorageException(
                code,
                "remote '%s' answers: %s%s"
                        .formatted(
                                name,
                                detail,
                                response.statusCode() == 401
                                        ? "; put a new one into " + settings.tokenFile()
                                        : ""));
    }

    private static JsonNode problem(HttpResponse<byte[]> response) {
        try {
            return JSON.readTree(response.body());
        } catch (IOException _) {
            return JSON.missingNode();
        }
    }

    private <T> T parse(byte[] answer, Class<T> type) {
        try {
            return Optional.ofNullable(JSON.readValue(answer, type))
                    .orElseThrow(() -> new IOException("the answer is null"));
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "the answer of remote '%s' is damaged, or is not from an Ashlar API"
                            .formatted(name),
                    e);
        }
    }

    /** Closes the connections. */
    @Override
    public synchronized void close() {
        client.ifPresent(HttpClient::shutdownNow);
        client = Optional.empty();
    }
}
