package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.json.Json;
import io.ashlar.ops.process.ReleasedManual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that what the manual of the latest release shows still works in this tree. The only
 * exceptions are the rows of the table "Removed" in the changelog's newest section: the first cell
 * has what this test reports, as code, and the second has the upgrade step.
 */
class ReleasedManualTest extends OnFakeSite {

    private static final Pattern REMOVED_TABLE = Pattern.compile("(?ms)^### Removed$.*?(?=^#|\\z)");
    private static final Pattern REMOVED_ROW =
            Pattern.compile("(?m)^\\| `([^`]+)` \\| *[^|\\s].*\\|$");
    private static final Pattern METRIC = Pattern.compile("`([a-z]+_\\w+)`");
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern JAVA_PARAGRAPH = Pattern.compile("Java programs(?:.|\n(?!\n))*");
    private static final Pattern JAVA_NAME = Pattern.compile("`([A-Z]\\w+)(?:\\.(\\w+))?`");

    /** The commands whose output has the fields of a page. Other pages may show any report. */
    private static final Map<String, List<String>> COMMANDS_OF_PAGE =
            Map.of(
                    "operate/health", List.of("volume list"),
                    "operate/operate", List.of("status", "explain", "volume show missing"),
                    "operate/upgrade", List.of("status"));

    private final Path scratch;
    private final ReleasedManual released;

    ReleasedManualTest(@TempDir Path scratch) throws IOException {
        this.scratch = scratch;
        released = ReleasedManual.read(scratch);
    }

    @Test
    void commandsKeepTheirArgumentsAndOptions() throws IOException {
        String reference = Objects.requireNonNull(released.pages().get("reference/options"));
        assertTrue(ShownCommands.countInReference(reference) > 300);
        assertNothingIsLost(new ShownCommands().brokenInReference(reference));
    }

    @Test
    void commandLinesParse() throws IOException {
        List<String> examples =
                released.pages().values().stream()
                        .flatMap(page -> ShownCommands.examples(page).stream())
                        .toList();
        assertTrue(examples.size() > 100, examples::toString);
        ShownCommands commands = new ShownCommands();
        assertNothingIsLost(
                examples.stream()
                        .filter(line -> !commands.parses(line))
                        .map(line -> "ashlar " + line)
                        .toList());
    }

    @Test
    void routesKeepTheirParametersAndFields() throws IOException {
        Set<String> routes = ShownJson.routes(Json.MAPPER.readTree(released.openApi()));
        assertTrue(routes.contains("GET /v1/cluster 200.version: string"));
        routes.removeAll(
                ShownJson.routes(Json.MAPPER.readTree(Path.of("docs/openapi.json").toFile())));
        assertNothingIsLost(routes);
    }

    @Test
    void theOutputKeepsItsJsonFields() throws IOException {
        create("db", 3);
        site.stop("server-3");
        Set<String> declared = ShownJson.fieldsOfReports();
        Set<String> shown = new TreeSet<>();
        Set<String> lost = new TreeSet<>();
        released.pages()
                .forEach((page, text) -> {
                    Set<String> fields = ShownJson.fieldsOnPage(text);
                    shown.addAll(fields);
                    List<String> commands = COMMANDS_OF_PAGE.get(page);
                    fields.removeAll(commands == null ? declared : printedFields(commands));
                    lost.addAll(fields);
                });
        assertTrue(
                shown.containsAll(
                        List.of(
                                "usableMirrors",
                                "upgradeUnfinished",
                                "points",
                                "hostPaths",
                                "began")),
                shown::toString);
        assertNothingIsLost(lost);
    }

    private Set<String> printedFields(List<String> commands) {
        Set<String> fields = new TreeSet<>();
        for (String command : commands) {
            run(command + " -o json");
            fields.addAll(ShownJson.fieldsInOutput(printed()));
        }
        return fields;
    }

    /** Process tests compare today's pages with the metrics that the daemons export. */
    @Test
    void metricsKeepTheirNames() throws IOException {
        Set<String> lost = new TreeSet<>();
        for (String page : List.of("reference/metrics", "use/api")) {
            Set<String> names = metrics(Objects.requireNonNull(released.pages().get(page)));
            assertFalse(names.isEmpty(), page);
            names.removeAll(metrics(Files.readString(Path.of("docs", page + ".md"))));
            lost.addAll(names);
        }
        assertNothingIsLost(lost);
    }

    /** Returns the names of metrics in the first column of a page's tables. */
    private static Set<String> metrics(String page) {
        return page.lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(row -> METRIC.matcher(row.split("\\|", 3)[1]).results())
                .map(name -> name.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Covers the examples of today's manual too, which the next release will have to keep. */
    @Test
    void javaExamplesAndNamesCompile() throws IOException {
        String pages = String.join("\n\n", released.pages().values());
        List<String> examples = new ArrayList<>();
        JAVA_PARAGRAPH
                .matcher(pages)
                .results()
                .flatMap(paragraph -> JAVA_NAME.matcher(paragraph.group()).results())
                .forEach(name -> examples.add(useOf(name)));
        assertFalse(examples.isEmpty());
        JAVA_BLOCK
                .matcher(pages + Files.readString(Path.of("docs/use/api.md")))
                .results()
                .forEach(block -> examples.add(block.group(1)));
        List<String> broken = new ArrayList<>();
        for (String example : examples) {
            if (!compiles(example)) {
                broken.add(example.lines().findFirst().orElseThrow());
            }
        }
        assertNothingIsLost(broken);
    }

    /** The manual names types, and the method that creates a client from an address. */
    private static String useOf(MatchResult name) {
        return name.group(2) == null
                ? name.group(1) + " value;"
                : "MetadataClient client = %s.%s(\"host:1\");"
                        .formatted(name.group(1), name.group(2));
    }

    private boolean compiles(String statements) throws IOException {
        Path source =
                Files.writeString(
                        scratch.resolve("Example.java"),
                        """
                        import io.ashlar.metadata.api.*;
                        import io.ashlar.metadata.raft.RaftMetadataClient;
                        class Example { void run() throws Exception { %s } }
                        """
                                .formatted(statements));
        return ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                System.getProperty("java.class.path"),
                                source.toString())
                == 0;
    }

    @Test
    void whatThisTreeLacksIsFound() throws IOException {
        String reference =
                """
                ## ashlar volume shrink NAME
                ## ashlar volume etag NAME OTHER
                ## ashlar volume grow NAME
                | `--size SIZE` |  | Was optional. |
                | `--reconnect WHEN` |  | Had a value. |
                | `--fast` |  | Is gone. |
                ## Environment
                """;
        ShownCommands commands = new ShownCommands();
        assertEquals(
                List.of(
                        "ashlar volume shrink",
                        "ashlar volume etag",
                        "ashlar volume grow --reconnect",
                        "ashlar volume grow --fast",
                        "ashlar volume grow --size"),
                commands.brokenInReference(reference));
        assertFalse(commands.parses("volume grow db --size large"));
        assertFalse(compiles("RaftMetadataClient.disconnect();"));
    }

    @Test
    void onlyAnUpgradeStepOfTheNewestReleaseIsAnException() {
        String changelog =
                """
                # Changelog
                ## 2
                | `mentioned` | Is in another table |
                ### Removed
                | `explained` | Use another |
                | `unexplained` | |
                ## 1
                ### Removed
                | `earlier` | Use another |
                """;
        assertEquals(Set.of("explained"), exceptions(changelog));
    }

    private static void assertNothingIsLost(Collection<String> lost) throws IOException {
        Set<String> exceptions = exceptions(Files.readString(Path.of("docs/CHANGELOG.md")));
        assertEquals(
                List.of(),
                lost.stream().filter(item -> !exceptions.contains(item)).toList(),
                "keep these, or give each its upgrade step under 'Removed' in the changelog");
    }

    private static Set<String> exceptions(String changelog) {
        String newest = changelog.split("\n## ", 3)[1];
        return REMOVED_TABLE
                .matcher(newest)
                .results()
                .flatMap(table -> REMOVED_ROW.matcher(table.group()).results())
                .map(row -> row.group(1))
                .collect(Collectors.toSet());
    }
}
