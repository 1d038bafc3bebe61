package io.ashlar.metadata.model;

import io.ashlar.common.config.ShellWord;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An action against a problem, with its arguments. The command line prints it as a command, and the
 * console shows a button or a link.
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

        Action(String words) {
            command = "'ashlar " + words + "'";
        }

        public Remedy on(Object... arguments) {
            return new Remedy(this, Stream.of(arguments).map(String::valueOf).toList());
        }

        /** The number of its arguments. */
        public int arity() {
            return (int) PARAMETER.matcher(command).results().count();
        }
    }

    /** Checks the number of arguments. */
    public Remedy {
        arguments = List.copyOf(arguments);
        if (arguments.size() != action.arity()) {
            throw new IllegalArgumentException(action + " cannot take " + arguments);
        }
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
