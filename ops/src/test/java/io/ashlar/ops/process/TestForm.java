package io.ashlar.ops.process;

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
}
