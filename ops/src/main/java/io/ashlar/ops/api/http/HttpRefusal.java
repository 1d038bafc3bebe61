package io.ashlar.ops.api.http;

import io.ashlar.common.error.ErrorCode;
import java.util.Map;

/** Refuses a request with an HTTP status that its error code alone does not determine. */
public final class HttpRefusal extends RuntimeException {

    private final transient Response response;

    public HttpRefusal(int status, ErrorCode code, String detail) {
        this(status, code, detail, Map.of());
    }

    public HttpRefusal(int status, ErrorCode code, String detail, Map<String, String> headers) {
        super(detail, null, false, false);
        this.response = Problem.of(status, code, detail).response().with(headers);
    }

    /** Refuses with status 429, which asks the client to try again later. */
    public static HttpRefusal tooMany(String detail) {
        return new HttpRefusal(429, ErrorCode.UNAVAILABLE, detail);
    }

    public Response response() {
        return response;
    }
}
