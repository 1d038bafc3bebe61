package io.ashlar.metadata.codec;

import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Converts between a Java value and the value of one protobuf field.
 *
 * @param wire the class of the protobuf value
 */
record Conversion(Class<?> wire, UnaryOperator<Object> encoder, UnaryOperator<Object> decoder) {

    static <V, P> Conversion of(
            Class<V> type, Class<P> wire, Function<V, P> encode, Function<P, V> decode) {
        return new Conversion(
                wire, value -> encode.apply(type.cast(value)), p -> decode.apply(wire.cast(p)));
    }

    Object encode(Object value) {
        return encoder.apply(value);
    }

    Object decode(Object p) {
        return decoder.apply(p);
    }
}
