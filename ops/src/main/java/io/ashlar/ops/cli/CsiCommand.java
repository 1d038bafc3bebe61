package io.ashlar.ops.cli;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.rpc.Rpc;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.csi.CsiCluster;
import io.ashlar.ops.csi.Driver;
import io.ashlar.ops.csi.Driver.Mode;
import io.ashlar.ops.csi.Driver.Way;
import io.ashlar.ops.daemon.Daemon;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar csi}: gives volumes to Kubernetes. */
@Command(
        name = "csi",
        description = "Gives volumes to Kubernetes: a driver for the Container Storage Interface.")
final class CsiCommand implements Runnable {

    private static final String SCHEME = "unix://";

    private final Session session;

    @Option(
            names = "--endpoint",
            required = true,
            defaultValue = "${CSI_ENDPOINT}",
            paramLabel = "unix://PATH",
            description = "The socket where it answers; else from CSI_ENDPOINT.")
    private String endpoint = "";

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            defaultValue = "all",
            description =
                    "controller: makes and deletes volumes. node: attaches and mounts them on this"
                            + " machine, as root. all: both (${DEFAULT-VALUE}).")
    private Mode mode = Mode.ALL;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "This machine's name, unique in the cluster; for the node part.")
    private Optional<String> node = Optional.empty();

    @Option(
            names = "--topology",
            description = "Keeps pods in the zones that have servers; for all parts or none.")
    private boolean topology;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "This machine's, with --topology; else that of the server named as --node.")
    private Optional<String> zone = Optional.empty();

    @Option(
            names = "--attach",
            paramLabel = "WAY",
            defaultValue = "kernel",
            description =
                    "kernel: by the kernel's NBD driver. fuse: by qemu's storage daemon and a loop"
                            + " device, for machines without that driver (${DEFAULT-VALUE}).")
    private Way way = Way.KERNEL;

    @Option(
            names = "--max-volumes",
            paramLabel = "N",
            defaultValue = "0",
            description = "So many at a time on this machine; 0 for any number.")
    private int maxVolumes;

    @Option(
            names = "--notes",
            paramLabel = "DIR",
            defaultValue = "/run/ashlar/csi",
            description = "Where --attach fuse remembers what is attached (${DEFAULT-VALUE}).")
    private Path stateDirectory = Path.of("");

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "Written when the driver answers.")
    private Optional<Path> readyFile = Optional.empty();

    @Option(
            names = "--master-key",
            paramLabel = "FILE",
            description =
                    "For classes with 'encrypted: \"true\"': its first master key wraps the keys of"
                            + " new volumes.")
    private Optional<Path> masterKey = Optional.empty();

    CsiCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Path socket = socket();
        if (mode != Mode.CONTROLLER && node.isEmpty()) {
            throw invalid("the node part needs --node NAME");
        }
        if (zone.isPresent() && !topology) {
            throw invalid("--zone needs --topology");
        }
        Rpc rpc =
                ServiceLoader.load(Rpc.class)
                        .findFirst()
                        .orElseThrow(() -> invalid("this installation has no gRPC"));
        Driver.NodeOptions options =
                new Driver.NodeOptions(node.orElse(""), zone, way, maxVolumes, stateDirectory);
        MasterKeys keys = masterKey.map(MasterKeys::open).orElse(MasterKeys.NONE);
        session.withClient(metadata -> {
            Driver driver =
                    Driver.start(
                            rpc, socket, new CsiCluster(metadata), keys, mode, topology, options);
            Daemon.serve("CSI driver at " + socket, readyFile, driver);
            return driver;
        });
    }

    private Path socket() {
        if (!endpoint.startsWith(SCHEME + "/")) {
            throw invalid("--endpoint '" + endpoint + "' is not " + SCHEME + "/PATH");
        }
        return Path.of(endpoint.substring(SCHEME.length()));
    }

    private static StorageException invalid(String message) {
        return new StorageException(ErrorCode.INVALID, message);
    }
}
