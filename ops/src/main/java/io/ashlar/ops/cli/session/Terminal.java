package io.ashlar.ops.cli.session;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.report.Report;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Shows something on a terminal, always as it is now. */
public final class Terminal {

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** From the upper left, and without what was below. */
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    private Terminal() {}

    /** Whether people look at the output. */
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
     * Whether somebody typed the command at a terminal. A shell that people type at gives each
     * command a process group of its own; one that runs a script does not, at a terminal either. A
     * command with a session of its own was started by a program, as by {@code ssh -t} or expect.
     */
    public static boolean isInteractive() {
        return isTerminal() && leadsProcessGroup(Path.of("/proc/self/stat"));
    }

    static boolean leadsProcessGroup(Path stat) {
        try {
            String text = Files.readString(stat);
            // "pid (name) state parent group session ...", and the name may hold anything.
            String pid = text.substring(0, text.indexOf(' '));
            String[] fields = text.substring(text.lastIndexOf(')') + 2).split(" ", 5);
            return fields[2].equals(pid) && !fields[3].equals(pid);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Asks people before what cannot be undone.
     *
     * @throws StorageException {@code INVALID} unless they say yes
     */
    public static void confirm(String question) {
        String answer =
                Optional.ofNullable(System.console()).map(c -> read(c, question)).orElse("");
        if (!List.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT))) {
            throw new StorageException(ErrorCode.INVALID, "cancelled; nothing was done");
        }
    }

    private static String read(Console console, String question) {
        return Optional.ofNullable(console.readLine("%s [y/N] ", question)).orElse("");
    }

    /**
     * Repeats once a second, until the process is ended or nobody looks any more.
     *
     * @param show prints a text; false if nobody can read it
     */
    static void repeat(Predicate<String> show, Supplier<? extends Report> report) {
        String text;
        do {
            text = text(report);
        } while (show.test(CLEAR_SCREEN + text) && waited());
    }

    private static boolean waited() {
        LockSupport.parkNanos(REFRESH_NANOS);
        return !Thread.currentThread().isInterrupted();
    }

    /** A group that has no leader for a moment does not end it. */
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
