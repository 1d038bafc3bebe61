package io.ashlar.ops.health.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.ops.report.Warning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Checks this machine: the daemons' limits on open files, and clock synchronization. */
public final class MachineCheck {

    /**
     * The lowest acceptable limit on open files. A server opens a file per log segment, and a
     * socket per client and remote server.
     */
    private static final long MIN_OPEN_FILES = 4096;

    private static final Pattern FILES = Pattern.compile("Max open files\\s+(\\d+)");
    private static final Pattern DAEMON =
            Pattern.compile("io\\.ashlar\\.ops\\.cli\\.Ashlar .*\\b(server|metadata)\\b");

    private MachineCheck() {}

    /** Runs the checks and returns their warnings. */
    public static List<Warning> look() {
        List<Warning> found = new ArrayList<>();
        ProcessHandle.allProcesses()
                .forEach(process ->
                        limits(Path.of("/proc", process.pid() + "")).ifPresent(found::add));
        if (!clockIsSet()) {
            found.add(
                    new Warning(
                            "clock",
                            "this machine",
                            "the clock of this machine is not synchronised, so its timestamps"
                                    + " cannot be compared with those of other machines: run"
                                    + " 'timedatectl set-ntp true'"));
        }
        return found;
    }

    /** Checks the process with this /proc directory, if it is a running Ashlar daemon. */
    static Optional<Warning> limits(Path process) {
        try {
            String command = Files.readString(process.resolve("cmdline")).replace('\0', ' ');
            Optional<String> daemon =
                    DAEMON.matcher(command)
                            .results()
                            .map((MatchResult r) -> r.group(1))
                            .findFirst();
            return daemon.isEmpty()
                    ? Optional.empty()
                    : FILES.matcher(Files.readString(process.resolve("limits")))
                            .results()
                            .map(found -> Long.parseLong(found.group(1)))
                            .filter(most -> most < MIN_OPEN_FILES)
                            .findFirst()
                            .map(most -> fewFiles(daemon.get(), process, most));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Warning fewFiles(String daemon, Path process, long most) {
        String pid = String.valueOf(process.getFileName());
        return new Warning(
                "limit",
                daemon + " " + pid,
                "the %s with process id %s may open only %d files: start it with 'ulimit -n 65536', or LimitNOFILE=65536 in its unit"
                        .formatted(daemon, pid, most));
    }

    /** Whether systemd reports a synchronized clock; true on a machine without systemd. */
    private static boolean clockIsSet() {
        try {
            Process asked =
                    new ProcessBuilder("timedatectl", "show", "-p", "NTPSynchronized", "--value")
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (!asked.waitFor(2, TimeUnit.SECONDS)) {
                asked.destroyForcibly();
                return true;
            }
            return !new String(asked.getInputStream().readAllBytes(), UTF_8).strip().equals("no");
        } catch (IOException e) {
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
