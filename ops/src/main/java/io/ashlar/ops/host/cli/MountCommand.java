package io.ashlar.ops.host.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.PublishedName;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.attach.ClientMachine;
import io.ashlar.ops.attach.NbdCluster;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.attach.ServedExport;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cli.config.HostConfigFiles;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.host.Formatting;
import io.ashlar.ops.host.Mounts;
import io.ashlar.ops.host.relay.ClusterOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    @Mixin private final ServerOption servers = new ServerOption();

    public MountCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        NbdCluster cluster = servers.cluster(session);
        if (!MOUNTS.isConfigured(volume)) {
            checkAvailable(cluster);
        }
        session.print(
                MOUNTS.add(
                        volume,
                        directory,
                        attachOptions(),
                        export -> probe(cluster, export),
                        this::formatting));
    }

    /** The unit would only log a refusal, and try again. */
    private void checkAvailable(NbdCluster cluster) {
        Opener trial = ClientMachine.opener("ashlar-mount", "");
        String export = cluster.take(volume, trial, /* migration= */ false);
        if (export.equals(volume)) {
            var _ = probe(cluster, export);
        } else {
            cluster.release(export, trial);
        }
    }

    private static ServedExport probe(NbdCluster cluster, String export) {
        return cluster.connector().probe(cluster.servers(export), export);
    }

    private Formatting formatting(ServedExport export) {
        BulkExport content =
                new BulkExport(
                        List.of(export.server()),
                        export.name(),
                        session.tls(),
                        () -> {},
                        BulkExport.TIMEOUT);
        return new Formatting(
                format,
                PublishedName.of(export.name()).isPresent(),
                () -> SnapshotSource.hasData(content));
    }

    /**
     * Returns the options with which the unit, in another environment, reaches the same cluster.
     */
    private List<String> attachOptions() {
        ClusterOptions options = servers.options(session);
        List<String> lines = new ArrayList<>();
        session.tlsDirectory().ifPresent(tls -> lines.add(HostConfigFiles.pathLine("tls", tls)));
        options.servers().forEach(server -> lines.add("server = " + server));
        if (!options.metadata().isEmpty()) {
            lines.add(
                    "metadata = "
                            + options.metadata().stream()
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
