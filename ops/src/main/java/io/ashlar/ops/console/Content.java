package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    static Content json(String text) {
        return new Content("application/json", text.getBytes(UTF_8));
    }

    /** The value of the Content-Type header. */
    public String type() {
        return type;
    }

    /** The ETag, which lets browsers skip unchanged content. */
    public String tag() {
        return tag;
    }

    /** The body, which the caller must not modify. */
    public byte[] bytes(boolean zipped) {
        return zipped ? compressed : bytes;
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
