package io.ashlar.dataplane.nbd;

/**
 * A pattern in which {@code *} matches zero or more characters. Matching takes time proportional to
 * the product of both lengths at worst. A backtracking regular expression would be exponential in
 * the number of stars, on text that clients choose.
 */
record Glob(String pattern) {

    boolean matches(String text) {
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
