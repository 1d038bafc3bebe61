package io.ashlar.ops.cli.session;

import io.ashlar.common.config.Printable;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.report.Report;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Detects a terminal, prompts on it, and redraws a report on it periodically. */
public final class Terminal {

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The ANSI sequence that moves the cursor home and clears the screen. */
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    private Terminal() {}

    /** Returns whether standard input and output are a terminal. */
    static boolean isTerminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }

    /** Returns whether standard error is a terminal, which {@link Console} cannot tell. */
    static boolean isErrorTerminal() {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/2")).toString();
            return target.startsWith("/dev/pts/")
                    || target.startsWith("/dev/tty")
                    || target.equals("/dev/console");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns whether a user typed this command in an interactive shell. Such a shell gives each
     * command its own process group; a shell that runs a script does not, even on a terminal. A
     * session leader was started by a program such as {@code ssh -t} or expect.
     */
    private static boolean isInteractive() {
        return isTerminal() && leadsProcessGroup(Path.of("/proc/self/stat"));
    }

    static boolean leadsProcessGroup(Path stat) {
        try {
            String text = Files.readString(stat);
            // The format is "pid (name) state parent group session ...". The name may contain any
            // character.
            String pid = text.substring(0, text.indexOf(' '));
            String[] fields = text.substring(text.lastIndexOf(')') + 2).split(" ", 5);
            return fields[2].equals(pid) && !fields[3].equals(pid);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Asks for confirmation of an irreversible operation, if a user typed the command.
     *
     * @throws StorageException {@code INVALID} unless the user confirms
     */
    public static void confirm(Session session, String question) {
        if (session.format() == OutputFormat.TEXT
                && isInteractive()
                && !Confirmation.onTerminal().confirm(question)) {
            throw new StorageException(ErrorCode.INVALID, "cancelled; nothing was done");
        }
    }

    /**
     * Redraws a report every second, until the thread is interrupted or the output is closed.
     *
     * @param show prints text, and returns false if the output is closed
     */
    static void repeat(Predicate<String> show, Supplier<? extends Report> report) {
        String text;
        do {
            text = Printable.lines(text(report));
        } while (show.test(CLEAR_SCREEN + text) && waited());
    }

    private static boolean waited() {
        LockSupport.parkNanos(REFRESH_NANOS);
        return !Thread.currentThread().isInterrupted();
    }

    /** Returns the report's text, or the error message while the metadata group is unavailable. */
    private static String text(Supplier<? extends Report> report) {
        try {
            return report.get().text();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            return String.valueOf(e.getMessage());
        }
    }
}
