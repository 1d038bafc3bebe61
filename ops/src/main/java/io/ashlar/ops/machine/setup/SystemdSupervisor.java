package io.ashlar.ops.machine.setup;

import io.ashlar.ops.systemd.Systemctl;
import io.ashlar.ops.tool.Tool;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the daemons as the package's units, and enables these. */
final class SystemdSupervisor implements Supervisor {

    /**
     * The units' sandbox hides these directories or makes them read-only, or they end with a
     * reboot.
     */
    private static final List<String> FORBIDDEN =
            List.of(
                    "/boot",
                    "/dev",
                    "/efi",
                    "/etc",
                    "/home",
                    "/proc",
                    "/root",
                    "/run",
                    "/sys",
                    "/tmp",
                    "/usr",
                    "/var/tmp");

    /** One restart may be the end of a failure from before this command. */
    private static final int TOLERATED_RESTARTS = 1;

    private final Map<String, Integer> restartsBefore = new HashMap<>();

    @Override
    public void start(String daemon) {
        Systemctl.run("enable", "--now", "--no-block", unit(daemon));
        restartsBefore.put(daemon, Systemctl.restarts(unit(daemon)));
    }

    @Override
    public boolean isReady(String daemon) {
        if (Systemctl.isActive(unit(daemon))) {
            return true;
        }
        if (Systemctl.restarts(unit(daemon))
                > restartsBefore.getOrDefault(daemon, 0) + TOLERATED_RESTARTS) {
            throw exited(
                    daemon,
                    new Tool("journalctl", "systemd")
                            .end(
                                    "--lines=1",
                                    "--output=cat",
                                    "_SYSTEMD_UNIT=" + unit(daemon) + ".service")
                            .output());
        }
        return false;
    }

    @Override
    public String log(String daemon) {
        return "'journalctl -u " + unit(daemon) + "'";
    }

    @Override
    public boolean forbids(Path directory) {
        return FORBIDDEN.stream().anyMatch(directory::startsWith);
    }

    private static String unit(String daemon) {
        return "ashlar-" + daemon;
    }
}
