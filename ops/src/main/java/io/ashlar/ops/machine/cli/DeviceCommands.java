package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.UnusableDirectory;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.server.ServerIdentity;
import io.ashlar.dataplane.store.log.DeviceFormat;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.dataplane.store.log.DeviceResize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.RemoveDevice;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.cli.session.BackgroundCommand;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.daemon.DefaultCapacity;
import io.ashlar.ops.machine.DeviceCapacityReport;
import io.ashlar.ops.machine.DeviceNames;
import io.ashlar.ops.machine.ExportReport;
import io.ashlar.ops.machine.MirrorMoves;
import io.ashlar.ops.machine.VerifyReport;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.tables.CompressedVolumes;
import io.ashlar.ops.tables.Survey;
import io.ashlar.ops.volume.image.DeviceReports;
import io.ashlar.ops.volume.image.MirrorExport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code ashlar device}: inspection and recovery of devices. All subcommands except {@code drain},
 * {@code undrain} and {@code remove} run on the machine that has the device.
 */
@Command(
        name = "device",
        addMethodSubcommands = false,
        description =
                "Inspects, verifies, grows and exports offline devices, and replaces, "
                        + "adopts, drains or removes devices.")
public record DeviceCommands(Session session) {

    @Command(
            name = "remove",
            description = {
                "Removes a failed or replaced device from the cluster. It must hold"
                        + " no mirrors.",
                "DEVICE is its directory or id, as shown by 'server list'."
            })
    void remove(
            @Parameters(paramLabel = "SERVER") String server,
            @Parameters(paramLabel = "DEVICE") String device) {
        ServerId owner = new ServerId(server);
        List<DeviceRow> named =
                DeviceNames.resolve(session.listServers(), server, Optional.of(device));
        // Prefer a failed device, because its replacement has the same path.
        List<DeviceRow> failed =
                named.stream().filter(row -> row.state() == DeviceState.FAILED).toList();
        List<DeviceRow> removed = failed.isEmpty() ? named : failed;
        removed.forEach(
                row -> session.submit(new RemoveDevice(owner, row.id()), Answer.Done.class));
        session.print(new DoneReport("removed", device));
    }

    @Command(
            name = "set-class",
            description = {
                "Changes the class of a device. Mirrors that need its previous class move to other devices.",
                "DEVICE is its directory or id, as shown by 'server list'."
            })
    void setClass(
            @Parameters(paramLabel = "SERVER") String server,
            @Parameters(paramLabel = "DEVICE") String device,
            @Parameters(paramLabel = "CLASS") DeviceClass deviceClass) {
        new MirrorMoves(session).setClass(new ServerId(server), device, deviceClass);
        session.print(new DoneReport("classified", device));
    }

    @LongRunning(until = "the device is empty", waits = false)
    @Command(
            name = "drain",
            description = {
                "Moves all of a device's mirrors to other devices. 'balance' shows how many remain.",
                "DEVICE is its directory or id, as shown by 'server list'."
            })
    void drain(
            @Parameters(paramLabel = "SERVER") String server,
            @Parameters(paramLabel = "DEVICE") String device) {
        Wait wait = session.newWait();

        MirrorMoves moves = new MirrorMoves(session);
        DeviceId id = moves.drain(server, device, true);
        if (wait.enabled()) {
            moves.awaitDrained(id, wait, _ -> {});
        }
        session.print(new DoneReport(wait.enabled() ? "drained" : "draining", device));
    }

    @Command(
            name = "undrain",
            description = "Stops draining a device, and cancels the unfinished moves.")
    void undrain(
            @Parameters(paramLabel = "SERVER") String server,
            @Parameters(paramLabel = "DEVICE") String device) {
        new MirrorMoves(session).drain(server, device, false);
        session.print(new DoneReport("undrained", device));
    }

    @Command(
            name = "inspect",
            description = "Shows the state of an offline device and the mirrors on it.")
    void inspect(@Parameters(paramLabel = "DIR") Path directory) {
        try (DeviceInspector inspector = DeviceInspector.open(directory)) {
            session.print(DeviceReports.of(inspector.report()));
        }
    }

    @Command(
            name = "grow",
            description = {
                "Raises the capacity of an offline device. It cannot be lowered again.",
                "The cluster uses the new space when the server starts."
            })
    void grow(
            @Parameters(paramLabel = "DIR") Path directory,
            @Option(
                            names = "--size",
                            paramLabel = "SIZE",
                            description =
                                    "The new total capacity (default: what a new device would get there).")
                    Optional<ByteSize> size) {
        ByteSize capacity =
                DeviceResize.grow(
                        directory, size, available -> DefaultCapacity.of(directory, available));
        session.print(new DeviceCapacityReport(directory.toString(), capacity.bytes()));
    }

    @Command(
            name = "describe",
            description = {
                "Writes a description of a server and its devices, for 'metadata "
                        + "rebuild' and 'metadata check'.",
                "The server must be stopped."
            })
    void describe(
            @Parameters(arity = "1..*", paramLabel = "DEVICE") List<Path> devices,
            @Option(names = "--dir", paramLabel = "DIR", description = "The server's directory.")
                    Optional<Path> directory,
            @Option(
                            names = "--server",
                            paramLabel = "NAME",
                            description =
                                    "The server's name, in place of --dir if that directory is lost.")
                    Optional<String> server,
            @Option(
                            names = "--out",
                            required = true,
                            paramLabel = "FILE",
                            description = "The JSON file to write.")
                    Path out) {
        if (directory.isPresent() == server.isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "name the server's directory with --dir, or its name with --server if that is"
                            + " lost");
        }
        Survey.write(
                out,
                directory
                        .map(path -> Survey.of(path, devices))
                        .orElseGet(() -> Survey.of(server.orElseThrow(), devices)),
                CompressedVolumes.on(devices));
        session.print(new DoneReport("described", out.toString()));
    }

    @Command(
            name = "replace",
            description = {
                "Marks a device whose disk is lost as replaced, so that its server "
                        + "stops expecting it.",
                "The server then uses the device in DIR, or creates a new one if " + "DIR is empty."
            })
    void replace(@Parameters(paramLabel = "DIR") Path directory) {
        Optional<DeviceId> _ = DeviceFormat.identity(directory); // throws if the device is in use
        UnusableDirectory.rootWarning(directory).ifPresent(session.err()::println);
        DeviceFormat.replace(directory);
        session.print(new DoneReport("replaced", directory.toString()));
    }

    @Command(
            name = "adopt",
            description = {
                "Restores a server's identity from one of its devices, after the "
                        + "machine was reinstalled.",
                "Afterwards, start the server with this --dir and its old name."
            })
    void adopt(
            @Parameters(paramLabel = "DEVICE") Path device,
            @Option(
                            names = "--dir",
                            required = true,
                            paramLabel = "DIR",
                            description = "The server's new directory.")
                    Path directory) {
        DeviceId id =
                DeviceFormat.identity(device)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        device + " is not an Ashlar device: is its disk mounted?"));
        Answer.Servers known = session.listServers();
        ServerRow server = ownerOf(id, known);
        if (server.alive()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "server '%s' runs at %s: stop it first, and wait until 'ashlar server list' shows it as expired"
                            .formatted(server.id(), server.peerAddress()));
        }
        ClusterId cluster = session.clusterId();
        UnusableDirectory.rootWarning(directory).ifPresent(session.err()::println);
        ServerIdentity.adopt(directory, server, cluster);
        session.print(new DoneReport("adopted server", server.id().name()));
    }

    private static ServerRow ownerOf(DeviceId id, Answer.Servers known) {
        return known.devices().stream()
                .filter(device -> device.id().equals(id))
                .flatMap(device -> known.server(device.server()).stream())
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "the cluster knows no device "
                                        + id
                                        + ": check --metadata, or start a server with another"
                                        + " name"));
    }

    @LongRunning(until = "all blocks are checked", local = true)
    @Command(
            name = "verify",
            description =
                    "Reads and checks every block on an offline device. The exit code "
                            + "is 1 if any is damaged.")
    int verify(@Parameters(paramLabel = "DIR") Path directory) {
        try (DeviceInspector inspector = DeviceInspector.open(directory)) {
            BackgroundCommand.workBegins();
            VerifyReport report =
                    new VerifyReport(
                            DeviceReports.of(inspector.report()),
                            inspector.damagedCopies(),
                            DeviceReports.of(inspector.verify()));
            session.print(report);
            return report.whole() ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    @LongRunning(until = "the image is written", local = true)
    @Command(
            name = "export",
            description = {
                "Exports one mirror, or a volume's extents on an offline device, to"
                        + " a sparse raw image.",
                "Damaged blocks are skipped. The exit code is 1 if there are any, "
                        + "or if the image may be incomplete or out of date for another reason."
            })
    int export(
            @Parameters(paramLabel = "DIR") Path directory,
            @Option(
                            names = "--mirror",
                            paramLabel = "ID",
                            description = "Exports one mirror. The image contains only its extent.")
                    Optional<Long> mirror,
            @Option(
                            names = "--volume",
                            paramLabel = "NAME",
                            description =
                                    "Exports all mirrors of this volume. The image has the volume's size.")
                    Optional<String> volume,
            @Option(
                            names = "--extent-size",
                            paramLabel = "SIZE",
                            description = "The volume's extent size (default: 16GiB).")
                    Optional<ByteSize> extentSize,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "FILE",
                            description =
                                    "The image file. It must not exist, unless --add is given.")
                    Path image,
            @Option(
                            names = "--add",
                            description =
                                    "Adds to an image that already contains extents from other devices.")
                    boolean add,
            @Option(
                            names = "--no-clones",
                            description =
                                    "Confirms that the volume is no clone, if the device does not record that.")
                    boolean noClones,
            @Option(
                            names = "--master-key",
                            paramLabel = "FILE",
                            description =
                                    "The master key file, for an encrypted volume. The image is not "
                                            + "encrypted.")
                    Optional<Path> masterKey,
            @Option(
                            names = "--origin",
                            paramLabel = "DIR",
                            description =
                                    "For a clone: another device that holds its parent snapshot. "
                                            + "Repeatable.")
                    @Nullable List<Path> origins) {
        MasterKeys keys = masterKey.map(MasterKeys::open).orElse(MasterKeys.NONE);
        List<DeviceInspector> devices = new ArrayList<>();
        try {
            devices.add(DeviceInspector.open(directory));
            if (origins != null) {
                origins.forEach(origin -> devices.add(DeviceInspector.open(origin)));
            }
            MirrorExport export = new MirrorExport(devices, image, add, noClones, keys);
            ExportReport report =
                    volume.isPresent() && mirror.isEmpty()
                            ? export.volume(volume.get(), extentSize)
                            : export.mirror(
                                    mirror.filter(id -> volume.isEmpty())
                                            .orElseThrow(MirrorExport::neitherOrBoth),
                                    extentSize);
            session.print(report);
            return report.whole() ? ExitCode.OK : ExitCode.SOFTWARE;
        } finally {
            devices.forEach(DeviceInspector::close);
        }
    }
}
