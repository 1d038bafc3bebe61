package io.ashlar.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keeps the default locale out of the sources. {@code Ashlar.main} sets it for Ashlar's own
 * processes, but a program that embeds Ashlar's classes has its own.
 */
class LocaleRulesTest {

    /** The code that other programs embed, or that writes stored or transmitted formats. */
    private static final List<String> EMBEDDED =
            List.of(
                    "../common/src/main/java",
                    "../metadata/src/main/java",
                    "../dataplane/src/main/java",
                    "grpc/src/main/java",
                    "metrics/src/main/java",
                    "stores/src/main/java",
                    "src/main/java/io/ashlar/ops/backup/store",
                    "src/main/java/io/ashlar/ops/tables");

    /** A comment, a character or a string. Group 1 is a locale argument before string group 2. */
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?s)//[^\\n]*|/\\*.*?\\*/|'(?:\\\\.|[^'])'|(Locale\\.ROOT,\\s*)?"
                            + "(\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\")");

    private static final Pattern LOCALIZED_CONVERSION =
            Pattern.compile("%(\\d+\\$|<)?[-+0,(]*\\d*(\\.\\d+)?([defgEGS]|[tT][a-zA-Z])");

    private static final Pattern LOCALIZED_CALL =
            Pattern.compile(
                    "to(Lower|Upper)Case\\(\\)|String::to(Lower|Upper)Case|Locale\\.getDefault"
                            + "|ofPattern\\(\\s*(\"[^\"]*\"|\\w+)\\s*\\)|ofLocalized|\\.toFormatter\\(\\)"
                            + "|import java\\.text\\.(Collator|\\w*Format);"
                            + "|import java\\.util\\.(Scanner|\\w*Calendar);");

    @Test
    void embeddedCodeFormatsNoNumberInTheDefaultLocale() throws IOException {
        assertEquals(
                List.of(),
                violations(EMBEDDED, LocaleRulesTest::localizedFormats),
                "use %s for an integer, and otherwise String.format(Locale.ROOT, ...)");
    }

    @Test
    void noCodeMapsCaseOrFormatsDatesInTheDefaultLocale() throws IOException {
        List<String> all = Stream.concat(EMBEDDED.stream(), Stream.of("src/main/java")).toList();
        assertEquals(
                List.of(), violations(all, LocaleRulesTest::localizedCalls), "pass Locale.ROOT");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"extent %d\".formatted(n)",
                "c == '\"' ? \"%,.1f\".formatted(n) : \"\"",
                "String.format(\"\"\"\n\"%2$03d\"\n\"\"\", a, n)",
                "\"s3://%tb\".formatted(date)",
                "name.toLowerCase()",
                "DateTimeFormatter.ofPattern(\"MMM\")",
                "import java.text.DecimalFormat;"
            })
    void detectsEachKindOfViolation(String source) {
        assertFalse(localizedFormats(source).isEmpty() && localizedCalls(source).isEmpty());
    }

    private static List<MatchResult> localizedFormats(String source) {
        return TOKEN.matcher(source)
                .results()
                .filter(token -> token.group(1) == null && token.group(2) != null)
                .filter(text -> LOCALIZED_CONVERSION.matcher(text.group().replace("%%", "")).find())
                .toList();
    }

    private static List<MatchResult> localizedCalls(String source) {
        return LOCALIZED_CALL.matcher(source).results().toList();
    }

    private static List<String> violations(
            List<String> directories, Function<String, List<MatchResult>> rule) throws IOException {
        List<String> found = new ArrayList<>();
        for (String directory : directories) {
            List<Path> sources;
            try (Stream<Path> files = Files.walk(Path.of(directory))) {
                sources = files.filter(file -> file.toString().endsWith(".java")).toList();
            }
            assertTrue(sources.size() > 1, directory);
            for (Path file : sources) {
                rule.apply(Files.readString(file))
                        .forEach(match -> found.add(file + ": " + match.group()));
            }
        }
        return found;
    }
}
