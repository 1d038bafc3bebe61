package io.ashlar.ops.apiclient;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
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
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;

/**
 * Sends requests to the first of a cluster's API instances that answers. A request may arrive more
 * than once. Redirects are not followed, so the token goes to no other address. Thread-safe.
 */
public final class ApiConnection implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_URL_LENGTH = 1024;

    /**
     * A request.
     *
     * @param key the idempotency key of a change
     * @param timeout the time that each instance has for its complete answer
     */
    public record Request(
            String method,
            String path,
            Optional<Record> body,
            Optional<UUID> key,
            Duration timeout) {
        /**
         * Returns a request that is safe to repeat: a POST if it has a body, and otherwise a GET.
         */
        public static Request repeatable(String path, Optional<Record> body, Duration timeout) {
            return new Request(
                    body.isPresent() ? "POST" : "GET", path, body, Optional.empty(), timeout);
        }
    }

    /** The description of a failure. A proxy's error page has no type and no code. */
    public record Failure(String type, String code, String detail) {
        public static Failure of(HttpResponse<byte[]> response) {
            JsonNode problem = Json.treeOrMissing(response.body());
            return new Failure(
                    problem.path("type").asString(""),
                    problem.path("code").asString(""),
                    problem.path("detail").asString("status " + response.statusCode()));
        }

        public Optional<ErrorCode> knownCode() {
            return Stream.of(ErrorCode.values())
                    .filter(known -> known.name().equals(code))
                    .findAny();
        }

        public boolean isUnknownRoute() {
            return type.endsWith(":route");
        }
    }

    private final String subject;
    private final List<String> urls;
    private final Supplier<String> token;
    private final Supplier<Optional<SSLContext>> trust;
    private final int maxAnswerBytes;
    private Optional<HttpClient> client = Optional.empty();
    private volatile int preferred;

    /**
     * Connects on first use.
     *
     * @param subject names the cluster in messages
     * @param urls results of {@link #url}
     * @param trust returns empty for the system's authorities
     */
    public ApiConnection(
            String subject,
            List<String> urls,
            Supplier<String> token,
            Supplier<Optional<SSLContext>> trust,
            int maxAnswerBytes) {
        this.subject = subject;
        this.urls = List.copyOf(urls);
        this.token = token;
        this.trust = trust;
        this.maxAnswerBytes = maxAnswerBytes;
    }

    /** Normalizes a URL, and refuses one that would send a token to another machine unencrypted. */
    public static String url(String subject, String text) {
        String form = "the URL of " + subject + " has the form https://HOST[:PORT][/PATH]";
        URI uri;
        try {
            uri = URI.create(text.strip());
        } catch (IllegalArgumentException e) {
            throw new StorageException(ErrorCode.INVALID, form, e);
        }
        if (text.length() > MAX_URL_LENGTH
                || uri.getHost() == null
                || uri.getPort() > 0xffff
                || uri.getRawUserInfo() != null
                || uri.getRawQuery() != null
                || uri.getRawFragment() != null) {
            throw new StorageException(ErrorCode.INVALID, form);
        }
        boolean loopback = uri.getHost().matches("(?i)localhost|127(\\.\\d+){3}|\\[::1]");
        if (!String.valueOf(uri.getScheme()).matches(loopback ? "(?i)https?" : "(?i)https")) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the URL of " + subject + " must use https, unless it is on loopback");
        }
        return uri.toString().replaceFirst("/+$", "");
    }

    /**
     * Returns the first answer, which may be a refusal. An instance that is too old to know the
     * route counts only if no other has received the request.
     *
     * @throws StorageException {@code UNAVAILABLE} if no instance answers, or {@code DENIED} if the
     *     cause is a certificate
     */
    public HttpResponse<byte[]> send(Request request) {
        List<String> failures = new ArrayList<>();
        Optional<HttpResponse<byte[]>> tooOld = Optional.empty();
        Optional<IOException> untrusted = Optional.empty();
        boolean mayHaveArrived = false;
        int first = preferred;
        for (int i = 0; i < urls.size(); i++) {
            int index = (first + i) % urls.size();
            String url = urls.get(index);
            try {
                HttpResponse<byte[]> response = exchangeDespiteResets(url, request);
                int status = response.statusCode();
                if (status >= 502 && status <= 504) {
                    mayHaveArrived = true;
                    failures.add(url + ": " + Failure.of(response).detail);
                } else if (status == 404 && Failure.of(response).isUnknownRoute()) {
                    tooOld = Optional.of(response);
                } else {
                    preferred = index;
                    return response;
                }
            } catch (IOException e) {
                mayHaveArrived |= !isBeforeRequest(e);
                untrusted = isUntrusted(e) ? Optional.of(e) : untrusted;
                failures.add(
                        url
                                + ": "
                                + (e instanceof ConnectException
                                        ? "cannot connect"
                                        : Reason.of(e)));
            }
        }
        if (!mayHaveArrived && tooOld.isPresent()) {
            return tooOld.get();
        }
        if (!mayHaveArrived && untrusted.isPresent()) {
            close(); // the next request reads the authorities again
            throw new StorageException(
                    ErrorCode.DENIED,
                    "the certificate of %s is not trusted: %s"
                            .formatted(subject, untrusted.get().getMessage()),
                    untrusted.get());
        }
        throw new StorageException(
                ErrorCode.UNAVAILABLE,
                "%s does not answer (%s)".formatted(subject, String.join("; ", failures))
                        + (mayHaveArrived && request.key.isPresent()
                                ? "; the change may still be applied, so check before you repeat it"
                                : ""));
    }

    private static boolean isBeforeRequest(IOException failure) {
        return failure instanceof ConnectException
                || failure instanceof HttpConnectTimeoutException
                || isUntrusted(failure);
    }

    private static boolean isUntrusted(IOException failure) {
        return failure instanceof SSLHandshakeException
                && Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(CertificateException.class::isInstance);
    }

    /** Repeats a request whose connection was closed, as by a proxy that reloads. */
    private HttpResponse<byte[]> exchangeDespiteResets(String url, Request request)
            throws IOException {
        Optional<IOException> reset = Optional.empty();
        for (int attempt = 1; ; attempt++) {
            try {
                return exchange(url, request);
            } catch (IOException e) {
                if (attempt == MAX_ATTEMPTS
                        || isBeforeRequest(e)
                        || e instanceof HttpTimeoutException) {
                    throw reset.orElse(e); // after a reset, the request may have arrived
                }
                reset = Optional.of(e);
            }
        }
    }

    private HttpResponse<byte[]> exchange(String url, Request request) throws IOException {
        HttpRequest.Builder http =
                HttpRequest.newBuilder(URI.create(url + request.path))
                        .header("Authorization", "Bearer " + token.get());
        request.key.ifPresent(key -> http.header("Idempotency-Key", key.toString()));
        request.body.ifPresent(_ -> http.header("Content-Type", "application/json"));
        http.method(
                request.method,
                request.body.isPresent()
                        ? HttpRequest.BodyPublishers.ofByteArray(
                                Json.MAPPER.writeValueAsBytes(request.body.get()))
                        : HttpRequest.BodyPublishers.noBody());
        // A request's own timeout would not cover a body that stops arriving.
        Future<HttpResponse<byte[]>> response =
                client().sendAsync(
                                http.build(),
                                HttpResponse.BodyHandlers.limiting(
                                        HttpResponse.BodyHandlers.ofByteArray(), maxAnswerBytes));
        try {
            return response.get(request.timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        } catch (TimeoutException _) {
            throw new HttpTimeoutException(
                    "no answer within " + request.timeout.toSeconds() + " s");
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            response.cancel(true);
        }
    }

    /** Restores the thread's interrupt, and returns the error that ends its work. */
    public static StorageException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new StorageException(ErrorCode.FENCED, "the transfer was interrupted", cause);
    }

    private synchronized HttpClient client() {
        if (client.isEmpty()) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .followRedirects(HttpClient.Redirect.NEVER)
                            .connectTimeout(CONNECT_TIMEOUT);
            trust.get().ifPresent(builder::sslContext);
            client = Optional.of(builder.build());
        }
        return client.orElseThrow();
    }

    /** Parses a JSON answer, and ignores the fields of later versions. */
    public <T> T parse(byte[] answer, Class<T> type) {
        try {
            return Optional.<T>ofNullable(
                            Json.requiringFields(type)
                                    .with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                                    .readValue(answer))
                    .orElseThrow(() -> new IOException("the answer is null"));
        } catch (IOException | JacksonException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "the answer of %s is damaged, or is not from an Ashlar API".formatted(subject),
                    e);
        }
    }

    /** Closes the connections. A later request opens a new one. */
    @Override
    public synchronized void close() {
        client.ifPresent(HttpClient::shutdownNow);
        client = Optional.empty();
    }
}
