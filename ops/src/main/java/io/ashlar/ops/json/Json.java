package io.ashlar.ops.json;

import java.io.Writer;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes JSON. Fields may be added to a document, but never renamed or removed. */
public final class Json {

    /**
     * Writes fields in the order of their declaration, and enums by name. Stored checksums depend
     * on these bytes. It ignores the fields of later releases, and reads a missing number as 0.
     */
    public static final JsonMapper MAPPER =
            JsonMapper.builderWithJackson2Defaults()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build();

    public static final ObjectWriter INDENTED = MAPPER.writerWithDefaultPrettyPrinter();

    private Json() {}

    /** A reader that refuses a record if one of its required fields is missing or null. */
    public static ObjectReader requiringFields(Class<?> type) {
        return MAPPER.readerFor(type).with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
    }

    /** Parses text that need not be JSON. If it is not, the result is a missing node. */
    public static JsonNode treeOrMissing(byte[] text) {
        try {
            return MAPPER.readTree(text);
        } catch (JacksonException _) {
            return MAPPER.missingNode();
        }
    }

    /** Serializes a value on one line. */
    public static String line(Object value) {
        return MAPPER.writeValueAsString(value);
    }

    /** Serializes a value with indentation. */
    public static String text(Object value) {
        return INDENTED.writeValueAsString(value);
    }

    /** Like {@link #text}, but passes the text on in pieces, so that its size is not limited. */
    public static void stream(Object value, Consumer<String> pieces) {
        INDENTED.writeValue(
                new Writer() {
                    @Override
                    public void write(char[] text, int from, int count) {
                        pieces.accept(new String(text, from, count));
                    }

                    @Override
                    public void flush() {}

                    @Override
                    public void close() {}
                },
                value);
    }
}
