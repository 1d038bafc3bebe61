package io.ashlar.ops.apiclient.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.config.Version;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.ops.apiclient.ApiConnection;
import io.ashlar.ops.apiclient.ApiConnection.Failure;
import io.ashlar.ops.apiclient.ApiConnection.Request;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * A metadata client that goes through the management API, with the rights of a token. Each change
 * has its own idempotency key, so it takes effect once even if it reaches several instances.
 */
public final class RelayClient implements MetadataClient {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

    /** A deletion may wait for the hold of a dead process to expire. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(90);

    private static final Duration STORE_TIMEOUT = Duration.ofMinutes(10);
    private static final int MAX_ANSWER_BYTES = 64 << 20;

    private final ApiConnection connection;

    public RelayClient(List<String> urls, String token, Supplier<Optional<SSLContext>> trust) {
        connection =
                new ApiConnection(
                        "the API",
                        urls.stream().map(url -> ApiConnection.url("the API", url)).toList(),
                        () -> token,
                        trust,
                        MAX_ANSWER_BYTES);
    }

    /** Returns the path of a public route. */
    public static String path(String... segments) {
        return Stream.of(segments)
                .map(segment -> URLEncoder.encode(segment, UTF_8))
                .collect(Collectors.joining("/", "/v1/", ""));
    }

    @Override
    public Answer submit(Command command) {
        return answer(
                sendChange(
                        "POST",
                        RelayMessages.COMMANDS,
                        Optional.of(RelayMessages.Encoded.of(command))));
    }

    @Override
    public Answer ask(Query query) {
        return answer(
                send(
                        Request.repeatable(
                                RelayMessages.QUERIES,
                                Optional.of(RelayMessages.Encoded.of(query)),
                                QUERY_TIMEOUT)));
    }

    /** Reads a resource. */
    public <T> T get(String path, Class<T> type) {
        return connection.parse(
                send(Request.repeatable(path, Optional.empty(), QUERY_TIMEOUT)), type);
    }

    <T> T readStore(String path, Record selection, Class<T> type) {
        return connection.parse(
                send(Request.repeatable(path, Optional.of(selection), STORE_TIMEOUT)), type);
    }

    <T> T change(String method, String path, Optional<Record> body, Class<T> type) {
        return connection.parse(sendChange(method, path, body), type);
    }

    private byte[] sendChange(String method, String path, Optional<Record> body) {
        return send(
                new Request(method, path, body, Optional.of(UUID.randomUUID()), CHANGE_TIMEOUT));
    }

    private static Answer answer(byte[] bytes) {
        if (bytes.length > 0
                && ReplyCodec.fromBytes(ByteBuffer.wrap(bytes))
                        instanceof Reply.Answered(Answer answer)) {
            return answer;
        }
        throw new StorageException(ErrorCode.CORRUPT, "the answer is not from an Ashlar API");
    }

    private byte[] send(Request request) {
        HttpResponse<byte[]> response = connection.send(request);
        if (response.statusCode() / 100 != 2) {
            throw refusal(response);
        }
        return response.body();
    }

    private static StorageException refusal(HttpResponse<byte[]> response) {
        Failure failure = Failure.of(response);
        String address = response.uri().getAuthority();
        if (response.statusCode() / 100 == 3) {
            return new StorageException(
                    ErrorCode.INVALID,
                    address
                            + " redirects the request, and a token is not sent on: log in with the final URL");
        }
        if (failure.isUnknownRoute()) {
            // Not WRONG_VERSION, which actions take for the absence of one optional feature.
            return new StorageException(
                    ErrorCode.INVALID,
                    "the API at %s is too old for this command of Ashlar %s, or its URL has a wrong path"
                            .formatted(address, Version.CURRENT));
        }
        return failure.knownCode()
                .map(code ->
                        new StorageException(
                                code,
                                failure.detail()
                                        + (response.statusCode() == 401
                                                ? ": run 'ashlar login' with a valid one"
                                                : "")))
                .orElseGet(() ->
                        new StorageException(
                                ErrorCode.IO,
                                "%s does not answer like an Ashlar API: %s"
                                        .formatted(address, failure.detail())));
    }

    @Override
    public void close() {
        connection.close();
    }
}
