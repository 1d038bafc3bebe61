package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What the repository's pages name is there: pages and headings, commands, options, classes. */
class PagesTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    /** A block of code, or a span of it in a line. */
    private static final Pattern CODE = Pattern.compile("(?s)```\\w*\n(.*?)```|`([^`]+)`");

    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");

    /** Whatever it is called by, alone on a line. */
    private static final Pattern COMMAND = Pattern.compile("^\\s*(?:[\\w/]*/)?ashlar (.*)");

    private static final Pattern ASHLAR = Pattern.compile("(?:^|[\\s/=(])ashlar( .*)");
    private static final Pattern OPTION = Pattern.compile("(?<!\\S)(--[a-z][a-z-]+)");
    private static final Pattern FILE =
            Pattern.compile("(?<!\\S)((?:ops|dataplane|metadata|common|\\.ci)/[\\w./-]+)");
    private static final Pattern CLASS = Pattern.compile("([A-Z][a-z]+[A-Z]\\w*)(?:[.#]\\w+)?");

    /** In comments: the name of a page, and one of its headings. */
    private static final Pattern REFERENCE = Pattern.compile("([\\w-]+)\\.md, \"([^\"]+)\"");

    private final Map<Path, String> pages = new TreeMap<>();
    private final List<String> wrong = new ArrayList<>();

    @BeforeEach
    void read() throws IOException {
        for (Path page : files(".md")) {
            pages.put(page, Files.readString(page));
        }
        assertTrue(pages.size() > 10, pages.keySet()::toString);
    }

    @Test
    void theQemuExampleDiscardsAndPausesTheGuestWhenFull() {
        String recipes =
                String.join(
                        "\n",
                        groups(BLOCK, pages.getOrDefault(ROOT.resolve("ops/docs/clients.md"), "")));
        assertTrue(recipes.contains("discard=unmap") && !recipes.contains("werror"), recipes);
    }

    @Test
    void linksLeadToPagesAndHeadings() {
        pages.forEach((page, text) -> {
            for (String link : groups(LINK, withoutCode(text))) {
                if (!link.contains("://")) {
                    check(page, link);
                }
            }
        });
        assertEquals(List.of(), wrong);
    }

    private void check(Path page, String link) {
        String[] parts = link.split("#", 2); // the page, the heading
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        boolean there =
                parts.length == 1
                        ? Files.exists(target)
                        : anchors(pages.getOrDefault(target, "")).contains(parts[1]);
        if (!there) {
            wrong.add(ROOT.relativize(page) + ": " + link);
        }
    }

    /** As forges make them of headings. */
    private static Set<String> anchors(String text) {
        return groups(HEADING, text).stream()
                .map(heading ->
                        heading.toLowerCase(Locale.ROOT)
                                .replaceAll("[^\\w\\- ]", "")
                                .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    @Test
    void commentsNameHeadingsThatAreThere() throws IOException {
        Map<String, Set<String>> headings = new TreeMap<>();
        pages.forEach((page, text) ->
                headings.computeIfAbsent(
                                page.getFileName().toString().replace(".md", ""),
                                _ -> new HashSet<>())
                        .addAll(groups(HEADING, text)));
        for (Path source : files(".java")) {
            String text = Files.readString(source).replaceAll("\\s+\\*?\\s*", " ");
            REFERENCE
                    .matcher(text)
                    .results()
                    .filter(r -> !headings.getOrDefault(r.group(1), Set.of()).contains(r.group(2)))
                    .forEach(r -> wrong.add(ROOT.relativize(source) + ": " + r.group()));
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void commandsAndTheirOptionsAreThere() {
        CommandLine ashlar = OptionsPage.ashlar();
        eachLineOfCode((page, line) -> {
            for (String words : groups(ASHLAR, line)) {
                checkCommand(page, ashlar, words.strip());
            }
        });
        assertEquals(List.of(), wrong);
    }

    private void checkCommand(Path page, CommandLine ashlar, String words) {
        CommandLine command = ashlar;
        List<String> unknown = new ArrayList<>();
        for (String word : Pattern.compile("\\s+").splitAsStream(words).toList()) {
            if (word.startsWith("--")) {
                String name = word.replaceFirst("[=\\]].*", "");
                if (command.getCommandSpec().findOption(name) == null) {
                    unknown.add(name);
                }
            } else if (command.getSubcommands().containsKey(word)) {
                command = command.getSubcommands().get(word);
            } else if (command.getParent() == null && word.matches("[a-z]+")) {
                unknown.add(word);
            }
            if (word.endsWith(";") || word.equals("|")) {
                break;
            }
        }
        if (!unknown.isEmpty()) {
            wrong.add("%s: %s in 'ashlar %s'".formatted(ROOT.relativize(page), unknown, words));
        }
    }

    /** In a block they are whole: the parser finds nothing wrong or missing. */
    @Test
    void commandsInBlocksAreUnderstood() {
        List<String> understood = new ArrayList<>();
        pages.forEach((page, text) ->
                groups(BLOCK, text).stream()
                        .flatMap(block -> Arrays.stream(block.split("[\n;]")))
                        .flatMap(line -> groups(COMMAND, line).stream())
                        .forEach(words -> {
                            try {
                                OptionsPage.ashlar().parseArgs(arguments(words));
                                understood.add(words);
                            } catch (CommandLine.ParameterException e) {
                                wrong.add(ROOT.relativize(page) + ": " + e.getMessage());
                            }
                        }));
        assertEquals(List.of(), wrong);
        assertTrue(understood.size() > 10, understood::toString);
    }

    /** With an address where the reader has to put one, and without the dots for what he has. */
    private static String[] arguments(String words) {
        return Pattern.compile("\\s+")
                .splitAsStream(words.strip())
                .filter(word -> !word.equals("..."))
                .map(word -> word.replaceAll("HOST:PORT|SERVERS", "host:1"))
                .toArray(String[]::new);
    }

    /** Options that are named alone are those of some command, or of a program in {@code ops}. */
    @Test
    void optionsThatAreNamedAloneAreThere() throws IOException {
        StringBuilder known = new StringBuilder(OptionsPage.text());
        try (Stream<Path> programs = Files.walk(ROOT.resolve("ops"), 2)) {
            for (Path program : programs.filter(Files::isExecutable).toList()) {
                if (Files.isRegularFile(program)) {
                    known.append(Files.readString(program));
                }
            }
        }
        eachLineOfCode((page, line) -> {
            if (line.startsWith("--") || line.startsWith("ops/")) {
                for (String option : groups(OPTION, line)) {
                    if (!known.toString().contains(option)) {
                        wrong.add(ROOT.relativize(page) + ": " + option);
                    }
                }
            }
        });
        assertEquals(List.of(), wrong);
    }

    @Test
    void filesAndClassesAreThere() throws IOException {
        Set<String> classes = new HashSet<>();
        Pattern type = Pattern.compile("\\b(?:class|record|interface|enum|message) (\\w+)");
        for (String ending : List.of(".java", ".proto")) {
            for (Path source : files(ending)) {
                classes.addAll(groups(type, Files.readString(source)));
            }
        }
        eachLineOfCode((page, line) -> {
            for (String file : groups(FILE, line)) {
                if (!file.contains("/target/") && !Files.exists(ROOT.resolve(file))) {
                    wrong.add(ROOT.relativize(page) + ": " + file);
                }
            }
            var name = CLASS.matcher(line);
            if (name.matches() && !classes.contains(name.group(1))) {
                wrong.add(ROOT.relativize(page) + ": " + line);
            }
        });
        assertEquals(List.of(), wrong);
    }

    private interface Reader {
        void read(Path page, String line);
    }

    private void eachLineOfCode(Reader reader) {
        pages.forEach((page, text) ->
                CODE.matcher(text)
                        .results()
                        .map(code -> code.group(1) == null ? code.group(2) : code.group(1))
                        .flatMap(code -> Arrays.stream(code.split("\n")))
                        .forEach(line -> reader.read(page, line)));
    }

    private static String withoutCode(String text) {
        return CODE.matcher(text).replaceAll("");
    }

    private static List<String> groups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map((MatchResult r) -> r.group(1)).toList();
    }

    /** Of the repository, built ones left out. */
    private static List<Path> files(String ending) throws IOException {
        try (Stream<Path> all = Files.walk(ROOT)) {
            return all.filter(file -> file.toString().endsWith(ending))
                    .filter(file ->
                            !ROOT.relativize(file).toString().matches("(.*/)?(target|\\.git)/.*"))
                    .toList();
        }
    }
}
