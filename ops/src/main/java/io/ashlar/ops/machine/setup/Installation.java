package io.ashlar.ops.machine.setup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.systemd.Systemctl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Where a machine's files are, who owns them, and what runs its daemons. */
public record Installation(Path config, Path data, Account account, Supervisor supervisor) {

    /** Returns the installation of the Debian package. */
    public static Installation ofPackage() {
        if (!System.getProperty("user.name", "").equals("root") || !Systemctl.isAvailable()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "this command needs root and systemd; to run without them, add --dir DIR");
        }
        return new Installation(
                Path.of("/etc/ashlar"),
                Path.of("/var/lib/ashlar"),
                ServiceAccount.named("ashlar"),
                new SystemdSupervisor());
    }

    /** Returns an installation of the current user in one directory. */
    public static Installation in(Path directory) {
        Path home = directory.toAbsolutePath().normalize();
        return new Installation(home, home, Account.CURRENT, new BackgroundSupervisor(home));
    }

    Path tls() {
        return data.resolve("tls");
    }

    Path server() {
        return data.resolve("server");
    }

    Path metadata() {
        return data.resolve("metadata");
    }

    /**
     * The file that records the plan. It shows that the other files are those of an earlier
     * attempt.
     */
    Path planFile() {
        return config.resolve("setup");
    }

    /** Whether the machine has its certificate. From then on, its plan cannot change. */
    boolean isEnrolled() {
        return Files.exists(tls().resolve("cert.pem"));
    }

    /** Returns a value from the plan of an enrolled machine, such as its {@code name}. */
    public Optional<String> recorded(String key) {
        return isEnrolled() && Files.exists(planFile())
                ? OptionsFile.read(planFile()).value(key)
                : Optional.empty();
    }
}
