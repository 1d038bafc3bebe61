package io.ashlar.common.config;

/**
 * A pattern in which {@code *} matches zero or more characters. In the worst case, matching takes
 * time proportional to the pattern's length times the text's length. A regular expression is not
 * used, because clients choose the text, and backtracking can take time exponential in the number
 * of stars.
 */
public record Glob(String pattern) {

    public boolean matches(String text) {
        int at = 0;
        int from = 0;
        int star = -1;
        int resume = 0;
        while (from < text.length()) {
            if (at < pattern.length() && pattern.charAt(at) == '*') {
                star = at++;
                resume = from;
            } else if (at < pattern.length() && pattern.charAt(at) == text.charAt(from)) {
                at++;
                from++;
            } else if (star >= 0) { // backtrack: the last star consumes one more character
                at = star + 1;
                from = ++resume;
            } else {
                return false;
            }
        }
        while (at < pattern.length() && pattern.charAt(at) == '*') {
            at++;
        }
        return at == pattern.length();
    }
}
