package io.ashlar.common.config;

/** Writes a user's text as one word of a command that is printed for pasting into a shell. */
public final class ShellWord {

    private static final String PLAIN = "@%+=:,./_-";

    private ShellWord() {}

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
