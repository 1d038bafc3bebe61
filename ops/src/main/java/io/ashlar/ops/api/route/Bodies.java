package io.ashlar.ops.api.route;

import static io.ashlar.common.error.StorageException.invalid;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.api.http.HttpRefusal;
import io.ashlar.ops.api.http.Request;
import io.ashlar.ops.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.util.ByteBufferBackedInputStream;

/** Reads request bodies strictly, and writes response bodies. */
public final class Bodies {

    public static final String MEDIA_TYPE = "application/json";

    private static final int MAX_DEPTH = 16;
    private static final int MAX_NUMBER_DIGITS = 64;

    /** Parses the bodies of requests. */
    private static final JsonFactory PARSERS =
            JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(MAX_DEPTH)
                                    .maxNumberLength(MAX_NUMBER_DIGITS)
                                    .build())
                    .build();

    private static final ObjectWriter WRITER =
            Json.MAPPER
                    .rebuild()
                    .changeDefaultPropertyInclusion(_ ->
                            JsonInclude.Value.construct(
                                    JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
                    .build()
                    .writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    private Bodies() {}

    /** Serializes a value on one line. It omits empty optional fields, and sorts maps. */
    public static String write(Object value) {
        return WRITER.writeValueAsString(value);
    }

    /** Parses text that {@link #write} produced, in this or another version. */
    public static <T> T readStored(String text, Class<T> type) {
        try {
            return Json.MAPPER.readValue(text, type);
        } catch (JacksonException e) {
            throw new StorageException(ErrorCode.CORRUPT, "the stored result is not valid JSON", e);
        }
    }

    /** Parses and checks a request's body. No body means the same as an empty object. */
    static <T> T read(Request request, Shape shape, Class<T> type) {
        JsonNode tree =
                request.body().hasRemaining() ? parse(request) : Json.MAPPER.createObjectNode();
        check(tree, shape, "");
        return Json.MAPPER.convertValue(tree, type);
    }

    private static JsonNode parse(Request request) {
        String type = request.header("Content-Type").orElse(MEDIA_TYPE);
        if (!type.split(";", 2)[0].strip().equalsIgnoreCase(MEDIA_TYPE)) {
            throw new HttpRefusal(415, ErrorCode.INVALID, "the Content-Type must be " + MEDIA_TYPE);
        }
        try (JsonParser parser =
                PARSERS.createParser(
                        ObjectReadContext.empty(),
                        new ByteBufferBackedInputStream(request.body().duplicate()))) {
            JsonNode tree = Json.MAPPER.readTree(parser);
            if (tree == null || parser.nextToken() != null) {
                throw invalid("the body must be exactly one JSON object");
            }
            return tree;
        } catch (StreamConstraintsException _) {
            throw invalid(
                    "the body nests deeper than %d levels, or has an overlong name or number"
                            .formatted(MAX_DEPTH));
        } catch (JacksonIOException _) {
            throw invalid("the body is not valid UTF-8, UTF-16 or UTF-32");
        } catch (JacksonException e) {
            TokenStreamLocation at =
                    Objects.requireNonNullElse(e.getLocation(), TokenStreamLocation.NA);
            // Jackson's message goes on with advice for Java programmers.
            String cause =
                    e.getOriginalMessage()
                            .split(" \\((start marker|for |not recognized)|: enable", 2)[0]
                            .replace("Object property", "field");
            throw invalid(
                    "the body is not valid JSON at line %d, column %d: %s"
                            .formatted(at.getLineNr(), at.getColumnNr(), cause));
        }
    }

    private static void check(JsonNode node, Shape shape, String path) {
        switch (shape) {
            case Shape.Scalar scalar -> checkScalar(node, scalar, path);
            case Shape.ListOf(Shape item) -> {
                require(node.isArray(), path, "an array");
                for (int i = 0; i < node.size(); i++) {
                    check(node.get(i), item, path + "[" + i + "]");
                }
            }
            case Shape.MapOf(Shape value) -> {
                require(node.isObject(), path, "an object");
                node.properties()
                        .forEach(entry ->
                                check(entry.getValue(), value, child(path, entry.getKey())));
            }
            case Shape.Fields(_, List<Shape.Field> fields) -> checkFields(node, fields, path);
        }
    }

    private static void checkScalar(JsonNode node, Shape.Scalar scalar, String path) {
        switch (scalar) {
            case STRING -> require(node.isString(), path, "a string");
            case INT -> require(node.isInt(), path, "a 32-bit integer");
            case LONG -> require(node.isInt() || node.isLong(), path, "a 64-bit integer");
            case DOUBLE -> require(node.isNumber(), path, "a number");
            case BOOLEAN -> require(node.isBoolean(), path, "true or false");
        }
    }

    private static void checkFields(JsonNode node, List<Shape.Field> fields, String path) {
        require(node.isObject(), path, "an object");
        List<String> names = fields.stream().map(Shape.Field::name).toList();
        for (Map.Entry<String, JsonNode> entry : node.properties()) {
            if (!names.contains(entry.getKey())) {
                throw invalid(
                        "field '%s' is unknown; the known fields are %s"
                                .formatted(child(path, entry.getKey()), names));
            }
        }
        for (Shape.Field field : fields) {
            if (node.hasNonNull(field.name())) {
                check(node.get(field.name()), field.shape(), child(path, field.name()));
            } else if (field.required()) {
                throw invalid("field '%s' is required".formatted(child(path, field.name())));
            }
        }
    }

    private static String child(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    private static void require(boolean holds, String path, String expected) {
        if (!holds) {
            throw invalid(
                    (path.isEmpty() ? "the body" : "field '" + path + "'")
                            + " must be "
                            + expected);
        }
    }
}
