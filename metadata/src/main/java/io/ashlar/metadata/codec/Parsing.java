package io.ashlar.metadata.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/** Parses untrusted bytes. Errors name the kind of message that was expected. */
final class Parsing {

    private Parsing() {}

    /**
     * Parses a message and converts it to a record. A failed check in the record counts as a parse
     * error.
     */
    static <P extends MessageLite, T> T parse(
            String what, Parser<P> parser, ByteBuffer bytes, Function<P, T> record) {
        try {
            return record.apply(parser.parseFrom(bytes));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.CORRUPT, "not a " + what + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the error for a oneof that is unset, or has a case that only a later version knows.
     */
    static StorageException unknownKind(String what) {
        return new StorageException(
                ErrorCode.WRONG_VERSION,
                "a "
                        + what
                        + " of a kind that this version does not know; upgrade Ashlar on the machine that received it");
    }

    /** Returns a constant that is encoded as its index in a list. */
    static <E> E constant(List<E> values, int number, String what) {
        if (number < 0 || number >= values.size()) {
            throw unknownKind(what);
        }
        return values.get(number);
    }
}
