package io.ashlar.ops.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Collects the parts of one request, and throws an {@link HttpRefusal} if it breaks a limit. */
final class RequestReader {

    /** The scheme and host of a target in absolute form (RFC 9112, section 3.2.2). */
    private static final Pattern ORIGIN = Pattern.compile("(?i)^https?://[^/?#]+/?");

    private final HttpRequest head;
    private final HttpLimits limits;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    RequestReader(HttpRequest head, HttpLimits limits) {
        this.head = head;
        this.limits = limits;
        checkDecoded(head);
        checkSize(HttpUtil.getContentLength(head, 0L));
    }

    void append(HttpContent part) {
        checkDecoded(part);
        checkSize((long) body.size() + part.content().readableBytes());
        body.writeBytes(ByteBufUtil.getBytes(part.content()));
    }

    /** Does not repeat the decoder's message, which may quote a token. */
    private void checkDecoded(HttpObject part) {
        Throwable cause = part.decoderResult().cause();
        if (cause instanceof TooLongHttpLineException) {
            throw tooLarge(414, "the request line", limits.headerBytes());
        }
        if (cause instanceof TooLongHttpHeaderException) {
            throw tooLarge(431, "the header section", limits.headerBytes());
        }
        if (cause != null) {
            throw new HttpRefusal(400, ErrorCode.INVALID, "the request is not valid HTTP/1.1");
        }
    }

    private void checkSize(long bytes) {
        if (bytes > limits.bodyBytes()) {
            throw tooLarge(413, "the body", limits.bodyBytes());
        }
    }

    private static HttpRefusal tooLarge(int status, String part, int limit) {
        return new HttpRefusal(
                status, ErrorCode.INVALID, "%s is larger than %d bytes".formatted(part, limit));
    }

    boolean keepsAlive() {
        return HttpUtil.isKeepAlive(head) && head.protocolVersion().isKeepAliveDefault();
    }

    Request request(String source) {
        Map<String, String> headers = new HashMap<>();
        for (Map.Entry<String, String> header : head.headers()) {
            headers.merge(
                    header.getKey().toLowerCase(Locale.ROOT),
                    header.getValue(),
                    (first, second) -> first + ", " + second);
        }
        String uri = ORIGIN.matcher(head.uri()).replaceFirst("/");
        QueryStringDecoder target =
                new QueryStringDecoder(uri, UTF_8, true, limits.headerBytes(), true);
        try {
            return new Request(
                    head.method().name(),
                    target.rawPath(),
                    new TreeMap<>(target.parameters()),
                    headers,
                    ByteBuffer.wrap(body.toByteArray()),
                    source);
        } catch (IllegalArgumentException _) {
            throw new HttpRefusal(
                    400, ErrorCode.INVALID, "the query has malformed percent-encoding");
        }
    }
}
