package io.ashlar.metadata.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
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
            throw unchecked(e);
        }
    }

    static Object create(Constructor<?> constructor, Object... arguments) {
        try {
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
    }

    static Constructor<?> canonicalConstructor(Class<?> record) {
        RecordComponent[] components = record.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Arrays.setAll(types, i -> components[i].getType());
        try {
            return record.getDeclaredConstructor(types);
        } catch (NoSuchMethodException e) {
            throw unchecked(e);
        }
    }

    static RuntimeException unchecked(ReflectiveOperationException e) {
        if (e.getCause() instanceof Error error) {
            throw error;
        }
        return e.getCause() instanceof RuntimeException cause
                ? cause
                : new IllegalStateException(e);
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
