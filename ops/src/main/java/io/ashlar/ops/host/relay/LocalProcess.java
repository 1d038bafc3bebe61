package io.ashlar.ops.host.relay;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.ops.attach.ClientMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A process of this machine.
 *
 * @param startTicks when it started, since the boot. It tells processes with one id apart, and
 *     unlike the JDK's start time it does not change when the clock is set
 */
record LocalProcess(UUID boot, int pid, long startTicks) {
    private static final int TICKS_PER_SECOND = 100;

    /** The start time is field 22 of proc_pid_stat(5). The name may contain anything. */
    private static final Pattern STATUS = Pattern.compile("(?s).*\\) [^ZX] (?:\\S+ ){18}(\\d+) .*");

    private static final Pattern UUID_FORM =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** Returns the process with this id, unless it has exited. */
    static Optional<LocalProcess> of(int pid) {
        return Optional.of(STATUS.matcher(read(pid, "stat")))
                .filter(Matcher::matches)
                .map(status ->
                        new LocalProcess(
                                ClientMachine.boot(), pid, Long.parseLong(status.group(1))));
    }

    /** Returns nothing only if the process is gone, because its volumes are then released. */
    private static String read(int pid, String name) {
        Path process = Path.of("/proc", Integer.toString(pid));
        try {
            return Files.readString(process.resolve(name), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            if (Files.notExists(process)) {
                return "";
            }
            throw StorageException.io("cannot read " + process, e);
        }
    }

    boolean hasExited() {
        return !of(pid).equals(Optional.of(this));
    }

    Duration age() {
        try {
            double uptime =
                    Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0]);
            return Duration.ofSeconds((long) uptime - startTicks / TICKS_PER_SECOND);
        } catch (IOException e) {
            throw StorageException.io("cannot read /proc/uptime", e);
        }
    }

    /** Returns how it takes a volume. qemu has its guest's UUID among its arguments. */
    Opener opener() {
        List<String> arguments = arguments();
        int option = arguments.indexOf("-uuid");
        String guest = option < 0 ? "" : arguments.get(Math.min(option + 1, arguments.size() - 1));
        String name = read(pid, "comm").strip().replaceAll("[^\\w.+-]", "_");
        return ClientMachine.opener(
                name + "[" + pid + "]",
                UUID_FORM.matcher(guest).matches() ? guest.toLowerCase(Locale.ROOT) : "");
    }

    /** Whether it is a qemu that waits for a guest's memory, from a migration or from a file. */
    boolean receivesGuest() {
        return arguments().contains("-incoming");
    }

    private List<String> arguments() {
        return List.of(read(pid, "cmdline").split("\0", -1));
    }
}
