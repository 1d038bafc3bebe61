package io.ashlar.common.config;

import java.util.HexFormat;

/**
 * Escapes the characters with which a user's text could control a terminal, or forge or reorder a
 * line. The escapes are those of JSON, so JSON keeps its meaning.
 */
public final class Printable {
    private Printable() {}

    /** Escapes text that must stay on one line. */
    public static String line(String text) {
        return escape(text, "");
    }

    /** Escapes text, but keeps its line feeds and tabs. */
    public static String lines(String text) {
        return escape(text, "\n\t");
    }

    private static String escape(String text, String kept) {
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isControl(c) && kept.indexOf(c) < 0) {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }

    /** Includes Unicode's line separators, and its bidirectional overrides and isolates. */
    private static boolean isControl(char c) {
        return Character.isISOControl(c)
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }
}
