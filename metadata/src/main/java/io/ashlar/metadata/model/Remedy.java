package io.ashlar.metadata.model;

import io.ashlar.common.config.ShellWord;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An action against a problem, with its arguments. The command line prints it as a command, and the
 * console shows a button or a link.
 *
 * <p>Released records, older leaders and stored failures have only a message. The quoted command is
 * therefore also how a remedy is transferred: {@link #toString} writes it, and {@link #allIn} reads
 * it. A message that may quote text from elsewhere must first pass {@link #keepOnlyLast}.
 */
public record Remedy(Action action, List<String> arguments) {

    private static final Pattern PARAMETER = Pattern.compile("NAME|NUMBER|PATH");

    /** The actions with their commands. Their names appear in JSON. */
    public enum Action {
        DRAIN_SERVER("server drain NAME"),
        UNDRAIN_SERVER("server undrain NAME"),
        REMOVE_SERVER("server remove NAME"),
        EXIT_MAINTENANCE("server maintenance exit NAME"),
        DRAIN_DEVICE("device drain NAME PATH"),
        UNDRAIN_DEVICE("device undrain NAME PATH"),
        REMOVE_DEVICE("device remove NAME PATH"),
        FINISH_REWRITE("rewrite finish NAME"),
        UNDO_REWRITE("rewrite undo NAME"),
        FLATTEN("volume flatten NAME"),
        SET_MIN_COPIES("volume set NAME --min-copies NUMBER"),
        REJOIN("replication rejoin NAME"),
        RUN_BACKUP("backup run NAME"),
        EXPLAIN("explain NAME"),
        SHOW_SPACE("df");

        private final String command;
        private final Pattern printed;

        Action(String words) {
            command = "'ashlar " + words + "'";
            printed =
                    Pattern.compile(
                            command.replace("NAME", "(\\w[\\w.~-]*)")
                                    .replace("NUMBER", "(\\d+)")
                                    .replace("PATH", "(" + ShellWord.PATTERN + ")"));
        }

        public Remedy on(Object... arguments) {
            return new Remedy(this, Stream.of(arguments).map(String::valueOf).toList());
        }

        /** The number of its arguments. */
        public int arity() {
            return printed.matcher("").groupCount();
        }
    }

    /** Checks the number of arguments. */
    public Remedy {
        arguments = List.copyOf(arguments);
        if (arguments.size() != action.arity()) {
            throw new IllegalArgumentException(action + " cannot take " + arguments);
        }
    }

    /** Returns the distinct remedies that a message contains. */
    public static List<Remedy> allIn(String message) {
        return Stream.of(Action.values())
                .flatMap(action ->
                        action.printed.matcher(message).results().map(found -> read(action, found)))
                .distinct()
                .toList();
    }

    /**
     * Leaves a message at most one remedy: the last one with this action. All others get double
     * quotes, so that they are only text.
     */
    public static String keepOnlyLast(Optional<Action> own, String message) {
        int kept =
                own.stream()
                        .flatMap(action -> action.printed.matcher(message).results())
                        .mapToInt(MatchResult::start)
                        .max()
                        .orElse(-1);
        StringBuilder text = new StringBuilder(message);
        for (Action action : Action.values()) {
            Matcher found = action.printed.matcher(message);
            // Commands may overlap, by sharing a quote.
            for (int from = 0; found.find(from); from = found.start() + 1) {
                if (found.start() != kept) {
                    text.setCharAt(found.start(), '"');
                    text.setCharAt(found.end() - 1, '"');
                }
            }
        }
        return text.toString();
    }

    private static Remedy read(Action action, MatchResult found) {
        return new Remedy(
                action,
                IntStream.rangeClosed(1, found.groupCount())
                        .mapToObj(i -> ShellWord.parse(found.group(i)))
                        .toList());
    }

    /** The command in single quotes, without which it can be pasted into a shell. */
    @Override
    public String toString() {
        Iterator<String> values = arguments.iterator();
        return PARAMETER
                .matcher(action.command)
                .replaceAll(parameter ->
                        Matcher.quoteReplacement(
                                parameter.group().equals("PATH")
                                        ? ShellWord.of(values.next())
                                        : values.next()));
    }
}
