package io.ashlar.ops.report;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * Serializes a report as JSON incrementally, one page of rows at a time. The report consists of one
 * long list and a pagination cursor.
 */
public final class JsonPages {
    private final StringWriter text = new StringWriter();
    private final JsonGenerator json;

    /** Starts a report whose list field has the given name. */
    public JsonPages(String list) {
        try {
            json = Json.INDENTED.createGenerator(text);
            json.writeStartObject();
            json.writeArrayFieldStart(list);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Appends rows and returns the text produced since the last call. */
    public String page(List<?> rows) {
        try {
            for (Object row : rows) {
                json.writeObject(row);
            }
            return take();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends the report with the cursor {@code next}, and returns the remaining text. */
    public String end(Optional<String> next) {
        try {
            json.writeEndArray();
            json.writeObjectField("next", next);
            json.writeEndObject();
            return take();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String take() throws IOException {
        json.flush();
        String taken = text.toString();
        text.getBuffer().setLength(0);
        return taken;
    }
}
