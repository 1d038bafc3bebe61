package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.api.http.Response;
import io.ashlar.ops.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;

/** An HTTP response body that is compressed once and then reused for all requests. */
public final class Content {

    private final String type;
    private final byte[] bytes;
    private final byte[] compressed;
    private final String tag;

    /** Takes ownership of the array. */
    Content(String type, byte[] bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        this.type = type;
        this.bytes = bytes;
        this.compressed = compress(bytes);
        this.tag = "\"%x-%x\"".formatted(bytes.length, sum.getValue());
    }

    static Content json(Object value) {
        return new Content("application/json", Json.line(value).getBytes(UTF_8));
    }

    /** The body, which the caller must not modify. */
    byte[] bytes(boolean zipped) {
        return zipped ? compressed : bytes;
    }

    /** Returns the response to a request, without a body if the browser has this content. */
    public Response response(int status, Request request) {
        boolean zipped =
                request.header("Accept-Encoding").filter(all -> all.contains("gzip")).isPresent();
        Response response =
                status == 200 && request.header("If-None-Match").filter(tag::equals).isPresent()
                        ? new Response(304, Map.of(), ByteBuffer.allocate(0))
                        : Response.of(status, type, bytes(zipped))
                                .with(zipped ? Map.of("Content-Encoding", "gzip") : Map.of());
        return response.with(ConsoleSite.HEADERS)
                .with(Map.of("ETag", tag, "Vary", "Accept-Encoding"));
    }

    private static byte[] compress(byte[] bytes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(out)) {
            zip.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }
}
