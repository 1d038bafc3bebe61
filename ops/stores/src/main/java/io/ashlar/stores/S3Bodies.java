package io.ashlar.stores;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads the body of a GET response into one array, after checking that the server sent the
 * requested bytes. A body that ends early causes an {@link UncheckedIOException}, because it
 * indicates a failed connection and not a damaged object.
 */
final class S3Bodies {

    static final String TRUNCATED = "the object is truncated";

    private static final Pattern CONTENT_RANGE =
            Pattern.compile("bytes[ =](\\d{1,18})-(\\d{1,18})/(\\d{1,18}|\\*)");
    private static final int MAX_ARRAY = Integer.MAX_VALUE - 8;
    private static final int CHUNK = 64 << 10;

    private interface Reader {
        byte[] read() throws IOException;
    }

    private S3Bodies() {}

    static byte[] whole(ResponseInputStream<GetObjectResponse> body, Attempt attempt) {
        return consume(
                body,
                () -> {
                    GetObjectResponse response = body.response();
                    if (response.sdkHttpResponse().statusCode() != 200) {
                        throw wrongResponse("the server sent a part of the object");
                    }
                    Long length = response.contentLength();
                    if (length == null) {
                        return chunked(body, attempt);
                    }
                    if (length > MAX_ARRAY) {
                        throw new StorageException(ErrorCode.IO, "the object is too large");
                    }
                    return exactly(body, length.intValue(), attempt);
                });
    }

    static byte[] range(
            ResponseInputStream<GetObjectResponse> body, long offset, int length, Attempt attempt) {
        return consume(
                body,
                () -> {
                    checkRange(body.response(), offset, length);
                    return exactly(body, length, attempt);
                });
    }

    private static void checkRange(GetObjectResponse response, long offset, int length) {
        long end = offset + length;
        String sent = Objects.requireNonNullElse(response.contentRange(), "");
        Matcher range = CONTENT_RANGE.matcher(sent);
        if (range.matches()) {
            if (!range.group(3).equals("*") && Long.parseLong(range.group(3)) < end) {
                throw new StorageException(ErrorCode.CORRUPT, TRUNCATED);
            }
            if (Long.parseLong(range.group(1)) != offset
                    || Long.parseLong(range.group(2)) != end - 1) {
                throw wrongResponse(
                        "the server sent %s for bytes %s-%s".formatted(sent, offset, end - 1));
            }
            return;
        }
        // HTTP lets a server send the whole object; some do if the range covers it.
        Long size =
                response.sdkHttpResponse().statusCode() == 200 ? response.contentLength() : null;
        if (size != null && size < length) {
            throw new StorageException(ErrorCode.CORRUPT, TRUNCATED);
        }
        if (size == null || offset != 0 || size != length) {
            throw wrongResponse("the server, or a proxy before it, ignores the Range header");
        }
    }

    private static byte[] exactly(InputStream body, int length, Attempt attempt)
            throws IOException {
        byte[] bytes = new byte[length];
        for (int at = 0; at < length; ) {
            int read = body.read(bytes, at, length - at);
            if (read < 0) {
                throw new EOFException("the body ends after %s of %s bytes".formatted(at, length));
            }
            at += read;
            attempt.transferred(read);
        }
        if (body.read() >= 0) {
            throw wrongResponse("the server sent more than %s bytes".formatted(length));
        }
        return bytes;
    }

    private static byte[] chunked(ResponseInputStream<GetObjectResponse> body, Attempt attempt)
            throws IOException {
        if (body.response().sdkHttpResponse().firstMatchingHeader("Transfer-Encoding").isEmpty()) {
            throw wrongResponse("the server sent no Content-Length, so the body may be incomplete");
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK];
        for (int read = body.read(chunk); read >= 0; read = body.read(chunk)) {
            all.write(chunk, 0, read);
            attempt.transferred(read);
        }
        return all.toByteArray();
    }

    private static byte[] consume(ResponseInputStream<GetObjectResponse> body, Reader reader) {
        boolean complete = false;
        try {
            byte[] bytes = reader.read();
            body.close();
            complete = true;
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            if (!complete) {
                body.abort(); // closing would read the rest
            }
        }
    }

    static StorageException wrongResponse(String message) {
        return new StorageException(ErrorCode.UNAVAILABLE, message);
    }
}
