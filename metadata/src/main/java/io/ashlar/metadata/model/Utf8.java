package io.ashlar.metadata.model;

/** Checks on text that callers store in the tables. */
public final class Utf8 {

    private Utf8() {}

    /** Returns the number of bytes in the text's encoding. */
    public static long length(String text) {
        return text.codePoints()
                .mapToLong(c -> c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4)
                .sum();
    }

    /** Whether the text has no control character, and no surrogate that cannot be encoded. */
    public static boolean isOneLine(String text) {
        return text.codePoints()
                .noneMatch(c ->
                        Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE);
    }

    /** Replaces control characters with spaces, and shortens the text to this many characters. */
    public static String oneLine(String text, int maxLength) {
        String line = text.replaceAll("\\p{Cc}+", " ").strip();
        return line.codePointCount(0, line.length()) <= maxLength
                ? line
                : line.substring(0, line.offsetByCodePoints(0, maxLength)) + "...";
    }
}
