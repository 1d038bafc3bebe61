package io.ashlar.common.crypt;

import java.util.regex.Pattern;

/**
 * The non-secret identifier of a master key, written as {@code NAME:FINGERPRINT}.
 *
 * @param name the name that the operator gave the key
 * @param print a fingerprint, which distinguishes keys with the same name and reveals nothing about
 *     the key
 */
public record MasterId(String name, String print) {

    static final String GENERATED = "cluster-";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern PRINT = Pattern.compile("[0-9a-f]{16}");

    /** Checks the form. */
    public MasterId {
        if (!isName(name) || !PRINT.matcher(print).matches()) {
            throw new IllegalArgumentException(
                    "'%s:%s' is not a master key id".formatted(name, print));
        }
    }

    /** Whether both are the same key. The names may differ, because a file can rename a key. */
    public boolean sameKey(MasterId other) {
        return print.equals(other.print);
    }

    /** Whether it has the name of a key that a cluster has generated for itself. */
    public boolean isGenerated() {
        return name.matches(GENERATED + "[0-9-]{11}" + print.substring(0, 6));
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is malformed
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
