package io.ashlar.metadata.codec;

import io.ashlar.common.value.Records;
import java.lang.reflect.Method;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds and calls members by name. An exception of the called member is thrown unchanged. */
final class Reflection {

    private Reflection() {}

    static Optional<Method> find(Class<?> type, String name, Class<?>... parameters) {
        try {
            return Optional.of(type.getMethod(name, parameters));
        } catch (NoSuchMethodException e) {
            return Optional.empty();
        }
    }

    static Method method(Class<?> type, String name, Class<?>... parameters) {
        return find(type, name, parameters)
                .orElseThrow(
                        () -> new IllegalStateException(type.getName() + " has no method " + name));
    }

    static Optional<Class<?>> nested(Class<?> outer, String name) {
        try {
            return Optional.of(Class.forName(outer.getName() + "$" + name));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    /** Calls a method that returns a value; a static one without a target. */
    static Object call(Method method, @Nullable Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw Records.unchecked(e);
        }
    }

    /** Turns {@code HOLD_SNAPSHOT} into {@code HoldSnapshot}. */
    static String camelCase(String constant) {
        StringBuilder name = new StringBuilder();
        for (String word : constant.split("_", -1)) {
            name.append(capitalized(word.toLowerCase(Locale.ROOT)));
        }
        return name.toString();
    }

    static String capitalized(String word) {
        return Character.toUpperCase(word.charAt(0)) + word.substring(1);
    }
}
