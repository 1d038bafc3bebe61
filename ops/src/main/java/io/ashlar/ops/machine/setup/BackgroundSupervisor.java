package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.TextFile;
import io.ashlar.ops.cli.session.Session;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Runs the daemons as background processes, with their logs and process ids in one directory. It
 * restarts none.
 */
final class BackgroundSupervisor implements Supervisor {

    /** The daemon records its own process id, so that an interrupted caller cannot lose it. */
    private static final String WRAPPER = "echo $$ >\"$0\" && exec \"$@\"";

    private final Path directory;
    private final Map<String, ProcessHandle> processes = new HashMap<>();

    BackgroundSupervisor(Path directory) {
        this.directory = directory;
    }

    @Override
    public void start(String daemon) throws IOException {
        Optional<ProcessHandle> running = find(daemon);
        processes.put(daemon, running.isPresent() ? running.get() : launch(daemon));
    }

    /** After a reboot, the recorded id may be that of another program. */
    private Optional<ProcessHandle> find(String daemon) {
        try {
            long pid = Long.parseLong(Files.readString(file(daemon, "pid")).strip());
            String command = Files.readString(Path.of("/proc/" + pid + "/cmdline"));
            return ProcessHandle.of(pid)
                    .filter(_ -> command.contains(file(daemon, "ready").toString()));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    private ProcessHandle launch(String daemon) throws IOException {
        Files.deleteIfExists(file(daemon, "ready"));
        ProcessBuilder builder =
                new ProcessBuilder(
                        "setsid",
                        "sh",
                        "-c",
                        WRAPPER,
                        file(daemon, "pid").toString(),
                        System.getProperty("ashlar.launcher", "ashlar"),
                        daemon,
                        "--config=" + file(daemon, "conf"),
                        "--ready-file=" + file(daemon, "ready"));
        builder.environment().remove(Session.GROUP_VARIABLE);
        builder.environment().put("ASHLAR_CONFIG", file("ashlar", "conf").toString());
        return builder.directory(directory.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file(daemon, "log").toFile()))
                .start()
                .toHandle();
    }

    @Override
    public boolean isReady(String daemon) throws IOException {
        if (!Objects.requireNonNull(processes.get(daemon)).isAlive()) {
            try (BufferedReader log = TextFile.open(file(daemon, "log"))) {
                throw exited(daemon, log.lines().reduce("no message", (_, later) -> later));
            }
        }
        return Files.exists(file(daemon, "ready"));
    }

    @Override
    public String log(String daemon) {
        return file(daemon, "log").toString();
    }

    @Override
    public boolean forbids(Path path) {
        return false;
    }

    private Path file(String daemon, String extension) {
        return directory.resolve(daemon + "." + extension);
    }
}
