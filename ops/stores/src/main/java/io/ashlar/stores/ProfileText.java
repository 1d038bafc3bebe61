package io.ashlar.stores;

import io.ashlar.common.config.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites a config or credentials file in the form that the SDK's parser needs. That parser reads
 * only UTF-8 without a byte-order mark, and is stricter than the AWS command line about the case of
 * keys, separators, spaces and indentation. Every line keeps its number, for the parser's messages.
 */
final class ProfileText {

    private static final String BLANK = "[\\s\\p{Z}\\p{Cf}]";
    private static final Pattern OUTER_BLANKS =
            Pattern.compile("\\A%1$s+|%1$s+\\z".formatted(BLANK));
    private static final Pattern INDENT = Pattern.compile("[\\t\\p{Z}]*");
    private static final Pattern COMMENT = Pattern.compile("(^|%s)[#;].*".formatted(BLANK));
    private static final Pattern PROPERTY = Pattern.compile("([^=:]+)[=:](.*)");
    private static final Pattern SECTION = Pattern.compile("\\[([^\\]]*)\\](.*)");
    private static final Pattern SECTION_TYPE =
            Pattern.compile("(?i)(profile|services|sso-session)%s+(.*)".formatted(BLANK));
    private static final int NO_PROPERTY = Integer.MAX_VALUE;

    private final Set<String> keysOfSection = new HashSet<>();

    /** A line that is indented further than the latest property belongs to that property. */
    private int propertyIndent = NO_PROPERTY;

    /** Whether the latest property has no value of its own, like {@code s3 =}. */
    private boolean hasNestedProperties;

    private ProfileText() {}

    static String read(Path file) throws IOException {
        ProfileText text = new ProfileText();
        StringBuilder rewritten = new StringBuilder();
        try (BufferedReader in = TextFile.open(file)) {
            in.lines().forEachOrdered(line -> rewritten.append(text.rewrite(line)).append('\n'));
        }
        return rewritten.toString();
    }

    /** Removes white space, no-break spaces and zero-width characters from both ends. */
    static String trim(String text) {
        return OUTER_BLANKS.matcher(text).replaceAll("");
    }

    private String rewrite(String line) {
        String content = trim(COMMENT.matcher(line).replaceFirst(""));
        if (content.isEmpty()) {
            return "";
        }
        Matcher blanks = INDENT.matcher(line);
        int indent = blanks.lookingAt() ? blanks.end() : 0;
        boolean continues = indent > propertyIndent;
        if (continues && !hasNestedProperties) {
            return " " + trim(line);
        }
        Matcher section = SECTION.matcher(content);
        if (section.matches()) {
            keysOfSection.clear();
            propertyIndent = NO_PROPERTY;
            return "[" + sectionName(trim(section.group(1))) + "]" + section.group(2);
        }
        Matcher property = PROPERTY.matcher(content);
        if (!property.matches()) {
            return content;
        }
        String key = trim(property.group(1));
        String lowerCase = key.toLowerCase(Locale.ROOT);
        String value = trim(property.group(2));
        if (continues) {
            return " " + lowerCase + "=" + value;
        }
        propertyIndent = indent;
        hasNestedProperties = value.isEmpty();
        // Of two spellings of one key, the one in lower case counts.
        return (keysOfSection.add(lowerCase) ? lowerCase : key) + "=" + value;
    }

    private static String sectionName(String name) {
        Matcher typed = SECTION_TYPE.matcher(name);
        return typed.matches()
                ? typed.group(1).toLowerCase(Locale.ROOT) + " " + typed.group(2)
                : name;
    }
}
