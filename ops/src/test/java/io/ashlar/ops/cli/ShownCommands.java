package io.ashlar.ops.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Compares the commands that a release's manual shows with those of this tree. */
final class ShownCommands {

    /** A section of the command reference: the command's words, its arguments and its options. */
    private static final Pattern SECTION =
            Pattern.compile(
                    "(?m)^## (?:Every command|ashlar)((?: [a-z-]+(?!\\S))*)(.*)\n((?s).*?)(?=^## )");

    /** An option's names, the label of its value, and the rest of its table row or list item. */
    private static final Pattern OPTION =
            Pattern.compile("(?m)^[|-] `(-[\\w-]+(?:`, `-[\\w-]+)*)( [^`]+)?`(.*)");

    private static final Pattern REQUIRED = Pattern.compile("^ \\| required \\|| Required\\.$");
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");

    /** The tutorial of replication calls the command lines of its two sites "a" and "b". */
    private static final Pattern EXAMPLE =
            Pattern.compile(
                    "(?m)^ *(?:\\$ [ab]|(?:\\$ )?(?:[\\w/]*/)?ashlar) (.*?)(?: (?:[|#&]|\\d?>).*|;.*)?$");

    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    private final CommandLine ashlar = OptionsPage.ashlar();

    /** Returns each command and option of a reference that a caller can no longer use. */
    List<String> brokenInReference(String reference) {
        List<String> broken = new ArrayList<>();
        for (MatchResult section : SECTION.matcher(reference).results().toList()) {
            String name = section.group(1);
            find(name)
                    .filter(command -> accepts(command, section.group(2)))
                    .ifPresentOrElse(
                            command ->
                                    brokenOptions(command, section.group(3))
                                            .forEach(option ->
                                                    broken.add("ashlar" + name + " " + option)),
                            () -> broken.add("ashlar" + name));
        }
        return broken;
    }

    static long countInReference(String reference) {
        return SECTION.matcher(reference)
                .results()
                .flatMap(section -> OPTION.matcher(section.group(3)).results())
                .count();
    }

    private Optional<CommandSpec> find(String name) {
        Optional<CommandLine> command = Optional.of(ashlar);
        for (String word : words(name)) {
            command = command.map(parent -> parent.getSubcommands().get(word));
        }
        return command.map(CommandLine::getCommandSpec);
    }

    private static boolean accepts(CommandSpec command, String arguments) {
        int count = words(arguments).size();
        return command.positionalParameters().size() >= count
                && command.positionalParameters().stream().filter(ArgSpec::required).count()
                        <= count;
    }

    /**
     * Returns the options that are gone, take another number of values, or have become required.
     */
    private static List<String> brokenOptions(CommandSpec command, String section) {
        List<String> broken = new ArrayList<>();
        List<OptionSpec> newlyRequired =
                new ArrayList<>(
                        command.options().stream()
                                .filter(option -> option.required() && option.group() == null)
                                .toList());
        Map<String, OptionSpec> options = new HashMap<>();
        command.options()
                .forEach(option ->
                        OptionsPage.names(option).forEach(name -> options.put(name, option)));
        for (MatchResult shown : OPTION.matcher(section).results().toList()) {
            for (String name : shown.group(1).split("`, `", -1)) {
                OptionSpec option = options.get(name);
                if (option == null || !option.arity().contains(shown.group(2) == null ? 0 : 1)) {
                    broken.add(name);
                } else if (REQUIRED.matcher(shown.group(3)).find()) {
                    newlyRequired.remove(option);
                }
            }
        }
        newlyRequired.forEach(option -> broken.add(option.longestName()));
        return broken;
    }

    /** Returns the command lines in a page's code blocks, without the word "ashlar". */
    static List<String> examples(String page) {
        return BLOCK.matcher(page)
                .results()
                .flatMap(block -> EXAMPLE.matcher(block.group(1)).results())
                .map(line -> line.group(1))
                .toList();
    }

    boolean parses(String example) {
        String line =
                example.replaceAll("\\$\\(\\(.*?\\)\\)|\\$\\w+", "1")
                        .replaceAll("HOST:PORT|SERVERS", "host:1")
                        .replace(" ...", "");
        try {
            ashlar.parseArgs(words(line).toArray(String[]::new));
            return true;
        } catch (CommandLine.ParameterException _) {
            return false;
        }
    }

    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> word.group().replaceAll("^['\"]|['\"]$", ""))
                .toList();
    }
}
