package io.ashlar.ops.api.http;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A complete HTTP request.
 *
 * @param path the path, still percent-encoded
 * @param query the decoded query parameters, sorted by name
 * @param headers the headers by their lower-case names; repeated ones are joined with commas
 * @param body the body, which the receiver must not modify
 * @param source the IP address of the client
 */
public record Request(
        String method,
        String path,
        Map<String, List<String>> query,
        Map<String, String> headers,
        ByteBuffer body,
        String source) {

    /** Returns the header with this name, in any letter case. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** Whether a handler of this method answers the request. One of GET also answers HEAD. */
    public boolean isServedBy(String handled) {
        return method.equals(handled) || (isHead() && handled.equals("GET"));
    }

    /** Whether only the headers are wanted. The HTTP encoder then drops the response's body. */
    public boolean isHead() {
        return method.equals("HEAD");
    }

    /** Omits the headers, which contain the token. */
    @Override
    public String toString() {
        return method + " request";
    }
}
