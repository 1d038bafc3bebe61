package io.ashlar.common.value;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/**
 * Takes the records of one class apart, and creates them from their components. An exception of the
 * constructor is thrown unchanged. Thread-safe.
 */
public final class Records {

    private static final ClassValue<Records> BY_CLASS =
            new ClassValue<>() {
                @Override
                protected Records computeValue(Class<?> type) {
                    return new Records(type);
                }
            };

    private final List<RecordComponent> components;
    private final Method[] accessors;
    private final Constructor<?> constructor;

    private Records(Class<?> type) {
        components = List.of(type.getRecordComponents());
        accessors = new Method[components.size()];
        Arrays.setAll(accessors, i -> components.get(i).getAccessor());
        Class<?>[] types = new Class<?>[components.size()];
        Arrays.setAll(types, i -> components.get(i).getType());
        try {
            constructor = type.getDeclaredConstructor(types);
        } catch (NoSuchMethodException e) {
            throw unchecked(e);
        }
        constructor.setAccessible(true);
        Method.setAccessible(accessors, true);
    }

    /** Returns the instance for a record class. */
    public static Records of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** Returns the components, in the order of their declaration. */
    public List<RecordComponent> components() {
        return components;
    }

    /** Returns the values of a record's components in a new array. */
    public Object[] values(Object record) {
        Object[] values = new Object[accessors.length];
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] = accessors[i].invoke(record);
            }
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
        return values;
    }

    /** Calls the canonical constructor. */
    public Object create(Object... values) {
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
    }

    /** Returns the exception of a member that was called by reflection, or throws its error. */
    public static RuntimeException unchecked(ReflectiveOperationException e) {
        if (e.getCause() instanceof Error error) {
            throw error;
        }
        return e.getCause() instanceof RuntimeException cause
                ? cause
                : new IllegalStateException(e);
    }
}
