package io.ashlar.metadata.codec;

import com.google.protobuf.MessageLite;
import io.ashlar.common.value.Records;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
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
 *       sorted by key. A map of rows by their first component is the list of these rows.
 *   <li>A {@code Duration} is a number whose field name ends in {@code _millis}.
 *   <li>A record with several components, and no message field of its own, has them among the
 *       fields of the enclosing message.
 *   <li>{@link IrregularFields} has the exceptions.
 * </ul>
 */
final class RecordFields {

    /** Writes and reads one component. */
    private record Slot(
            BiConsumer<Object, MessageLite.Builder> write, Function<MessageLite, Object> read) {}

    private final Records records;
    private final List<Slot> slots = new ArrayList<>();

    RecordFields(Class<?> type, Class<?> message) {
        records = Records.of(type);
        for (RecordComponent component : records.components()) {
            slots.add(slot(component, message));
        }
    }

    void write(Object value, MessageLite.Builder builder) {
        Object[] values = records.values(value);
        for (int i = 0; i < values.length; i++) {
            slots.get(i).write().accept(values[i], builder);
        }
    }

    Object read(MessageLite message) {
        Object[] values = new Object[slots.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = slots.get(i).read().apply(message);
        }
        return records.create(values);
    }

    static Optional<MessageField> field(RecordComponent component, Class<?> message) {
        return MessageField.find(message, IrregularFields.name(component));
    }

    private static Slot slot(RecordComponent component, Class<?> message) {
        Optional<Object> unsent = IrregularFields.unsent(component);
        if (unsent.isPresent() && field(component, message).isEmpty()) {
            return new Slot((_, _) -> {}, _ -> unsent.get());
        }
        Class<?> type = component.getType();
        Optional<MessageField> found = field(component, message);
        if (type.isRecord()
                && type.getRecordComponents().length > 1
                && found.filter(field ->
                                field.isMessage() || HandwrittenConversions.of(type).isPresent())
                        .isEmpty()) {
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
            Class<?> values = argument(component, 1);
            return field.type().getSimpleName().equals(values.getSimpleName())
                    ? rows(field, values)
                    : map(field, argument(component, 0), values);
        }
        if (repeated) {
            return collection(field, argument(component, 0), type == Set.class);
        }
        if (type == Optional.class) {
            return optional(field, argument(component, 0));
        }
        Slot slot =
                single(
                        field,
                        IrregularFields.conversion(component)
                                .orElseGet(() -> RecordMapper.conversion(type, field.type())));
        return IrregularFields.omitted(component, message)
                .map(value -> omitting(value, field, slot))
                .orElse(slot);
    }

    private static Class<?> argument(RecordComponent component, int index) {
        return (Class<?>)
                ((ParameterizedType) component.getGenericType()).getActualTypeArguments()[index];
    }

    private static Slot single(MessageField field, Class<?> type) {
        return single(field, RecordMapper.conversion(type, field.type()));
    }

    private static Slot single(MessageField field, Conversion conversion) {
        return new Slot(
                (value, builder) -> field.set(builder, conversion.encode(value)),
                p -> conversion.decode(field.get(p)));
    }

    private static Slot omitting(Object omitted, MessageField field, Slot slot) {
        return new Slot(
                (value, builder) -> {
                    if (!value.equals(omitted)) {
                        slot.write().accept(value, builder);
                    }
                },
                p -> field.isSet(p) ? slot.read().apply(p) : omitted);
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
        Object[] converted = ((Collection<?>) values).toArray();
        for (int i = 0; i < converted.length; i++) {
            converted[i] = convert.apply(converted[i]);
        }
        return List.of(converted);
    }

    private static Slot rows(MessageField field, Class<?> type) {
        Slot list = collection(field, type, false);
        Method key = type.getRecordComponents()[0].getAccessor();
        return new Slot(
                (map, builder) ->
                        list.write().accept(new TreeMap<>((Map<?, ?>) map).values(), builder),
                p ->
                        index(
                                (List<?>) list.read().apply(p),
                                row -> Reflection.call(key, row),
                                row -> row));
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
                p ->
                        index(
                                (List<?>) field.get(p),
                                entry -> key.read().apply((MessageLite) entry),
                                entry -> value.read().apply((MessageLite) entry)));
    }

    private static Map<Object, Object> index(
            List<?> entries, UnaryOperator<Object> key, UnaryOperator<Object> value) {
        Map<Object, Object> map = new HashMap<>();
        for (Object entry : entries) {
            if (map.put(key.apply(entry), value.apply(entry)) != null) {
                throw new IllegalArgumentException("a key appears twice");
            }
        }
        return Collections.unmodifiableMap(map);
    }
}
