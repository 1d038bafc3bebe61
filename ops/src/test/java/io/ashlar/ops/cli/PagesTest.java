package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks that the links, commands, options, files and classes named in the pages exist. */
class PagesTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path MANUAL = ROOT.resolve("ops/docs");

    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    /** A fenced code block or an inline code span. */
    private static final Pattern CODE = Pattern.compile("(?s)```\\w*\n(.*?)```|`([^`]+)`");

    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");

    /** A line that runs {@code ashlar}, under any path. */
    private static final Pattern COMMAND = Pattern.compile("^\\s*(?:[\\w/]*/)?ashlar (.*)");

    private static final Pattern ASHLAR = Pattern.compile("(?:^|[\\s/=(])ashlar( .*)");

    /** A platform's tool, whose argument "ashlar" is a release, a namespace or a storage type. */
    private static final Pattern PLATFORM_TOOL =
            Pattern.compile("^\\s*(?:helm|kubectl|pvesm) .*?(?: -- |$)");

    private static final Pattern OPTION = Pattern.compile("(?<!\\S)(--[a-z][a-z-]+)");

    /** A path in the repository. "ops/sec" is a unit in qemu-io's output. */
    private static final Pattern FILE =
            Pattern.compile(
                    "(?<!\\S)(?!ops/sec\\))((?:ops|dataplane|metadata|common|\\.ci)/[\\w./-]+)");

    private static final Pattern CLASS = Pattern.compile("([A-Z][a-z]+[A-Z]\\w*)(?:[.#]\\w+)?");

    /** A page's path, with an anchor or with a quoted heading before or after it. */
    private static final Pattern REFERENCE =
            Pattern.compile(
                    "(?:\"(?<before>[^\"]+)\" in )?(?<![\\w/-])(?<page>[\\w/-]+\\.md)\\b"
                            + "(?:#(?<anchor>[\\w-]+)|\"?, \"(?<after>[A-Z][^\"]+)\")?");

    /** A line break, with the marker that continues a comment. */
    private static final Pattern LINE_BREAK = Pattern.compile("\n\\s*(?:\\*|//|#)? *");

    /** Build output, and the NBD project's specification. */
    private static final Pattern FOREIGN_PAGE = Pattern.compile(".*target/.*|doc/proto\\.md");

    /** The changelog's table of what a release has removed, which is in its first column. */
    private static final Pattern REMOVED = Pattern.compile("(?ms)^### Removed$.*?(?=^#|\\z)");

    private final Map<Path, String> pages = new TreeMap<>();
    private final List<String> wrong = new ArrayList<>();

    @BeforeEach
    void read() throws IOException {
        for (Path page : files(".md")) {
            pages.put(page, Files.readString(page));
        }
        pages.computeIfPresent(MANUAL.resolve("CHANGELOG.md"), (_, text) -> withoutRemoved(text));
        assertTrue(pages.size() > 10, pages.keySet()::toString);
    }

    private static String withoutRemoved(String changelog) {
        return REMOVED.matcher(changelog)
                .replaceAll(table ->
                        Matcher.quoteReplacement(table.group().replaceAll("(?m)^\\|[^|]*", "")));
    }

    @Test
    void theQemuExampleDiscardsAndPausesTheGuestWhenFull() {
        String recipes =
                String.join(
                        "\n",
                        groups(BLOCK, pages.getOrDefault(MANUAL.resolve("use/clients.md"), "")));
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

    /** The anchors that GitHub and similar sites generate for a page's headings. */
    private static Set<String> anchors(String text) {
        return groups(HEADING, text).stream()
                .map(heading ->
                        heading.toLowerCase(Locale.ROOT)
                                .replaceAll("[^\\w\\- ]", "")
                                .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    /** Covers comments, messages, units, charts, scripts and tests. */
    @Test
    void pagesAndHeadingsNamedInSourcesExist() throws IOException {
        for (Path source : files("")) {
            String text = Files.readString(source, StandardCharsets.ISO_8859_1);
            if (text.contains(".md") && !text.contains("\0") && !pages.containsKey(source)) {
                brokenReferences(text).forEach(r -> wrong.add(ROOT.relativize(source) + ": " + r));
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void aWrongChapterOrHeadingIsFound() {
        for (String reference :
                List.of(
                        "see volumes%s",
                        "file:/usr/share/doc/ashlar/nvme%s",
                        "use/volumes%s#missing",
                        "(protocol%s,\n * \"Missing\")",
                        "\"Missing\" in ops/docs/use/volumes%s")) {
            assertEquals(1, brokenReferences(reference.formatted(".md")).size(), reference);
        }
    }

    private List<String> brokenReferences(String source) {
        return REFERENCE
                .matcher(LINE_BREAK.matcher(source).replaceAll(" "))
                .results()
                .filter(r -> !FOREIGN_PAGE.matcher(r.group("page")).matches() && !exists(r))
                .map(MatchResult::group)
                .toList();
    }

    /** A path starts at the manual or at the repository. A design page needs only its name. */
    private boolean exists(MatchResult reference) {
        String path = reference.group("page");
        String anchor = reference.group("anchor");
        List<String> headings =
                Stream.of("before", "after")
                        .map(reference::group)
                        .filter(Objects::nonNull)
                        .toList();
        return Stream.of(
                        MANUAL.resolve(path.replaceFirst(".*(docs|doc/ashlar)/", "")),
                        MANUAL.resolve("internals").resolve(path),
                        ROOT.resolve(path))
                .flatMap(page -> Stream.ofNullable(pages.get(page)))
                .anyMatch(text ->
                        groups(HEADING, text).containsAll(headings)
                                && (anchor == null || anchors(text).contains(anchor)));
    }

    @Test
    void commandsAndTheirOptionsExist() {
        CommandLine ashlar = OptionsPage.ashlar();
        eachLineOfCode((page, line) -> {
            for (String words : groups(ASHLAR, PLATFORM_TOOL.matcher(line).replaceFirst(""))) {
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

    /** Commands in code blocks are complete, so the real parser must accept them. */
    @Test
    void commandsInBlocksParse() {
        CommandLine ashlar = OptionsPage.ashlar();
        List<String> understood = new ArrayList<>();
        pages.forEach((page, text) ->
                groups(BLOCK, text).stream()
                        .flatMap(block -> Arrays.stream(block.split("[\n;]")))
                        .flatMap(line -> groups(COMMAND, line).stream())
                        .forEach(words -> {
                            try {
                                String[] arguments = arguments(words);
                                ashlar.parseArgs(arguments);
                                understood.add(words);
                            } catch (CommandLine.ParameterException e) {
                                wrong.add(ROOT.relativize(page) + ": " + e.getMessage());
                            }
                        }));
        assertEquals(List.of(), wrong);
        assertTrue(understood.size() > 10, understood::toString);
    }

    /** Splits a command line, replaces address placeholders and drops ellipses. */
    private static String[] arguments(String words) {
        return Pattern.compile("\\s+")
                .splitAsStream(words.strip())
                .filter(word -> !word.equals("..."))
                .map(word -> word.replaceAll("HOST:PORT|SERVERS", "host:1"))
                .toArray(String[]::new);
    }

    /** An option named without a command must belong to a command or a script. */
    @Test
    void optionsNamedWithoutACommandExist() throws IOException {
        StringBuilder known = new StringBuilder(OptionsPage.text());
        known.append(Files.readString(ROOT.resolve(".ci/release")));
        try (Stream<Path> programs = Files.walk(ROOT.resolve("ops"), 2)) {
            for (Path program : programs.filter(Files::isExecutable).toList()) {
                if (Files.isRegularFile(program)) {
                    known.append(Files.readString(program));
                }
            }
        }
        for (Path program : files(ROOT.resolve("ops/testing"), "main.py")) {
            known.append(Files.readString(program));
        }
        eachLineOfCode((page, line) -> {
            if (line.startsWith("--") || line.startsWith("ops/")) {
                for (String option : groups(OPTION, line)) {
                    if (known.indexOf(option) < 0) {
                        wrong.add(ROOT.relativize(page) + ": " + option);
                    }
                }
            }
        });
        assertEquals(List.of(), wrong);
    }

    @Test
    void filesAndClassesExist() throws IOException {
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

    /** The repository's files with this suffix, excluding build output. */
    private static List<Path> files(String ending) throws IOException {
        return files(ROOT, ending);
    }

    /** Does not enter build directories, where other tests create and delete files meanwhile. */
    private static List<Path> files(Path directory, String ending) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (name.endsWith(ending) && Files.isRegularFile(entry)) {
                    found.add(entry);
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                        && !name.matches("target|__pycache__|\\.(?!ci).*")) {
                    found.addAll(files(entry, ending));
                }
            }
        }
        return found;
    }
}
