package io.ashlar.metadata.codec;

import com.google.protobuf.MessageLite;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The fields that hold a record's components in one message. Every component needs the field of its
 * name; other fields are ignored.
 *
 * <ul>
 *   <li>An empty {@code Optional} is a field that is not set, or that has its default value.
 *   <li>A {@code List} or {@code Set} is a repeated field.
 *   <li>A {@code Map} is a repeated message with the key in field 1 and the value in field 2,
 *       sorted by key.
 *   <li>A {@code Duration} is a number whose field name ends in {@code _millis}.
 *   <li>A record with several components, and no message field of its own, has them among the
 *       fields of the enclosing message.
 * </ul>
 */
final class RecordFields {

    /** Writes and reads one component. */
    private record Slot(
            BiConsumer<Object, MessageLite.Builder> write, Function<MessageLite, Object> read) {}

    private final Constructor<?> constructor;
    private final List<Method> accessors = new ArrayList<>();
    private final List<Slot> slots = new ArrayList<>();

    RecordFields(Class<?> type, Class<?> message) {
        constructor = Reflection.canonicalConstructor(type);
        for (RecordComponent component : type.getRecordComponents()) {
            accessors.add(component.getAccessor());
            slots.add(slot(component, message));
        }
    }

    void write(Object value, MessageLite.Builder builder) {
        for (int i = 0; i < slots.size(); i++) {
            slots.get(i).write().accept(Reflection.call(accessors.get(i), value), builder);
        }
    }

    Object read(MessageLite message) {
        Object[] values = new Object[slots.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = slots.get(i).read().apply(message);
        }
        return Reflection.create(constructor, values);
    }

    static Optional<MessageField> field(RecordComponent component, Class<?> message) {
        String unit = component.getType() == Duration.class ? "Millis" : "";
        return MessageField.find(message, Reflection.capitalized(component.getName()) + unit);
    }

    private static Slot slot(RecordComponent component, Class<?> message) {
        Class<?> type = component.getType();
        Optional<MessageField> found = field(component, message);
        if (type.isRecord()
                && type.getRecordComponents().length > 1
                && found.filter(MessageField::isMessage).isEmpty()) {
            RecordFields inlined = new RecordFields(type, message);
            return new Slot(inlined::write, inlined::read);
        }
        boolean repeated = type == List.class || type == Set.class || type == Map.class;
        MessageField field =
                found.filter(candidate -> candidate.repeated() == repeated)
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        message.getName() + " has no field for " + component));
        if (type == Map.class) {
            return map(field, argument(component, 0), argument(component, 1));
        }
        if (repeated) {
            return collection(field, argument(component, 0), type == Set.class);
        }
        return type == Optional.class
                ? optional(field, argument(component, 0))
                : single(field, type);
    }

    private static Class<?> argument(RecordComponent component, int index) {
        return (Class<?>)
                ((ParameterizedType) component.getGenericType()).getActualTypeArguments()[index];
    }

    private static Slot single(MessageField field, Class<?> type) {
        Conversion conversion = RecordMapper.conversion(type, field.type());
        return new Slot(
                (value, builder) -> field.set(builder, conversion.encode(value)),
                p -> conversion.decode(field.get(p)));
    }

    private static Slot optional(MessageField field, Class<?> type) {
        Slot slot = single(field, type);
        return new Slot(
                (value, builder) ->
                        ((Optional<?>) value)
                                .ifPresent(present -> slot.write().accept(present, builder)),
                p -> field.isSet(p) ? Optional.of(slot.read().apply(p)) : Optional.empty());
    }

    private static Slot collection(MessageField field, Class<?> type, boolean set) {
        Conversion element = RecordMapper.conversion(type, field.type());
        return new Slot(
                (values, builder) -> field.set(builder, each(values, element.encoder())),
                p -> {
                    List<Object> values = each(field.get(p), element.decoder());
                    return set ? Set.copyOf(values) : values;
                });
    }

    private static List<Object> each(Object values, UnaryOperator<Object> convert) {
        List<Object> converted = new ArrayList<>((Collection<?>) values);
        converted.replaceAll(convert);
        return Collections.unmodifiableList(converted);
    }

    private static Slot map(MessageField field, Class<?> keyType, Class<?> valueType) {
        Slot key = single(MessageField.numbered(field.type(), 1), keyType);
        Slot value = single(MessageField.numbered(field.type(), 2), valueType);
        MessageLite empty = MessageField.empty(field.type());
        return new Slot(
                (map, builder) -> {
                    List<MessageLite> entries = new ArrayList<>();
                    for (Map.Entry<Object, Object> pair :
                            new TreeMap<Object, Object>((Map<?, ?>) map).entrySet()) {
                        MessageLite.Builder entry = empty.newBuilderForType();
                        key.write().accept(pair.getKey(), entry);
                        value.write().accept(pair.getValue(), entry);
                        entries.add(entry.build());
                    }
                    field.set(builder, entries);
                },
                p -> readMap((List<?>) field.get(p), key, value));
    }

    private static Map<Object, Object> readMap(List<?> entries, Slot key, Slot value) {
        Map<Object, Object> map = new HashMap<>();
        for (Object element : entries) {
            MessageLite entry = (MessageLite) element;
            if (map.put(key.read().apply(entry), value.read().apply(entry)) != null) {
                throw new IllegalArgumentException("a key appears twice");
            }
        }
        return Collections.unmodifiableMap(map);
    }
}
