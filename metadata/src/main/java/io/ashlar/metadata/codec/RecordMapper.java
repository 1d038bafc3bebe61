package io.ashlar.metadata.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ashlar.common.value.Records;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Converts records to and from protobuf messages by name: the component {@code atMillis} is the
 * field {@code at_millis}. The {@code .proto} files alone define the bytes. Protobuf parses them,
 * and each record's constructor validates its values. Thread-safe.
 *
 * <ul>
 *   <li>A record with one component, such as an id, can be stored as that component.
 *   <li>An enum is a string with its name, or a protobuf enum whose constants have the usual
 *       prefix. An unknown constant causes {@code WRONG_VERSION}.
 *   <li>A command or event inside another can be stored as bytes, because {@code .proto} files
 *       cannot import each other.
 *   <li>The types of {@link HandwrittenConversions} have rules of their own.
 *   <li>{@link RecordFields} has the rules for a record's components.
 * </ul>
 *
 * <p>A record that does not fit its message causes an {@link IllegalStateException} at its first
 * use, whatever its values are.
 */
final class RecordMapper {

    private static final Map<List<Class<?>>, Conversion> CONVERSIONS = new ConcurrentHashMap<>();

    /** Protobuf's limit on nesting does not see into bytes. */
    private static final ScopedValue<Boolean> IN_EMBEDDED = ScopedValue.newInstance();

    private RecordMapper() {}

    static <P extends MessageLite> P encode(Object value, Class<P> message) {
        return message.cast(cached(value.getClass(), message).encode(value));
    }

    static <V> V decode(MessageLite p, Class<V> type) {
        return type.cast(cached(type, p.getClass()).decode(p));
    }

    static Conversion cached(Class<?> type, Class<?> message) {
        return CONVERSIONS.computeIfAbsent(List.of(type, message), _ -> conversion(type, message));
    }

    static Conversion conversion(Class<?> type, Class<?> wire) {
        if (boxed(type) == boxed(wire)) {
            return new Conversion(wire, UnaryOperator.identity(), UnaryOperator.identity());
        }
        if (type == UUID.class && wire == String.class) {
            return Conversion.of(UUID.class, String.class, UUID::toString, UUID::fromString);
        }
        if (wire == ByteString.class) {
            return embedded(type);
        }
        Optional<Conversion> handwritten =
                HandwrittenConversions.of(type).filter(found -> found.wire() == boxed(wire));
        if (handwritten.isPresent()) {
            return handwritten.get();
        }
        if (type.isEnum() && (wire == String.class || wire.isEnum())) {
            return constants(type, wire);
        }
        if (type.isRecord() && isWrapper(type, wire)) {
            return wrapper(type, wire);
        }
        if (type.isRecord() && MessageLite.class.isAssignableFrom(wire)) {
            return message(type, wire);
        }
        throw new IllegalStateException(type.getName() + " cannot be stored as " + wire.getName());
    }

    private static Conversion embedded(Class<?> type) {
        Conversion inner =
                HandwrittenConversions.of(type)
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        type.getName() + " cannot be stored as bytes"));
        Parser<? extends MessageLite> parser = MessageField.empty(inner.wire()).getParserForType();
        return new Conversion(
                ByteString.class,
                value -> ((MessageLite) inner.encode(value)).toByteString(),
                bytes -> {
                    if (IN_EMBEDDED.isBound()) {
                        throw new IllegalArgumentException("embedded messages are nested");
                    }
                    try {
                        return ScopedValue.where(IN_EMBEDDED, true)
                                .call(() -> inner.decode(parser.parseFrom((ByteString) bytes)));
                    } catch (InvalidProtocolBufferException e) {
                        throw new IllegalArgumentException(e);
                    }
                });
    }

    private static Class<?> boxed(Class<?> type) {
        return type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type;
    }

    private static boolean isWrapper(Class<?> type, Class<?> wire) {
        RecordComponent[] components = type.getRecordComponents();
        return components.length == 1
                && !(MessageLite.class.isAssignableFrom(wire)
                        && RecordFields.field(components[0], wire).isPresent());
    }

    private static Conversion wrapper(Class<?> type, Class<?> wire) {
        Records records = Records.of(type);
        Conversion inner = conversion(records.components().getFirst().getType(), wire);
        return new Conversion(
                wire,
                value -> inner.encode(records.values(value)[0]),
                p -> records.create(inner.decode(p)));
    }

    /** Converts a record by name, even if it has a handwritten conversion. */
    static Conversion message(Class<?> type, Class<?> wire) {
        RecordFields fields = new RecordFields(type, wire);
        MessageLite empty = MessageField.empty(wire);
        return new Conversion(
                wire,
                value -> {
                    MessageLite.Builder builder = empty.newBuilderForType();
                    fields.write(value, builder);
                    return builder.build();
                },
                p -> fields.read((MessageLite) p));
    }

    private static Conversion constants(Class<?> type, Class<?> wire) {
        Map<Object, Object> encoded = new HashMap<>();
        Map<Object, Object> decoded = new HashMap<>();
        for (Object constant : type.getEnumConstants()) {
            String name = ((Enum<?>) constant).name();
            Object p = wire.isEnum() ? protobufConstant(wire, name) : name;
            encoded.put(constant, p);
            decoded.put(p, constant);
        }
        String what = type.getSimpleName().toLowerCase(Locale.ROOT);
        return new Conversion(
                wire,
                value -> Objects.requireNonNull(encoded.get(value)),
                p ->
                        Optional.ofNullable(decoded.get(p))
                                .orElseThrow(() -> Parsing.unknownKind(what)));
    }

    private static Object protobufConstant(Class<?> wire, String name) {
        String wanted = wire.getSimpleName() + Reflection.camelCase(name);
        for (Object p : wire.getEnumConstants()) {
            if (Reflection.camelCase(((Enum<?>) p).name()).equals(wanted)) {
                return p;
            }
        }
        throw new IllegalStateException(wire.getName() + " has no constant for " + name);
    }
}
