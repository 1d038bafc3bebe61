package io.ashlar.ops.api.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.RequestKey;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.regex.Pattern;

/** Turns the {@code Idempotency-Key} header into the key that the mapping tables store. */
final class IdempotencyKeys {

    static final String HEADER = "Idempotency-Key";

    private static final Pattern FORM = Pattern.compile("[ -~]{1,255}");

    private IdempotencyKeys() {}

    /**
     * Derives the key. It is private to the token and the route.
     *
     * @param content the request's parameters and body, in a canonical form
     */
    static RequestKey of(String header, long token, String operationId, String content) {
        if (!FORM.matcher(header).matches()) {
            throw new StorageException(
                    ErrorCode.INVALID, HEADER + " must be 1 to 255 printable ASCII characters");
        }
        ByteBuffer id = sha256(token + " " + operationId + " " + header);
        return new RequestKey(new UUID(id.getLong(), id.getLong()), sha256(content).getLong());
    }

    private static ByteBuffer sha256(String text) {
        return ByteBuffer.wrap(Sha256.digest().digest(text.getBytes(UTF_8)));
    }
}
