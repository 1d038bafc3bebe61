package io.ashlar.ops.report;

import io.ashlar.ops.json.Json;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/**
 * Serializes a report as JSON incrementally, one page of rows at a time. The report consists of one
 * long list and a pagination cursor.
 */
public final class JsonPages {
    private final StringWriter text = new StringWriter();
    private final JsonGenerator json;

    /** Starts a report whose list field has the given name. */
    public JsonPages(String list) {
        json = Json.INDENTED.createGenerator(text);
        json.writeStartObject();
        json.writeArrayPropertyStart(list);
    }

    /** Appends rows and returns the text produced since the last call. */
    public String page(List<?> rows) {
        rows.forEach(json::writePOJO);
        return take();
    }

    /** Ends the report with the cursor {@code next}, and returns the remaining text. */
    public String end(Optional<String> next) {
        json.writeEndArray();
        json.writePOJOProperty("next", next);
        json.writeEndObject();
        return take();
    }

    private String take() {
        json.flush();
        String taken = text.toString();
        text.getBuffer().setLength(0);
        return taken;
    }
}
