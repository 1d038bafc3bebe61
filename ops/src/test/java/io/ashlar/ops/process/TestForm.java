package io.ashlar.ops.process;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Chooses between the short form of a long test, which CI runs, and its full form, which {@code
 * -Dashlar.full=true} selects. The forms differ in rounds or cases, never in assertions. A test
 * method with the tag {@code full} belongs to the full form only.
 */
public final class TestForm {

    private TestForm() {}

    /** Returns the value for the selected form. */
    public static <T> T choose(T inShortForm, T inFullForm) {
        return Boolean.getBoolean("ashlar.full") ? inFullForm : inShortForm;
    }

    /** Returns all cases, or with {@code -Dashlar.part=K/N} every N-th case from the K-th on. */
    public static <T> List<T> part(List<T> cases) {
        String[] part = System.getProperty("ashlar.part", "1/1").split("/", 2);
        int first = Integer.parseInt(part[0]) - 1;
        int step = Integer.parseInt(part[1]);
        return IntStream.iterate(first, i -> i < cases.size(), i -> i + step)
                .mapToObj(cases::get)
                .toList();
    }
}
