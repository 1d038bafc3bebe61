package io.ashlar.ops.api.http;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** A complete HTTP response. */
public record Response(int status, Map<String, String> headers, ByteBuffer body) {

    /** The response of a change that has no result. */
    public static final Response NO_CONTENT = new Response(204, Map.of(), ByteBuffer.allocate(0));

    /** Creates a response with a body of the given media type. */
    public static Response of(int status, String mediaType, byte[] body) {
        return new Response(status, Map.of("Content-Type", mediaType), ByteBuffer.wrap(body));
    }

    /** Returns a copy with further headers. */
    public Response with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(more);
        return new Response(status, all, body);
    }
}
