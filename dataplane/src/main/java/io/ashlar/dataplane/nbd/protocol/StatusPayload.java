package io.ashlar.dataplane.nbd.protocol;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The payload of an extended BLOCK_STATUS request.
 *
 * @param length the length of the queried range, in bytes
 * @param ids the requested context ids, without duplicates
 */
public record StatusPayload(long length, List<Integer> ids) {

    private static final int LENGTH_BYTES = 8;
    private static final int ID_BYTES = 4;

    /** Returns whether {@code bytes} is a valid payload length. */
    static boolean canHave(long bytes, int contexts) {
        return bytes > LENGTH_BYTES
                && bytes <= LENGTH_BYTES + (long) ID_BYTES * contexts
                && (bytes - LENGTH_BYTES) % ID_BYTES == 0;
    }

    /** Parses a payload. Returns empty if a context is repeated or was not negotiated. */
    public static Optional<StatusPayload> parse(byte[] payload, Session session) {
        ByteBuffer in = ByteBuffer.wrap(payload);
        long length = in.getLong();
        List<Integer> ids = new ArrayList<>();
        while (in.hasRemaining()) {
            int id = in.getInt();
            if (id < 1 || id > session.contexts().size() || ids.contains(id)) {
                return Optional.empty();
            }
            ids.add(id);
        }
        return Optional.of(new StatusPayload(length, ids));
    }

    /** Returns the equivalent request without a payload. */
    public RequestHeader resolve(RequestHeader request) {
        int flags = request.flags() & ~Command.PAYLOAD_LEN;
        return new RequestHeader(flags, request.type(), request.cookie(), request.offset(), length);
    }
}
