package io.ashlar.ops.cli;

import io.ashlar.ops.machine.cli.ConfigCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates {@code ops/docs/reference/options.md} from the picocli model and the launcher's header
 * comment. Each option is described once, however many commands have it.
 */
public final class OptionsPage {

    private static final String HEAD =
            """
            # Commands and options

            This page is generated from the commands. Each command prints the same descriptions with `--help`.

            - SIZE is a number of bytes, with an optional unit: `512MiB`, `2GiB`, `1TiB`. A rate is a SIZE per second.
            - PERIOD is a whole number with a unit: `30s`, `5min`, `1h`, `1d`, `1w`. A DURATION may also be 0, or a number of seconds without a unit.
            - A command with `--wait` waits by default, unless noted, and accepts `--no-wait`. If the cluster does the work, `--timeout` limits the wait, and implies `--wait`.
              After it, the exit code is 1 and the work continues, except that `snapshot create` keeps no snapshot.
            - If the command itself does the work, as in `backup restore`, `--no-wait` leaves it to a background process, and prints a temporary
              directory. That gets the files `output`, `errors` and finally `exit-code`. The process ends with its container or systemd unit.
            - Times name their zone: `Z` and `UTC` mean UTC, and a local time has an offset, as in `14:00:00 UTC+02:00`.

            """;

    /** Matches a description that ends with its default in parentheses. */
    private static final Pattern NAMED_DEFAULT =
            Pattern.compile("(.*?) \\(default: ([^()]+)\\)\\.");

    /** Parts of descriptions that the page states once for all options. */
    private static final String INHERITED =
            " for a new volume; a clone or a restored volume inherits it";

    private static final String WAITS = " This is the default.";

    /** Matches an environment variable in the launcher's header comment. */
    private static final Pattern VARIABLE = Pattern.compile("#   ([A-Z0-9_]{4,}) +(.*)");

    /** An option that this many commands have is described before the commands. */
    private static final int SHARED_BY = 3;

    /** An option as the page describes it. Commands share it if all of this is equal. */
    private record Option(String name, String synopsis, String description) {}

    private final StringBuilder page = new StringBuilder(HEAD);
    private final Set<Option> shared = new LinkedHashSet<>();

    /** The command under which each of the other options is described. */
    private final Map<Option, CommandSpec> describedUnder = new HashMap<>();

    private OptionsPage() {}

    static String text() {
        OptionsPage page = new OptionsPage();
        CommandLine ashlar = ashlar();
        List<CommandSpec> commands = subcommands(ashlar).toList();
        page.globalOptions(ashlar.getCommandSpec());
        page.sharedOptions(commands);
        commands.forEach(page::command);
        page.variables();
        return page.page.toString();
    }

    /**
     * Returns the commands that these arguments need, or all commands if there are none. Variables
     * in the descriptions are not interpolated.
     */
    public static CommandLine ashlar(String... arguments) {
        return CommandRunner.commands(arguments).setInterpolateVariables(false);
    }

    private static Stream<CommandSpec> subcommands(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .filter(command -> !command.getCommandName().equals("help"))
                .flatMap(command ->
                        Stream.concat(Stream.of(command.getCommandSpec()), subcommands(command)));
    }

    private void globalOptions(CommandSpec ashlar) {
        page.append("## Every command\n\n");
        ConfigCommands.inOrder(ashlar).stream()
                .filter(option -> !option.hidden())
                .map(OptionsPage::describe)
                .forEach(this::item);
    }

    /** Of several options with one name, only the one that most commands have can be shared. */
    private void sharedOptions(List<CommandSpec> commands) {
        page.append("\n## Shared options\n\nEach command below names those that it accepts. ");
        page.append(
                "Clones and restored volumes inherit the settings from `--mirrors` to `--compression`.\n\n");
        List<Option> all = commands.stream().flatMap(OptionsPage::options).toList();
        for (Option option : all) {
            int uses = Collections.frequency(all, option);
            long namesakes =
                    all.stream().filter(other -> other.name().equals(option.name())).count();
            if (uses >= SHARED_BY && 2L * uses > namesakes && shared.add(option)) {
                item(option);
            }
        }
    }

    private void command(CommandSpec command) {
        List<Option> options = options(command).toList();
        if (options.isEmpty() && !command.subcommands().isEmpty()) {
            return;
        }
        page.append("\n## %s%s\n\n".formatted(command.qualifiedName(), arguments(command)));
        page.append(plain(String.join(" ", command.usageMessage().description()))).append('\n');
        if (!options.isEmpty()) {
            page.append('\n');
        }
        Map<String, List<String>> elsewhere = new LinkedHashMap<>();
        for (Option option : options) {
            placeOf(option, command)
                    .ifPresentOrElse(
                            place ->
                                    elsewhere
                                            .computeIfAbsent(place, _ -> new ArrayList<>())
                                            .add(option.name()),
                            () -> item(option));
        }
        elsewhere.forEach((place, names) ->
                page.append("- %s: `%s`.\n".formatted(place, String.join("`, `", names))));
    }

    /** Returns where the page has described an option, or nothing if this command is the first. */
    private Optional<String> placeOf(Option option, CommandSpec command) {
        if (shared.contains(option)) {
            return Optional.of("Shared");
        }
        return Optional.ofNullable(describedUnder.putIfAbsent(option, command))
                .map(first ->
                        "As for `" + first.qualifiedName().substring("ashlar ".length()) + "`");
    }

    /** The page's introduction describes {@code --no-wait}. */
    private static Stream<Option> options(CommandSpec command) {
        return ConfigCommands.inOrder(command).stream()
                .filter(option -> own(option) && !option.longestName().equals("--no-wait"))
                .map(OptionsPage::describe);
    }

    /** Returns whether an option is visible and specific to its command. */
    private static boolean own(OptionSpec option) {
        return !option.hidden()
                && !option.inherited()
                && !option.usageHelp()
                && !option.versionHelp();
    }

    private static String arguments(CommandSpec spec) {
        return spec.positionalParameters().stream()
                .filter(argument -> !argument.hidden())
                .map(PositionalParamSpec::paramLabel)
                .map(label -> " " + label)
                .collect(Collectors.joining());
    }

    /** Strips the picocli variable that wraps the names of the help and version options. */
    static List<String> names(OptionSpec option) {
        return Stream.of(option.names())
                .map(name -> name.replaceAll("\\$\\{[^:]*:-([^}]*)}", "$1"))
                .toList();
    }

    private static Option describe(OptionSpec option) {
        String fallback = option.defaultValue() == null ? "" : option.defaultValue();
        String what = String.join(" ", option.description()).replace("${DEFAULT-VALUE}", fallback);
        if (option.completionCandidates() != null) {
            what =
                    what.replace(
                            "${COMPLETION-CANDIDATES}",
                            String.join(", ", option.completionCandidates()));
        }
        Matcher named = NAMED_DEFAULT.matcher(what.replace(INHERITED, ""));
        if (named.matches()) {
            what = "%s. Default: %s.".formatted(named.group(1), named.group(2));
        } else if (option.longestName().equals("--wait")) {
            what = what.endsWith(WAITS) ? what.replace(WAITS, "") : what + " Default: off.";
        } else if (option.required()) {
            what += " Required.";
        }
        String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        return new Option(
                option.longestName(), String.join("`, `", names(option)) + value, plain(what));
    }

    private void item(Option option) {
        item(option.synopsis(), option.description());
    }

    private void item(String term, String description) {
        page.append("- `%s`: %s\n".formatted(term, description));
    }

    private static String plain(String text) {
        return text.replace("${sys:user.home}", "~")
                .replace("${sys:user.name}", "the current user")
                .strip();
    }

    private void variables() {
        page.append("\n## Environment\n\n");
        item("ASHLAR_TLS", "the directory of the certificates, as for `--tls`");
        item("ASHLAR_LOGIN", "the file in which `ashlar login` saves the token");
        item("ASHLAR_TOKEN", "the token that `ashlar login` saves");
        try {
            for (String line : Files.readAllLines(Path.of("bin", "ashlar"))) {
                Matcher variable = VARIABLE.matcher(line);
                if (variable.matches()) {
                    item(variable.group(1), variable.group(2));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
