package io.ashlar.ops.host.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.attach.Ownership;
import io.ashlar.ops.attach.ServedExport;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cli.config.HostConfigFiles;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.host.Formatting;
import io.ashlar.ops.host.Mounts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar mount}: attaches and mounts a volume, now and at each boot. */
@Command(
        name = "mount",
        description =
                "Mounts a volume on this machine, now and at each boot. Needs root and systemd.")
public final class MountCommand implements Runnable {

    static final Mounts MOUNTS = new Mounts(MountCommand::configuredDevice);

    private final Session session;

    @Parameters(index = "0", paramLabel = "VOLUME")
    private String volume = "";

    @Parameters(index = "1", paramLabel = "DIR")
    private Path directory = Path.of("");

    @Option(
            names = "--format",
            paramLabel = "ext4|xfs",
            description = "Creates this file system if the volume is blank. It never erases data.")
    private Optional<Formatting.Type> format = Optional.empty();

    @Option(
            names = "--server",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "The NBD addresses to try, in order (default: all live servers).")
    private List<HostPort> servers = new ArrayList<>();

    public MountCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (!MOUNTS.isConfigured(volume)) {
            checkAvailable();
        }
        session.print(
                MOUNTS.add(
                        volume,
                        directory,
                        attachOptions(),
                        export -> connector().probe(addresses(), export),
                        this::formatting));
    }

    /** The unit would only log a refusal, and try again. */
    private void checkAvailable() {
        Ownership trial =
                new Ownership(connector(), this::addresses, Ownership.openerOf("ashlar-mount"));
        String export = trial.take(volume, /* shared= */ false);
        if (export.equals(volume)) {
            var _ = connector().probe(addresses(), export);
        } else {
            trial.release(export);
        }
    }

    private NbdConnector connector() {
        return new NbdConnector(session::tls);
    }

    private List<HostPort> addresses() {
        return servers.isEmpty() ? AttachCommand.servers(session, volume) : servers;
    }

    private Formatting formatting(ServedExport export) {
        BulkExport content =
                new BulkExport(
                        List.of(export.server()),
                        export.name(),
                        session.tls(),
                        () -> {},
                        BulkExport.TIMEOUT);
        return new Formatting(format, () -> SnapshotSource.hasData(content));
    }

    /**
     * Returns the options with which the unit, in another environment, reaches the same cluster.
     */
    private List<String> attachOptions() {
        List<String> lines = new ArrayList<>();
        session.tlsDirectory().ifPresent(tls -> lines.add(HostConfigFiles.pathLine("tls", tls)));
        servers.forEach(server -> lines.add("server = " + server));
        if (servers.isEmpty() && session.tls().flatMap(TlsFiles::machines).isEmpty()) {
            lines.add(
                    "metadata = "
                            + session.group().stream()
                                    .map(HostPort::toString)
                                    .collect(Collectors.joining(",")));
        }
        return lines;
    }

    private static Optional<NbdDevice> configuredDevice(Path file) {
        try {
            return OptionsFile.read(file).value("device").map(NbdDevice::parse);
        } catch (IllegalArgumentException e) {
            throw new StorageException(ErrorCode.INVALID, file + ": " + e.getMessage(), e);
        }
    }
}
