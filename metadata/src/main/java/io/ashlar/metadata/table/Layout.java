package io.ashlar.metadata.table;

import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The fixed sequence of fields in a stored key, or in a small row that will never gain a field.
 *
 * @param <T> the type of the value
 */
public record Layout<T>(BiConsumer<Writer, T> write, Function<Reader, T> read)
        implements RowFormat<T> {

    /** Appends fields, so that the bytes sort in the same order as the values. */
    public interface Writer {
        /** Appends 8 bytes, big-endian. */
        Writer number(long value);

        /** Appends 16 bytes. */
        default Writer uuid(UUID value) {
            return number(value.getMostSignificantBits()).number(value.getLeastSignificantBits());
        }

        /** Appends UTF-8, as the last field. */
        Writer text(String value);

        /** Appends UTF-8 and a zero byte, which sorts before every character of a name. */
        default Writer terminatedText(String value) {
            return text(value + '\0');
        }
    }

    /** Reads the fields of a {@link Writer}, in the same order. */
    public interface Reader {
        /** Reads 8 bytes. */
        long number();

        /** Reads 16 bytes. */
        default UUID uuid() {
            return new UUID(number(), number());
        }

        /** Reads all remaining bytes. */
        String text();

        /** Reads up to the next zero byte, and skips it. */
        String terminatedText();
    }
}
