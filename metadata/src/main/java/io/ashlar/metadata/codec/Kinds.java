package io.ashlar.metadata.codec;

import com.google.protobuf.MessageLite;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Converts the records nested in a sealed interface to and from the fields of a message's oneof:
 * {@code Command.HoldSnapshot} is the field {@code hold_snapshot}. {@link RecordMapper} converts
 * the content. Thread-safe.
 *
 * @param <T> the sealed interface
 */
final class Kinds<T> {

    private record Kind(MessageField field, Conversion conversion) {}

    private final Class<T> type;
    private final Class<? extends MessageLite> message;
    private final Map<Class<?>, Kind> byRecord = new ConcurrentHashMap<>();
    private final Map<Enum<?>, Kind> byCase = new ConcurrentHashMap<>();

    Kinds(Class<T> type, Class<? extends MessageLite> message) {
        this.type = type;
        this.message = message;
    }

    void encode(T value, MessageLite.Builder builder) {
        Kind kind = kind(value.getClass());
        kind.field().set(builder, kind.conversion().encode(value));
    }

    /** Encodes a value as the field with this name in upper camel case, instead of its own. */
    void encodeAs(String name, T value, MessageLite.Builder builder) {
        MessageField field = MessageField.named(message, name);
        field.set(builder, RecordMapper.cached(value.getClass(), field.type()).encode(value));
    }

    /** Decodes the field that is set, which the generated constant names. */
    T decode(Enum<?> kindCase, MessageLite p) {
        Kind kind = byCase.computeIfAbsent(kindCase, _ -> kind(recordOf(kindCase)));
        return type.cast(kind.conversion().decode(kind.field().get(p)));
    }

    private Class<?> recordOf(Enum<?> kindCase) {
        return Reflection.nested(type, Reflection.camelCase(kindCase.name()))
                .orElseThrow(() ->
                        new IllegalStateException(
                                type.getName() + " has no record for " + kindCase));
    }

    private Kind kind(Class<?> record) {
        return byRecord.computeIfAbsent(
                record,
                _ -> {
                    MessageField field = MessageField.named(message, record.getSimpleName());
                    return new Kind(field, RecordMapper.conversion(record, field.type()));
                });
    }
}
