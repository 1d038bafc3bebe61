package io.ashlar.ops.csi.message;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts records with {@link Field} annotations to and from protobuf (proto3). protobuf-java's
 * coded streams implement the wire format; this class maps record components to fields.
 *
 * <p>A component is a {@code String}, {@code boolean}, {@code int}, {@code long}, an enum whose
 * ordinals are its protobuf numbers, an {@code Optional} record, a {@code List} of records or
 * strings, or a {@code Map} of strings.
 */
public final class Messages {

    private Messages() {}

    /** Serializes a message. */
    public static byte[] encode(Record message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            for (RecordComponent component : message.getClass().getRecordComponents()) {
                write(out, number(component), read(message, component));
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Parses a message, skipping unknown fields.
     *
     * @throws IllegalArgumentException if the bytes are not a valid message
     */
    public static <T extends Record> T decode(Class<T> type, byte[] bytes) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values =
                Stream.of(components).map(c -> nothing(c.getType())).toArray(Object[]::new);
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                int at = place(components, WireFormat.getTagFieldNumber(tag));
                if (at < 0) {
                    in.skipField(tag);
                } else {
                    values[at] = value(in, components[at], values[at]);
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "invalid " + type.getSimpleName() + ": " + e.getMessage(), e);
        }
        return make(type, components, values);
    }

    private static int number(RecordComponent component) {
        return component.getAnnotation(Field.class).value();
    }

    private static int place(RecordComponent[] components, int number) {
        for (int i = 0; i < components.length; i++) {
            if (number(components[i]) == number) {
                return i;
            }
        }
        return -1;
    }

    private static Object read(Record message, RecordComponent component) {
        try {
            return component.getAccessor().invoke(message);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static <T> T make(Class<T> type, RecordComponent[] components, Object[] values) {
        try {
            return type.getConstructor(
                            Stream.of(components)
                                    .map(RecordComponent::getType)
                                    .toArray(Class<?>[]::new))
                    .newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    // ---- writing: fields with default values are omitted ----

    private static void write(CodedOutputStream out, int number, Object value) throws IOException {
        switch (value) {
            case String text when !text.isEmpty() -> out.writeString(number, text);
            case Boolean flag when flag -> out.writeBool(number, true);
            case Integer small when small != 0 -> out.writeInt32(number, small);
            case Long large when large != 0 -> out.writeInt64(number, large);
            case Enum<?> word when place(word) != 0 -> out.writeEnum(number, place(word));
            case Optional<?> message when message.isPresent() ->
                    out.writeByteArray(number, encode((Record) message.get()));
            case List<?> all -> {
                for (Object one : all) {
                    writeElement(out, number, one);
                }
            }
            case Map<?, ?> pairs -> {
                for (Map.Entry<?, ?> pair : pairs.entrySet()) {
                    Pair one = new Pair((String) pair.getKey(), (String) pair.getValue());
                    out.writeByteArray(number, encode(one));
                }
            }
            default -> {}
        }
    }

    private static int place(Enum<?> word) {
        return List.of(word.getDeclaringClass().getEnumConstants()).indexOf(word);
    }

    private static void writeElement(CodedOutputStream out, int number, Object one)
            throws IOException {
        if (one instanceof String text) {
            out.writeString(number, text);
        } else {
            out.writeByteArray(number, encode((Record) one));
        }
    }

    // ---- reading ----

    private static Object nothing(Class<?> type) {
        if (type == String.class) {
            return "";
        } else if (type == boolean.class) {
            return false;
        } else if (type == int.class) {
            return 0;
        } else if (type == long.class) {
            return 0L;
        } else if (type.isEnum()) {
            return type.getEnumConstants()[0];
        } else if (type == Optional.class) {
            return Optional.empty();
        } else if (type == List.class) {
            return List.of();
        } else if (type == Map.class) {
            return Map.of();
        }
        throw new IllegalStateException("unsupported field type: " + type);
    }

    private static Object value(CodedInputStream in, RecordComponent component, Object before)
            throws IOException {
        Class<?> type = component.getType();
        if (type == String.class) {
            return in.readStringRequireUtf8();
        } else if (type == boolean.class) {
            return in.readBool();
        } else if (type == int.class) {
            return in.readInt32();
        } else if (type == long.class) {
            return in.readInt64();
        } else if (type.isEnum()) {
            Object[] known = type.getEnumConstants();
            int number = in.readEnum();
            return known[number > 0 && number < known.length ? number : 0];
        } else if (type == Optional.class) {
            return Optional.of(decode(element(component), in.readByteArray()));
        } else if (type == List.class) {
            List<Object> all = new ArrayList<>((List<?>) before);
            all.add(
                    argument(component) == String.class
                            ? in.readStringRequireUtf8()
                            : decode(element(component), in.readByteArray()));
            return all;
        }
        Map<Object, Object> pairs = new LinkedHashMap<>((Map<?, ?>) before);
        Pair pair = decode(Pair.class, in.readByteArray());
        pairs.put(pair.key(), pair.value());
        return pairs;
    }

    /** An entry of a map. */
    public record Pair(@Field(1) String key, @Field(2) String value) {}

    private static Type argument(RecordComponent component) {
        return ((ParameterizedType) component.getGenericType()).getActualTypeArguments()[0];
    }

    private static Class<? extends Record> element(RecordComponent component) {
        return ((Class<?>) argument(component)).asSubclass(Record.class);
    }
}
