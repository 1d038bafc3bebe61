package io.ashlar.ops.report;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/** The JSON form of a report with one long list and its cursor, made page by page. */
public final class JsonPages {
    private final StringWriter text = new StringWriter();
    private final JsonGenerator json;

    /** Of a report whose list has this name. */
    public JsonPages(String list) {
        try {
            json = Json.INDENTED.createGenerator(text);
            json.writeStartObject();
            json.writeArrayFieldStart(list);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The text up to the last of these rows. */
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

    /** The rest, with the name after which there may be more. */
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
