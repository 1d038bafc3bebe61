package io.ashlar.common.value;

import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Builds a copy of a record with some components replaced, so that adding a component changes none
 * of its {@code with} methods. The record's constructor checks the result.
 *
 * <p>Example: {@code Copy.of(VolumeRow.class, this).with(VolumeRow::lease, next).build()}.
 *
 * @param <R> the record
 */
public final class Copy<R extends Record> {

    /**
     * A method reference to a component's accessor. It is serializable because only then can its
     * name be read.
     */
    public interface Component<R, V> extends Serializable {
        /** Returns the component's value. */
        V of(R record);
    }

    /** The index of the component of each method reference. */
    private static final Map<Class<?>, Integer> INDEXES = new ConcurrentHashMap<>();

    private final Class<R> type;
    private final Object[] values;

    private Copy(Class<R> type, R original) {
        this.type = type;
        values = Records.of(type).values(original);
    }

    /** Starts with the components of this record. */
    public static <R extends Record> Copy<R> of(Class<R> type, R original) {
        return new Copy<>(type, original);
    }

    /** Replaces a component. */
    public <V> Copy<R> with(Component<R, V> component, V value) {
        values[INDEXES.computeIfAbsent(component.getClass(), _ -> index(component))] = value;
        return this;
    }

    /** Creates the copy. */
    public R build() {
        return type.cast(Records.of(type).create(values));
    }

    private int index(Component<R, ?> component) {
        String name = methodName(component);
        for (int i = 0; i < values.length; i++) {
            if (Records.of(type).components().get(i).getName().equals(name)) {
                return i;
            }
        }
        throw new IllegalStateException(type.getName() + " has no component " + name);
    }

    private static String methodName(Component<?, ?> reference) {
        try {
            Method describe = reference.getClass().getDeclaredMethod("writeReplace");
            describe.setAccessible(true);
            return ((SerializedLambda) describe.invoke(reference)).getImplMethodName();
        } catch (ReflectiveOperationException e) {
            throw Records.unchecked(e);
        }
    }
}
