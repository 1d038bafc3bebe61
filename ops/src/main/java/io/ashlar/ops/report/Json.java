package io.ashlar.ops.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;

/** The JSON form of reports, in which fields are only ever added. */
public final class Json {

    private static final ObjectMapper TERSE =
            JsonMapper.builder().addModule(new Jdk8Module()).build();
    static final ObjectMapper INDENTED = TERSE.copy().enable(SerializationFeature.INDENT_OUTPUT);

    private Json() {}

    /** For a terminal. */
    public static String text(Object value) {
        return write(INDENTED, value);
    }

    /** In one line. */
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
