package io.ashlar.common.config;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes a user's text as one word of a command that is printed for pasting into a shell. */
public final class ShellWord {

    private static final String PLAIN = "@%+=:,./_-";

    /** Matches a word that {@link #of} has written. */
    public static final String PATTERN = "(?:\\\\.|\\$'\\\\x\\p{XDigit}{2}'|[^ '\\\\])++";

    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)|\\$'\\\\x(\\p{XDigit}{2})'");

    private ShellWord() {}

    /** Returns the text for which {@link #of} has written this word. */
    public static String parse(String word) {
        return word.equals(of(""))
                ? ""
                : ESCAPE.matcher(word)
                        .replaceAll(found -> Matcher.quoteReplacement(unescape(found)));
    }

    private static String unescape(MatchResult escape) {
        return escape.group(1) != null
                ? escape.group(1)
                : Character.toString(Integer.parseInt(escape.group(2), 16));
    }

    /**
     * Escapes each character that a shell would interpret. It uses backslashes, because messages
     * put the whole command in quotes.
     */
    public static String of(String text) {
        if (text.isEmpty()) {
            return "\"\"";
        }
        StringBuilder word = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == 0x7f) {
                word.append("$'\\x%02x'".formatted((int) c));
            } else if (c > 0x7f || Character.isLetterOrDigit(c) || PLAIN.indexOf(c) >= 0) {
                word.append(c);
            } else {
                word.append('\\').append(c);
            }
        }
        return word.toString();
    }
}
