package io.ashlar.ops.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.StoreRefusal;
import io.ashlar.common.value.Copy;
import io.ashlar.ops.json.Json;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** The body of every error response: a problem document of RFC 9457. */
public record Problem(
        @JsonPropertyDescription(
                        "`urn:ashlar:error:` followed by the code. For an unknown route, `:route` follows.")
                String type,
        @JsonPropertyDescription("The name of the HTTP status.") String title,
        int status,
        @JsonPropertyDescription("The cause and the remedy, for people. The wording may change.")
                String detail,
        @JsonPropertyDescription("Ashlar's error code, such as `NOT_FOUND`.") String code,
        @JsonPropertyDescription("The number of the error code.") int number) {

    public static final String MEDIA_TYPE = "application/problem+json";

    /** Describes an error with the usual HTTP status of its code. */
    public static Problem of(ErrorCode code, String detail) {
        return of(status(code), code, detail);
    }

    /** Describes an error with a specific HTTP status. */
    public static Problem of(int status, ErrorCode code, String detail) {
        return new Problem(
                "urn:ashlar:error:" + code.name(),
                HttpResponseStatus.valueOf(status).reasonPhrase(),
                status,
                detail,
                code.name(),
                code.number());
    }

    /** Describes a path that no route has. A caller must not take it for a deleted resource. */
    public static Problem unknownRoute() {
        Problem plain = of(ErrorCode.NOT_FOUND, "there is no such route; /openapi.json lists them");
        return Copy.of(Problem.class, plain).with(Problem::type, plain.type + ":route").build();
    }

    /**
     * Returns the code that callers get for a failure. {@code UNAVAILABLE} would make them repeat a
     * request that a backup store refuses.
     */
    public static ErrorCode codeOf(StorageException failure) {
        return failure.code() == ErrorCode.UNAVAILABLE && StoreRefusal.caused(failure)
                ? ErrorCode.IO
                : failure.code();
    }

    private static int status(ErrorCode code) {
        return switch (code) {
            case INVALID -> 400;
            case DENIED, OVER_QUOTA -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, CONFLICT, HELD, FENCED, IN_USE, READ_ONLY -> 409;
            case LOCKED, UNPLACEABLE, WRONG_CLUSTER -> 409;
            case CORRUPT, IO, LOST_UNFLUSHED -> 500;
            case WRONG_VERSION -> 501;
            case UNAVAILABLE -> 503;
            case NO_SPACE -> 507;
        };
    }

    /** Returns the response that carries this problem. */
    public Response response() {
        return Response.of(status, MEDIA_TYPE, Json.line(this).getBytes(UTF_8))
                .with(
                        switch (status) {
                            case 401 -> Map.of("WWW-Authenticate", "Bearer");
                            case 429, 503 -> Map.of("Retry-After", "1");
                            default -> Map.of();
                        });
    }
}
