package io.ashlar.ops.api.route;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.ops.report.TextForm;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The JSON form of a Java type. It drives both the check of a request and the OpenAPI schemas. */
sealed interface Shape {

    /** A string, number or boolean. */
    enum Scalar implements Shape {
        STRING,
        INT,
        LONG,
        DOUBLE,
        BOOLEAN
    }

    record ListOf(Shape item) implements Shape {}

    /** An object with arbitrary keys. */
    record MapOf(Shape value) implements Shape {}

    /** An object with fixed fields, which is a Java record. */
    record Fields(String name, List<Field> fields) implements Shape {}

    /** A record component. It is required unless its type is {@code Optional}. */
    record Field(
            String name,
            Shape shape,
            boolean required,
            String description,
            Optional<TextForm> form) {}

    /** Returns the shape of a type. */
    static Shape of(Type type) {
        return of(type, Void.class);
    }

    /** Returns the shape of a page of these items. */
    static Shape pageOf(Class<?> item) {
        return new Fields(name(item) + "Page", fields(Page.class, item));
    }

    /** {@code variable} replaces the type parameter of a generic record. */
    private static Shape of(Type type, Class<?> variable) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            Shape inner = of(arguments[arguments.length - 1], variable);
            if (generic.getRawType() == Optional.class) {
                return inner;
            }
            return generic.getRawType() == Map.class ? new MapOf(inner) : new ListOf(inner);
        }
        Class<?> plain = type instanceof Class<?> known ? known : variable;
        return plain.isRecord() ? new Fields(name(plain), fields(plain, variable)) : scalar(plain);
    }

    private static Scalar scalar(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "String" -> Scalar.STRING;
            case "int", "Integer" -> Scalar.INT;
            case "long", "Long" -> Scalar.LONG;
            case "double", "Double" -> Scalar.DOUBLE;
            case "boolean", "Boolean" -> Scalar.BOOLEAN;
            default -> throw new IllegalStateException("no JSON form for " + type);
        };
    }

    private static String name(Class<?> type) {
        return type.getSimpleName().replaceFirst("Report$", "");
    }

    private static List<Field> fields(Class<?> type, Class<?> variable) {
        if (type == Policy.class) {
            return Arrays.stream(VolumeSetting.values()).map(Shape::field).toList();
        }
        return Arrays.stream(type.getRecordComponents())
                .flatMap(each ->
                        each.getAccessor().isAnnotationPresent(JsonUnwrapped.class)
                                ? fields(each.getType(), variable).stream()
                                : Stream.of(field(each, variable)))
                .toList();
    }

    private static Field field(VolumeSetting setting) {
        return new Field(
                setting.key(),
                scalar(setting.type().valueClass()),
                false,
                setting.help() + " The default is `" + setting.defaultValue() + "`.",
                Optional.empty());
    }

    private static Field field(RecordComponent component, Class<?> variable) {
        return new Field(
                component.getName(),
                of(component.getGenericType(), variable),
                component.getType() != Optional.class,
                Optional.ofNullable(
                                component
                                        .getAccessor()
                                        .getAnnotation(JsonPropertyDescription.class))
                        .map(JsonPropertyDescription::value)
                        .orElse(""),
                Optional.ofNullable(component.getAnnotation(TextForm.class)));
    }
}
