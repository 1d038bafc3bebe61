package io.ashlar.metadata.codec;

import com.google.protobuf.MessageLite;
import io.ashlar.common.value.Records;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Optional;

/**
 * A field of a protobuf message, reached through its generated accessors. Protobuf's descriptors
 * are not used, because parsing them would delay every run of the CLI.
 *
 * @param type the class of its value, or of each value if it is repeated
 * @param presence the method that tells whether the field is set, if the field has one
 */
record MessageField(
        Class<?> type, boolean repeated, Method getter, Method setter, Optional<Method> presence) {

    private static final String NUMBER_SUFFIX = "_FIELD_NUMBER";

    /** Finds a field by its name in upper camel case. */
    static Optional<MessageField> find(Class<?> message, String name) {
        Optional<Method> single = Reflection.find(message, "get" + name);
        if (single.isPresent()) {
            Class<?> type = single.get().getReturnType();
            return Optional.of(
                    new MessageField(
                            type,
                            false,
                            single.get(),
                            Reflection.method(builder(message), "set" + name, type),
                            Reflection.find(message, "has" + name)));
        }
        return Reflection.find(message, "get" + name, int.class)
                .map(element ->
                        new MessageField(
                                element.getReturnType(),
                                true,
                                Reflection.method(message, "get" + name + "List"),
                                Reflection.method(
                                        builder(message), "addAll" + name, Iterable.class),
                                Optional.empty()));
    }

    static MessageField named(Class<?> message, String name) {
        return find(message, name)
                .orElseThrow(() ->
                        new IllegalStateException(message.getName() + " has no field " + name));
    }

    static MessageField numbered(Class<?> message, int number) {
        try {
            for (Field constant : message.getFields()) {
                String name = constant.getName();
                if (name.endsWith(NUMBER_SUFFIX) && constant.getInt(null) == number) {
                    return named(message, Reflection.camelCase(name.replace(NUMBER_SUFFIX, "")));
                }
            }
        } catch (IllegalAccessException e) {
            throw Records.unchecked(e);
        }
        throw new IllegalStateException(message.getName() + " has no field " + number);
    }

    /** Returns the default instance of a message class. */
    static MessageLite empty(Class<?> message) {
        return (MessageLite)
                Reflection.call(Reflection.method(message, "getDefaultInstance"), null);
    }

    private static Class<?> builder(Class<?> message) {
        return Reflection.nested(message, "Builder").orElseThrow();
    }

    boolean isMessage() {
        return MessageLite.class.isAssignableFrom(type);
    }

    /** Whether the field is set. Without presence, that is if it differs from its default. */
    boolean isSet(MessageLite message) {
        return presence.isPresent()
                ? (Boolean) Reflection.call(presence.get(), message)
                : !get(message).equals(get(message.getDefaultInstanceForType()));
    }

    /** Returns the value, or the list of values. */
    Object get(MessageLite message) {
        return Reflection.call(getter, message);
    }

    /** Sets the value, or the list of values. */
    void set(MessageLite.Builder builder, Object value) {
        var _ = Reflection.call(setter, builder, value);
    }
}
