package io.ashlar.ops.cli.config;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * A configuration file with one {@code NAME = VALUE} per line, where NAME is a command-line option
 * without its dashes. {@code #} starts a comment. A repeatable option may have several lines.
 */
public record OptionsFile(TextFile file, List<Line> lines) {

    private static final Pattern COMMENT = Pattern.compile("(^| )#.*");
    private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"");
    private static final Pattern STRAY_QUOTE = Pattern.compile("^[\"'\\p{Pi}]");
    private static final Pattern SEMICOLON = Pattern.compile(" ;|; |;$");

    /** Matches a comma, except inside the name of a file in an absolute path. */
    private static final Pattern LIST = Pattern.compile(",[ /]|^[^/].*,");

    private static final int MAX_EDIT_DISTANCE = 2;

    /**
     * One option in the file.
     *
     * @param number the line number, starting at 1
     * @param name the option's name, in lower case and without leading dashes
     * @param value the option's value, without enclosing quotes
     * @param quoted whether it had them, so that it is meant literally
     */
    public record Line(int number, String name, String value, boolean quoted) {

        String argument() {
            return "--" + name + "=" + value;
        }
    }

    /**
     * Reads a file.
     *
     * @throws StorageException {@code INVALID} naming the first malformed line
     */
    public static OptionsFile read(Path path) {
        TextFile file = TextFile.read(path);
        List<Line> lines = new ArrayList<>();
        for (int i = 0; i < file.lines().size(); i++) {
            String text = COMMENT.matcher(file.lines().get(i)).replaceFirst("").strip();
            if (!text.isEmpty()) {
                lines.add(line(file, i + 1, text));
            }
        }
        return new OptionsFile(file, lines);
    }

    private static Line line(TextFile file, int number, String text) {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw file.wrong(number, "is not 'NAME = VALUE': '" + text + "'");
        }
        String name = text.substring(0, equals).strip().replaceFirst("^-+", "");
        String value = text.substring(equals + 1).strip();
        boolean quoted = QUOTED.matcher(value).matches();
        if (quoted) {
            value = value.substring(1, value.length() - 1);
        }
        return new Line(number, name.toLowerCase(Locale.ROOT).replace('_', '-'), value, quoted);
    }

    /** Returns the model of a subcommand, which must exist. */
    public static CommandSpec command(CommandLine root, String name) {
        return Objects.requireNonNull(root.getSubcommands().get(name)).getCommandSpec();
    }

    /** Returns the first value of an option in the file. */
    public Optional<String> value(String name) {
        return lines.stream().filter(line -> line.name.equals(name)).map(Line::value).findFirst();
    }

    /**
     * Returns the reasons why {@code command} would refuse this file, each with its line.
     *
     * @param root the command tree, which parses the values and keeps them
     */
    public List<String> mistakes(CommandLine root, String command) {
        List<String> wrong = wrongLines(root, command);
        if (!wrong.isEmpty()
                || !(command(root, command).userObject() instanceof CheckedOptions options)) {
            return wrong;
        }
        root.parseArgs(
                Stream.concat(Stream.of(command), lines.stream().map(Line::argument))
                        .toArray(String[]::new));
        return options.refusals().stream().map(this::describe).toList();
    }

    private String describe(CheckedOptions.Refusal refusal) {
        return lines.stream()
                .filter(line -> refusal.option().equals(Optional.of(line.name)))
                .findFirst()
                .map(line ->
                        file.wrong(line.number, "is refused: " + refusal.reason()).getMessage())
                .orElse(file.path() + ": " + refusal.reason());
    }

    private List<String> wrongLines(CommandLine root, String command) {
        CommandSpec spec = command(root, command);
        Map<String, Integer> seen = new HashMap<>();
        List<String> mistakes = new ArrayList<>();
        for (Line line : lines) {
            Optional<OptionSpec> option = option(spec, line.name);
            Optional<Integer> before = Optional.ofNullable(seen.put(line.name, line.number));
            Optional<String> mistake =
                    option.isEmpty()
                            ? Optional.of(unknown(spec, line.name))
                            : before.filter(_ -> !option.get().isMultiValue())
                                    .map(first ->
                                            "gives " + line.name + " again, after line " + first)
                                    .or(() -> ambiguous(option.get(), line))
                                    .or(() -> wrongValue(root, command, line));
            mistake.ifPresent(
                    why -> mistakes.add(String.valueOf(file.wrong(line.number, why).getMessage())));
        }
        return mistakes;
    }

    /** Finds the syntax of other configuration formats, which would become part of the value. */
    private static Optional<String> ambiguous(OptionSpec option, Line line) {
        if (line.value.isBlank()) {
            return Optional.of("has no value: give one, or remove the line");
        }
        if (line.quoted) {
            return Optional.empty();
        }
        if (STRAY_QUOTE.matcher(line.value).find()) {
            return Optional.of(
                    "has a quote that would be part of the value: use a pair of double quotes, or none");
        }
        String literal = ", or put the value in double quotes if it is meant literally";
        if (SEMICOLON.matcher(line.value).find()) {
            return Optional.of("has a ';': start a comment with '#'" + literal);
        }
        return option.isMultiValue()
                        && option.splitRegex().isEmpty()
                        && LIST.matcher(line.value).find()
                ? Optional.of("has a list: give each value its own line" + literal)
                : Optional.empty();
    }

    private static Optional<OptionSpec> option(CommandSpec spec, String name) {
        return Optional.ofNullable(spec.findOption("--" + name)).filter(OptionsFile::allowedInFile);
    }

    /**
     * Returns whether a file may set this option. Help, version, output format and config are
     * excluded.
     */
    public static boolean allowedInFile(OptionSpec option) {
        return !option.usageHelp()
                && !option.versionHelp()
                && !option.longestName().equals(ConfigOption.NAME)
                && !option.longestName().equals("--output");
    }

    private static String unknown(CommandSpec spec, String name) {
        return "has '"
                + name
                + "', which is not an option of "
                + spec.qualifiedName()
                + spec.options().stream()
                        .filter(OptionsFile::allowedInFile)
                        .map(option -> option.longestName().substring(2))
                        .filter(known -> distance(known, name) <= MAX_EDIT_DISTANCE)
                        .min(Comparator.comparingInt(known -> distance(known, name)))
                        .map(known -> "; did you mean '" + known + "'?")
                        .orElse("; see '" + spec.qualifiedName() + " --help'");
    }

    /** Returns the Levenshtein distance. */
    private static int distance(String from, String to) {
        int[] row = new int[to.length() + 1];
        Arrays.setAll(row, i -> i);
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int changed = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }

    private static Optional<String> wrongValue(CommandLine root, String command, Line line) {
        try {
            root.parseArgs(command, line.argument());
            return Optional.empty();
        } catch (MissingParameterException e) {
            return Optional.empty(); // this value was accepted; only other options are missing
        } catch (ParameterException e) {
            return Optional.of("has a wrong value: " + e.getMessage());
        }
    }

    /**
     * Adds the options from the {@code --config} file to the arguments. An option that is already
     * among the arguments takes precedence.
     *
     * @throws StorageException {@code INVALID} naming the first invalid line
     */
    public static String[] expand(CommandLine root, String... arguments) {
        List<String> given = List.of(arguments);
        int command = 0;
        while (command < given.size() && !root.getSubcommands().containsKey(given.get(command))) {
            command++;
        }
        Optional<Path> path = ConfigOption.in(given);
        if (path.isEmpty() || command == given.size()) {
            return arguments;
        }
        String name = given.get(command);
        OptionsFile file = read(path.get());
        file.wrongLines(root, name).stream()
                .findFirst()
                .ifPresent(mistake -> {
                    throw new StorageException(ErrorCode.INVALID, mistake);
                });
        CommandSpec spec = command(root, name);
        List<String> all = new ArrayList<>(given.subList(0, command + 1));
        for (Line line : file.lines) {
            if (option(spec, line.name).stream().noneMatch(option -> isGiven(option, given))) {
                all.add(line.argument());
            }
        }
        all.addAll(given.subList(command + 1, given.size()));
        return all.toArray(String[]::new);
    }

    private static boolean isGiven(OptionSpec option, List<String> arguments) {
        return Arrays.stream(option.names())
                .anyMatch(name ->
                        arguments.stream()
                                .anyMatch(
                                        word -> word.equals(name) || word.startsWith(name + "=")));
    }
}
