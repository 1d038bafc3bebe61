package io.ashlar.ops.cli.support;

import java.util.regex.Pattern;

/** Removes text that has the form of a secret. JSON stays valid. */
final class Redaction {

    static final String REMOVED = "[removed]";

    private static final Pattern SECRET =
            Pattern.compile(
                    String.join(
                            "|",
                            // API tokens, join tokens and the console's sign-in links
                            "ashlar_[\\w-]{40,}+",
                            "ashlar1-[\\w-]{40,}+",
                            "(?<=#sign-in/)[\\w-]++",
                            // NVMe secrets and keys
                            "(?:DHHC|NVMeTLSkey)-1:\\d\\d:[\\w+/=]++",
                            // 32 bytes or more in hexadecimal or base64: keys, and lines of PEM
                            // files
                            "\\b\\p{XDigit}{64,}+",
                            "(?<![\\p{Alnum}+/])[\\p{Alnum}+/]{43,}+=++",
                            "(?<![\\p{Alnum}+/])[\\p{Alnum}+/]{64}(?![\\p{Alnum}+/])",
                            // a URL's user and password
                            "(?<=://)[^\\s/@\"\\\\]++(?=@)"));

    /** Matches, for example, {@code AWS_SECRET_ACCESS_KEY=...} and {@code secret-key = ...}. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile(
                    "(?i)((?:secret[_-](?:access[_-])?key|session[_-]token|password) *[=:] *(?:\\\\?[\"'])?)[^\\s\"'\\\\]++");

    private Redaction() {}

    static String of(String text) {
        return ASSIGNMENT
                .matcher(SECRET.matcher(text).replaceAll(REMOVED))
                .replaceAll("$1" + REMOVED);
    }
}
