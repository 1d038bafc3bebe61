package io.ashlar.metadata.model;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import java.util.stream.Stream;

/**
 * A text for an operator, with the remedies that it quotes as values. Text from elsewhere, such as
 * a path or an error, can look like a command but never becomes a remedy.
 */
public record Advice(String text, List<Remedy> remedies) {

    public static final Advice NONE = of("");

    /** Copies the list. */
    public Advice {
        remedies = List.copyOf(remedies);
    }

    public static Advice of(String text) {
        return new Advice(text, List.of());
    }

    /** Formats a text, and keeps each argument that is a remedy, also those of other advice. */
    @FormatMethod
    public static Advice of(String format, Object... arguments) {
        return new Advice(
                format.formatted(arguments),
                Stream.of(arguments).flatMap(Advice::remediesOf).distinct().toList());
    }

    private static Stream<Remedy> remediesOf(Object argument) {
        return switch (argument) {
            case Remedy remedy -> Stream.of(remedy);
            case Advice advice -> advice.remedies.stream();
            default -> Stream.empty();
        };
    }

    /** Turns a clause into a sentence. */
    public Advice asSentence() {
        return new Advice(
                Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".", remedies);
    }

    @Override
    public String toString() {
        return text;
    }
}
