package io.ashlar.common.crypt;

import java.util.regex.Pattern;

/**
 * Which master key, as it may be said anywhere: as text {@code NAME:PRINT}.
 *
 * @param name as people call it
 * @param print tells the key from others that have or had its name, and nothing else of it
 */
public record MasterId(String name, String print) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern PRINT = Pattern.compile("[0-9a-f]{16}");

    /** Checks the form. */
    public MasterId {
        if (!isName(name) || !PRINT.matcher(print).matches()) {
            throw new IllegalArgumentException(
                    "'%s:%s' is not a master key id".formatted(name, print));
        }
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /**
     * Reads what {@link #toString} writes.
     *
     * @throws IllegalArgumentException if it is something else
     */
    public static MasterId parse(String text) {
        int colon = text.indexOf(':');
        return new MasterId(text.substring(0, Math.max(0, colon)), text.substring(colon + 1));
    }

    @Override
    public String toString() {
        return name + ":" + print;
    }
}
