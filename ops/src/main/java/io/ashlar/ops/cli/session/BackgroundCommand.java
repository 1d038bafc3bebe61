package io.ashlar.ops.cli.session;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.common.time.Polling;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.tool.IfEnded;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a command line in a second process, which outlives this one and its terminal. The caller
 * waits until the work has begun, so a refused command fails as it does in the foreground.
 */
public final class BackgroundCommand {

    /** The system property that names the file which the second process creates when it begins. */
    private static final String MARKER = "ashlar.background.marker";

    /**
     * Records the exit code, even that of a killed JVM. The trap lets the shell outlive a signal to
     * its process group.
     */
    private static final String WRAPPER =
            "trap : TERM; \"$@\"; code=$?; echo $code >\"$0.new\"; mv \"$0.new\" \"$0\"; exit $code";

    /**
     * A command that continues in the background.
     *
     * @param directory has the files "output" and "errors", and "exit-code" once the command ends
     */
    public record Started(long processGroup, String directory) implements Report {
        @Override
        public String text() {
            return "continuing in the background; 'kill -- -%d' interrupts it\nits output, errors and exit code go to %s"
                    .formatted(processGroup, directory);
        }
    }

    private BackgroundCommand() {}

    public static boolean isThisProcess() {
        return System.getProperty(MARKER) != null;
    }

    /** Lets the process that has started this one return. It does nothing in the foreground. */
    public static void workBegins() {
        if (isThisProcess()) {
            try {
                Files.writeString(Path.of(System.getProperty(MARKER)), "");
            } catch (IOException ignored) {
                // The first process then waits for the end, which is better than failing the work.
            }
        }
    }

    /** Returns 0 once the work has begun, or the command's exit code if it ends before that. */
    public static int start(List<String> arguments, Session session, PrintWriter err) {
        for (String argument : arguments) {
            if (argument.matches("(.*=|@)?/(dev/fd/|dev/std|proc/self/).*")) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "a background process cannot use '"
                                + argument
                                + "': name a file, or omit --no-wait");
            }
        }
        try {
            Path directory = Files.createTempDirectory("ashlar-background-").toAbsolutePath();
            Path marker = directory.resolve("started");
            Process process = launch(arguments, directory, marker);
            try (IfEnded _ =
                    new IfEnded(() -> process.children().forEach(ProcessHandle::destroy))) {
                Polling polling = new Polling();
                while (process.isAlive() && !Files.exists(marker)) {
                    polling.pause();
                }
            }
            if (process.isAlive() || process.exitValue() == 0) {
                session.print(new Started(process.pid(), directory.toString()));
                return 0;
            }
            session.showPart(Files.readString(directory.resolve("output")));
            Files.readAllLines(directory.resolve("errors")).forEach(err::println);
            FileTree.delete(directory);
            return process.exitValue();
        } catch (IOException e) {
            throw StorageException.io("cannot run the command in the background", e);
        }
    }

    private static Process launch(List<String> arguments, Path directory, Path marker)
            throws IOException {
        List<String> words = new ArrayList<>(List.of("setsid", "sh", "-c", WRAPPER));
        words.add(directory.resolve("exit-code").toString());
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        words.add("-D" + MARKER + "=" + marker);
        words.addAll(List.of("-cp", System.getProperty("java.class.path")));
        words.add("io.ashlar.ops.cli.Ashlar");
        words.addAll(arguments);
        return new ProcessBuilder(words)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(directory.resolve("output").toFile())
                .redirectError(directory.resolve("errors").toFile())
                .start();
    }
}
