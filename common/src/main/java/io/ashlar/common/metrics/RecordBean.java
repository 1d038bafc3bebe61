package io.ashlar.common.metrics;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanException;
import javax.management.MBeanInfo;
import javax.management.openmbean.CompositeDataSupport;
import javax.management.openmbean.CompositeType;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.OpenType;
import javax.management.openmbean.SimpleType;
import org.jspecify.annotations.Nullable;

/**
 * Exposes a record as an MBean, with one attribute for each component. Attributes that are
 * requested together come from the same sample.
 */
final class RecordBean implements DynamicMBean {

    /** The item of a {@link Latency} histogram with the sum of all durations, in seconds. */
    private static final String SUM = "sum";

    /** The item with the number of durations, which equals the last bucket. */
    private static final String COUNT = "count";

    private static final ClassValue<Shape> SHAPES =
            new ClassValue<>() {
                @Override
                protected Shape computeValue(Class<?> type) {
                    return new Shape(type);
                }
            };

    private static final CompositeType LATENCY = latencyType();

    private final Shape shape;
    private final Supplier<? extends Record> reading;

    <R extends Record> RecordBean(Class<R> type, Supplier<R> reading) {
        this.shape = SHAPES.get(type);
        this.reading = reading;
    }

    /** The reflection data of one record type, shared by all its MBeans. */
    private static final class Shape {

        final Map<String, RecordComponent> components = new LinkedHashMap<>();
        final MBeanInfo info;

        Shape(Class<?> type) {
            List<MBeanAttributeInfo> attributes = new ArrayList<>();
            for (RecordComponent component : type.getRecordComponents()) {
                component.getAccessor().setAccessible(true); // the record may not be public
                components.put(component.getName(), component);
                boolean latency = component.getType() == Latency.Counted.class;
                attributes.add(
                        new MBeanAttributeInfo(
                                component.getName(),
                                latency
                                        ? CompositeDataSupport.class.getName()
                                        : component.getType().getName(),
                                Optional.ofNullable(component.getAnnotation(Meaning.class))
                                        .map(Meaning::value)
                                        .orElse(component.getName()),
                                true,
                                false,
                                false));
            }
            info =
                    new MBeanInfo(
                            type.getName(),
                            type.getSimpleName(),
                            attributes.toArray(MBeanAttributeInfo[]::new),
                            null,
                            null,
                            null);
        }
    }

    private static CompositeType latencyType() {
        List<String> items = new ArrayList<>(Latency.BOUNDS);
        items.add(COUNT);
        items.add(SUM);
        OpenType<?>[] types = new OpenType<?>[items.size()];
        Arrays.fill(types, SimpleType.LONG);
        types[items.size() - 1] = SimpleType.DOUBLE;
        String[] names = items.toArray(String[]::new);
        try {
            return new CompositeType(
                    "Latency",
                    "cumulative count of operations by duration, in seconds",
                    names,
                    names,
                    types);
        } catch (OpenDataException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public MBeanInfo getMBeanInfo() {
        return shape.info;
    }

    @Override
    public AttributeList getAttributes(String[] names) {
        Record now = reading.get();
        AttributeList found = new AttributeList(names.length);
        for (String name : names) {
            RecordComponent component = shape.components.get(name);
            if (component != null) {
                found.add(new Attribute(name, value(now, component)));
            }
        }
        return found;
    }

    @Override
    public @Nullable Object getAttribute(String name) throws AttributeNotFoundException {
        RecordComponent component = shape.components.get(name);
        if (component == null) {
            throw new AttributeNotFoundException(name);
        }
        return value(reading.get(), component);
    }

    /** Returns null for an empty histogram, so that a scrape omits its many zero values. */
    private static @Nullable Object value(Record now, RecordComponent component) {
        try {
            Object value = component.getAccessor().invoke(now);
            return value instanceof Latency.Counted counted ? data(counted) : value;
        } catch (IllegalAccessException | InvocationTargetException | OpenDataException e) {
            throw new IllegalStateException(component.toString(), e);
        }
    }

    private static @Nullable Object data(Latency.Counted counted) throws OpenDataException {
        if (counted.count() == 0) {
            return null;
        }
        Map<String, Object> items = HashMap.newHashMap(Latency.BOUNDS.size() + 2);
        for (int i = 0; i < Latency.BOUNDS.size(); i++) {
            items.put(Latency.BOUNDS.get(i), counted.within()[i]);
        }
        items.put(COUNT, counted.count());
        items.put(SUM, counted.seconds());
        return new CompositeDataSupport(LATENCY, items);
    }

    @Override
    public void setAttribute(Attribute attribute) throws MBeanException {
        throw readOnly();
    }

    @Override
    public AttributeList setAttributes(AttributeList attributes) {
        return new AttributeList();
    }

    @Override
    public Object invoke(String action, Object[] arguments, String[] signature)
            throws MBeanException {
        throw readOnly();
    }

    private static MBeanException readOnly() {
        return new MBeanException(new UnsupportedOperationException("metrics are read only"));
    }
}
