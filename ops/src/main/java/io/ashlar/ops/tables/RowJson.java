package io.ashlar.ops.tables;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.ashlar.metadata.proto.Rows;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts table rows to and from JSON. Field names are those of {@code rows.proto}. Fields with
 * default values are omitted, and a UUID is a single string.
 */
final class RowJson {

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private RowJson() {}

    static ObjectNode of(Message row) {
        ObjectNode json = NODES.objectNode();
        row.getAllFields().forEach((field, value) -> json.set(field.getName(), value(value)));
        return json;
    }

    private static JsonNode value(Object value) {
        return switch (value) {
            case Rows.Uuid id -> NODES.stringNode(new UUID(id.getHigh(), id.getLow()).toString());
            case Message message -> of(message);
            case List<?> many ->
                    NODES.arrayNode().addAll(many.stream().map(RowJson::value).toList());
            case EnumValueDescriptor word -> NODES.stringNode(word.getName());
            case Long number -> NODES.numberNode(number);
            case Integer number -> NODES.numberNode(number);
            case Boolean yes -> NODES.booleanNode(yes);
            default -> NODES.stringNode(value.toString());
        };
    }

    /**
     * Fills a row's builder from JSON.
     *
     * @throws IllegalArgumentException if the JSON does not match the row's type
     */
    static <B extends Message.Builder> B into(B row, JsonNode json) {
        check(json.isObject(), "{...}", json);
        for (Map.Entry<String, JsonNode> given : json.properties()) {
            FieldDescriptor field =
                    known(
                            row.getDescriptorForType().findFieldByName(given.getKey()),
                            "field '" + given.getKey() + "'");
            if (field.isRepeated()) {
                check(given.getValue().isArray(), "[...]", given.getValue());
                given.getValue()
                        .forEach(one -> row.addRepeatedField(field, value(row, field, one)));
            } else {
                row.setField(field, value(row, field, given.getValue()));
            }
        }
        return row;
    }

    private static Object value(Message.Builder row, FieldDescriptor field, JsonNode json) {
        return switch (field.getJavaType()) {
            case MESSAGE -> {
                Message.Builder inner = row.newBuilderForField(field);
                if (inner instanceof Rows.Uuid.Builder id) {
                    UUID value = UUID.fromString(text(json));
                    yield id.setHigh(value.getMostSignificantBits())
                            .setLow(value.getLeastSignificantBits())
                            .build();
                }
                yield into(inner, json).build();
            }
            case ENUM -> known(field.getEnumType().findValueByName(text(json)), "value " + json);
            case LONG -> {
                check(json.canConvertToLong() && json.isIntegralNumber(), "a number", json);
                yield json.longValue();
            }
            case INT -> {
                check(json.canConvertToInt() && json.isIntegralNumber(), "a number", json);
                yield json.intValue();
            }
            case BOOLEAN -> {
                check(json.isBoolean(), "true or false", json);
                yield json.booleanValue();
            }
            case STRING -> text(json);
            case FLOAT, DOUBLE, BYTE_STRING ->
                    throw new IllegalArgumentException(
                            "unsupported field type " + field.getJavaType());
        };
    }

    private static <T> T known(@Nullable T found, String what) {
        if (found == null) {
            throw new IllegalArgumentException("this version does not know the " + what);
        }
        return found;
    }

    private static String text(JsonNode json) {
        check(json.isString(), "a string", json);
        return json.stringValue();
    }

    private static void check(boolean fits, String wanted, JsonNode found) {
        if (!fits) {
            throw new IllegalArgumentException("expected %s but found %s".formatted(wanted, found));
        }
    }
}
