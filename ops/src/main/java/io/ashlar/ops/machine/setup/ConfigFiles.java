package io.ashlar.ops.machine.setup;

import static io.ashlar.ops.cli.config.HostConfigFiles.pathLine;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.ashlar.common.config.ShellWord;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.metadata.raft.PeerAddress;
import io.ashlar.ops.cli.config.OptionsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes the configuration files of a plan. None names the metadata group, because the agent tracks
 * it.
 */
final class ConfigFiles {

    private static final List<String> NAMES =
            List.of("ashlar", "agent", "metadata", "server", "runner", "api");

    private final Installation machine;
    private final MachinePlan plan;
    private final String tls;

    ConfigFiles(Installation machine, MachinePlan plan) {
        this.machine = machine;
        this.plan = plan;
        this.tls = pathLine("tls", machine.tls());
    }

    /** Whether an earlier attempt had the same plan. */
    boolean isRecorded() {
        return Files.exists(machine.planFile())
                && OptionsFile.read(machine.planFile())
                        .value("command")
                        .equals(Optional.of(plan.command()));
    }

    /** Refuses a machine with the files of any other setup. */
    void requireNoOther() throws IOException {
        Optional<String> earlier = machine.recorded("command");
        if (earlier.isPresent()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "this machine was set up with other options, and only that command can be repeated: "
                            + earlier.get()
                            + (machine.config().equals(machine.data())
                                    ? " --dir " + ShellWord.of(machine.config().toString())
                                    : "")
                            + "; to add a device or change an option, edit the files in "
                            + machine.config()
                            + " and restart the daemon");
        }
        for (String name : NAMES) {
            if (Files.exists(file(name), NOFOLLOW_LINKS)) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        file(name)
                                + " exists, so this machine has another configuration: move it away if it is no longer needed");
            }
        }
        DeviceDirectory.requireEmpty(machine.metadata());
        DeviceDirectory.requireEmpty(machine.server());
        if (!Files.exists(machine.planFile())) {
            DeviceDirectory.requireEmpty(machine.tls());
        }
    }

    void recordPlan(boolean finalized) throws IOException {
        write(
                machine.planFile(),
                List.of(
                        "# How this machine was set up. Do not edit.",
                        "command = " + plan.command(),
                        "name = " + plan.name(),
                        "address = " + plan.address(),
                        "finalized = " + finalized,
                        "role = " + (plan.isMember() ? "member" : "host")));
    }

    /** Writes the files that are missing, and keeps the operator's changes to the others. */
    void writeMissing() throws IOException {
        add("ashlar", List.of());
        add("agent", agent());
        if (plan.isMember()) {
            add(
                    "metadata",
                    List.of(
                            "id = " + plan.name(),
                            "peers = " + new PeerAddress(plan.name(), plan.metadata()),
                            "auto-join = on",
                            pathLine("dir", machine.metadata())));
            add("server", server());
            add("runner", List.of("name = " + plan.name()));
            add(
                    "api",
                    List.of(
                            "listen = " + plan.at(plan.ports().api()),
                            pathLine("https-certificate", machine.tls().resolve("cert.pem")),
                            pathLine("https-key", machine.tls().resolve("key.pem"))));
        }
    }

    /**
     * Until the cluster is finalized, it may be rolled back to 0.3.0, which refuses these lines.
     */
    private List<String> agent() {
        return plan.isMember() && machine.recorded("finalized").equals(Optional.of("true"))
                ? List.of(pathLine("runner", file("runner")), pathLine("api", file("api")))
                : List.of();
    }

    private List<String> server() {
        List<String> lines = new ArrayList<>();
        lines.add("name = " + plan.name());
        lines.add("zone = " + plan.zone());
        lines.add(pathLine("dir", machine.server()));
        plan.devices().forEach(device -> lines.add("device = " + device.option()));
        lines.add("peer = " + plan.at(plan.ports().peer()));
        lines.add("nbd = " + plan.at(plan.ports().nbd()));
        lines.add("nbd-tls = mutual");
        lines.add("nvme = " + plan.at(plan.ports().nvme()));
        lines.add(
                "nvme-tls = "
                        + (plan.nvme() == MachinePlan.NvmeSecurity.TLS ? "required" : "optional"));
        lines.add("nvme-require-auth = on");
        return lines;
    }

    private void add(String name, List<String> options) throws IOException {
        if (Files.exists(file(name), NOFOLLOW_LINKS)) {
            return;
        }
        List<String> lines = new ArrayList<>(options);
        lines.addFirst(
                name.equals("ashlar")
                        ? "# Defaults for all commands on this machine."
                        : "# All options: ashlar config example " + name);
        lines.add(tls);
        write(file(name), lines);
    }

    private Path file(String name) {
        return machine.config().resolve(name + ".conf");
    }

    /** The file holds no secret, and the daemons can read it whatever the umask is. */
    private void write(Path file, List<String> lines) throws IOException {
        Path next = Path.of(file + ".next");
        Files.deleteIfExists(next);
        Files.write(next, lines, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        Files.getFileAttributeView(next, PosixFileAttributeView.class, NOFOLLOW_LINKS)
                .setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.syncNames(machine.config());
    }
}
