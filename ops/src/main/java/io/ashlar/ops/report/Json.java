package io.ashlar.ops.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.function.Consumer;

/** Serializes reports as JSON. Fields may be added, but never renamed or removed. */
public final class Json {

    private static final ObjectMapper TERSE =
            JsonMapper.builder().addModule(new Jdk8Module()).build();
    static final ObjectMapper INDENTED = TERSE.copy().enable(SerializationFeature.INDENT_OUTPUT);

    private Json() {}

    /** Serializes a value with indentation. */
    public static String text(Object value) {
        return write(INDENTED, value);
    }

    /** Like {@link #text}, but passes the text on in pieces, so that its size is not limited. */
    public static void stream(Object value, Consumer<String> pieces) {
        try (Writer writer =
                new Writer() {
                    @Override
                    public void write(char[] text, int from, int count) {
                        pieces.accept(new String(text, from, count));
                    }

                    @Override
                    public void flush() {}

                    @Override
                    public void close() {}
                }) {
            INDENTED.writeValue(writer, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Serializes a value on one line. */
    public static String line(Object value) {
        return write(TERSE, value);
    }

    private static String write(ObjectMapper mapper, Object value) {
        try {
            return mapper.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the report as JSON: " + value, e);
        }
    }
}
