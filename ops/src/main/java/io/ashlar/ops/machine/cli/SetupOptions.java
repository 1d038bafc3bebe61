package io.ashlar.ops.machine.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.machine.setup.DeviceDirectory;
import io.ashlar.ops.machine.setup.Installation;
import io.ashlar.ops.machine.setup.MachinePlan;
import io.ashlar.ops.machine.setup.Ports;
import io.ashlar.ops.machine.setup.ThisMachine;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that {@code ashlar init} and {@code ashlar join} share. */
final class SetupOptions {

    @Option(
            names = "--device",
            paramLabel = "DIR[=SIZE]",
            description =
                    "An empty or new directory on a disk for volume data, with an optional capacity. Repeatable (default: one in /var/lib/ashlar/server).")
    private List<String> devices = new ArrayList<>();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The name of the machine and its server (default: the host name).")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description =
                    "The address at which the other machines reach this one (default: detected).")
    private Optional<String> address = Optional.empty();

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "The server's failure domain. Mirrors are spread across zones (default: default).")
    private Optional<String> zone = Optional.empty();

    @Option(
            names = "--nvme-security",
            paramLabel = "tls|chap",
            description =
                    "With chap, this server also admits NVMe hosts that authenticate with DH-HMAC-CHAP and do not encrypt (default: tls).")
    private Optional<MachinePlan.NvmeSecurity> nvme = Optional.empty();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Keeps all files in this directory, and runs the daemons in the background, without root and systemd.")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--first-port",
            paramLabel = "PORT",
            description =
                    "Uses six consecutive ports from this one on, instead of the standard ports.")
    private Optional<Integer> firstPort = Optional.empty();

    Installation installation() {
        return directory.map(Installation::in).orElseGet(Installation::ofPackage);
    }

    MachinePlan plan(
            Installation machine,
            MachinePlan.Kind kind,
            Optional<String> replaced,
            Supplier<String> detectedAddress) {
        if (kind == MachinePlan.Kind.HOST
                && (!devices.isEmpty()
                        || Stream.of(replaced, address, zone, nvme, firstPort)
                                .anyMatch(Optional::isPresent))) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "this token is for a host, which runs no server and takes only --name and --dir");
        }
        if (replaced.isPresent() && name.isPresent() && !name.equals(replaced)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "a replacement takes the name of the dead machine: omit --name");
        }
        return new MachinePlan(
                kind,
                replaced.or(() -> name)
                        .or(() -> machine.recorded("name"))
                        .orElseGet(ThisMachine::name),
                address.or(() -> machine.recorded("address")).orElseGet(detectedAddress),
                firstPort.map(Ports::from).orElse(Ports.DEFAULT),
                zone.orElse("default"),
                devices.stream().map(DeviceDirectory::parse).toList(),
                nvme.orElse(MachinePlan.NvmeSecurity.TLS));
    }

    static StorageException failure(IOException cause) {
        String file = cause instanceof FileSystemException named ? " at " + named.getFile() : "";
        return new StorageException(
                ErrorCode.IO,
                "the setup has stopped%s (%s): correct that, and repeat this command"
                        .formatted(file, Reason.of(cause)),
                cause);
    }
}
