package io.ashlar.ops.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prints one line about the tests that a build has skipped, or nothing. {@code mvn verify} runs
 * this source file by itself, so it uses no other class of the project.
 */
public final class SkippedTests {

    /** A test's output may contain what no XML parser accepts, so the reports are only searched. */
    private static final Pattern OUTPUT_OR_SKIP =
            Pattern.compile("(?s)<!\\[CDATA\\[.*?]]>|(<skipped\\b(?:[^<]*/>|.*?</skipped>))");

    private static final Pattern PACKAGE = Pattern.compile("install the package ([\\w.+-]+)");

    private SkippedTests() {}

    /** Takes the start time of the build, and the root of the source tree. */
    public static void main(String[] args) throws IOException {
        summary(Instant.parse(args[0]), Path.of(args[1])).ifPresent(System.out::println);
    }

    static Optional<String> summary(Instant start, Path root) throws IOException {
        List<String> skips = skips(start, root);
        if (skips.isEmpty()) {
            return Optional.empty();
        }
        Set<String> packages = new TreeSet<>();
        int others = 0;
        for (String skip : skips) {
            Matcher named = PACKAGE.matcher(skip);
            if (named.find()) {
                packages.add(named.group(1));
            } else {
                others++;
            }
        }
        String line = skips.size() + (skips.size() == 1 ? " test was" : " tests were") + " skipped";
        if (!packages.isEmpty()) {
            line += ": install " + String.join(" ", packages);
        }
        if (others > 0) {
            line += " (" + others + " not for a missing package: see target/*-reports)";
        }
        return Optional.of(line);
    }

    /**
     * Returns the skips in the reports that a module and its submodules have written since the
     * start.
     */
    private static List<String> skips(Instant start, Path module) throws IOException {
        List<String> skips = new ArrayList<>();
        for (Path suite : list(module.resolve("target"), "*-reports")) {
            for (Path report : list(suite, "TEST-*.xml")) {
                if (!Files.getLastModifiedTime(report).toInstant().isBefore(start)) {
                    OUTPUT_OR_SKIP
                            .matcher(Files.readString(report, StandardCharsets.ISO_8859_1))
                            .results()
                            .filter(found -> found.group(1) != null)
                            .forEach(found -> skips.add(found.group()));
                }
            }
        }
        for (Path child : list(module, "*")) {
            if (Files.exists(child.resolve("pom.xml"))) {
                skips.addAll(skips(start, child));
            }
        }
        return skips;
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> paths = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (var entries = Files.newDirectoryStream(directory, glob)) {
                entries.forEach(paths::add);
            }
        }
        return paths;
    }
}
