package io.ashlar.dataplane.source;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.StorageException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/** A coordinator's request for blocks of an external source. Blocks beyond its end are holes. */
public record SourceRequest(Kind kind, long first, int count) {

    /** The length of an encoded request. */
    public static final int BYTES = 24;

    /** The most requests that a coordinator has in flight on a connection. */
    public static final int MAX_IN_FLIGHT = 32;

    /** The most blocks of a read. Its reply may have as many again. */
    public static final int MAX_BLOCKS = Blocks.PER_PAGE;

    /** Shows that the coordinator is alive. It gets no reply. */
    public static final SourceRequest PING = new SourceRequest(Kind.PING, 0, 0);

    /** The kinds of request. Their numbers are part of the wire format. */
    public enum Kind {
        PING(0),
        /** A read for which a client waits. The reply may have more blocks. */
        READ(1),
        /** A read of the background copy, which proceeds in ascending order. */
        COPY(2),
        /** A block status query. The reply may have fewer blocks. */
        STATUS(3),
        /**
         * Like {@link #STATUS}, but answered only after a check that the source has not changed.
         */
        CHECK(4);

        private final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    /** Encodes the request with the id that its reply repeats. */
    public byte[] encode(long id) {
        return ByteBuffer.allocate(BYTES)
                .putLong(id)
                .putInt(kind.number)
                .putInt(count)
                .putLong(first)
                .array();
    }

    /** Returns the id of an encoded request. */
    public static long idOf(byte[] encoded) {
        return ByteBuffer.wrap(encoded).getLong();
    }

    /**
     * Decodes a request.
     *
     * @throws StorageException {@code INVALID} if it is malformed
     */
    public static SourceRequest decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded).position(Long.BYTES);
        int number = in.getInt();
        int count = in.getInt();
        long first = in.getLong();
        return Stream.of(Kind.values())
                .filter(kind -> kind.number == number)
                .map(kind -> new SourceRequest(kind, first, count))
                .filter(SourceRequest::isValid)
                .findFirst()
                .orElseThrow(() -> StorageException.invalid("the server sent a malformed request"));
    }

    private boolean isValid() {
        return kind == Kind.PING
                || (first >= 0
                        && first < 1L << 48
                        && count > 0
                        && (kind == Kind.STATUS || count <= MAX_BLOCKS));
    }
}
