package io.ashlar.ops.api.route;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.api.http.HttpRefusal;
import io.ashlar.ops.api.http.Request;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads request bodies strictly, and writes response bodies. */
public final class Bodies {

    public static final String MEDIA_TYPE = "application/json";

    private static final int MAX_DEPTH = 16;
    private static final int MAX_NUMBER_DIGITS = 64;

    private static final ObjectMapper JSON =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(MAX_DEPTH)
                                                    .maxNumberLength(MAX_NUMBER_DIGITS)
                                                    .build())
                                    .build())
                    .addModule(new Jdk8Module())
                    .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    .defaultPropertyInclusion(
                            JsonInclude.Value.construct(
                                    JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
                    .build();

    private Bodies() {}

    /** Serializes a value on one line. It omits empty optional fields, and sorts maps. */
    public static String write(Object value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize " + value.getClass(), e);
        }
    }

    /** Parses text that {@link #write} produced, in this or another version. */
    public static <T> T readStored(String text, Class<T> type) {
        try {
            return JSON.readerFor(type)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(text);
        } catch (JsonProcessingException e) {
            throw new StorageException(ErrorCode.CORRUPT, "the stored result is not valid JSON", e);
        }
    }

    /** Parses and checks a request's body. No body means the same as an empty object. */
    static <T> T read(Request request, Shape shape, Class<T> type) {
        JsonNode tree = request.body().hasRemaining() ? parse(request) : JSON.createObjectNode();
        check(tree, shape, "");
        return JSON.convertValue(tree, type);
    }

    private static JsonNode parse(Request request) {
        String type = request.header("Content-Type").orElse(MEDIA_TYPE);
        if (!type.split(";", 2)[0].strip().equalsIgnoreCase(MEDIA_TYPE)) {
            throw new HttpRefusal(415, ErrorCode.INVALID, "the Content-Type must be " + MEDIA_TYPE);
        }
        try (JsonParser parser =
                JSON.createParser(new ByteBufferBackedInputStream(request.body().duplicate()))) {
            JsonNode tree = JSON.readTree(parser);
            if (tree == null || parser.nextToken() != null) {
                throw invalid("the body must be exactly one JSON object");
            }
            return tree;
        } catch (StreamConstraintsException _) {
            throw invalid(
                    "the body nests deeper than %d levels, or has an overlong name or number"
                            .formatted(MAX_DEPTH));
        } catch (JsonProcessingException e) {
            JsonLocation at = Objects.requireNonNullElse(e.getLocation(), JsonLocation.NA);
            // Jackson's message goes on with advice for Java programmers.
            String cause =
                    e.getOriginalMessage()
                            .split(" \\((start marker|for |not recognized)|: enable", 2)[0];
            throw invalid(
                    "the body is not valid JSON at line %d, column %d: %s"
                            .formatted(at.getLineNr(), at.getColumnNr(), cause));
        } catch (IOException _) {
            throw invalid("the body is not valid UTF-8, UTF-16 or UTF-32");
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
            case STRING -> require(node.isTextual(), path, "a string");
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

    private static StorageException invalid(String detail) {
        return new StorageException(ErrorCode.INVALID, detail);
    }
}
