package io.ashlar.ops.kubernetes.cli;

import static io.ashlar.common.error.StorageException.invalid;

import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.daemon.Daemon;
import io.ashlar.ops.kubernetes.Driver;
import io.ashlar.ops.kubernetes.Driver.Mode;
import io.ashlar.ops.kubernetes.Driver.Way;
import io.ashlar.ops.kubernetes.DriverOptions;
import io.ashlar.ops.kubernetes.node.NodeKey;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar csi}: runs the CSI driver for Kubernetes. */
@Command(
        name = "csi",
        description = "Runs the Container Storage Interface (CSI) driver for Kubernetes.")
public final class CsiCommand implements Runnable {

    private static final String SCHEME = "unix://";

    private final Session session;

    @Option(
            names = "--endpoint",
            required = true,
            defaultValue = "${CSI_ENDPOINT}",
            paramLabel = "unix://PATH",
            description = "The Unix socket to listen on (default: from CSI_ENDPOINT).")
    private String endpoint = "";

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            defaultValue = "all",
            description =
                    "The CSI services to run. 'controller' creates and deletes volumes,"
                            + " 'node' attaches and mounts them on this machine and needs root, "
                            + "and 'all' does both (default: ${DEFAULT-VALUE}).")
    private Mode mode = Mode.ALL;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description =
                    "This node's name, unique in the cluster. Required in modes 'node' "
                            + "and 'all'.")
    private Optional<String> node = Optional.empty();

    @Option(
            names = "--topology",
            description =
                    "Restricts pods to zones that have Ashlar servers. Set it on the "
                            + "controller and all nodes, or on none.")
    private boolean topology;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "This node's zone, with --topology (default: the zone of the server"
                            + " with the name of --node, and '-' for each '.').")
    private Optional<String> zone = Optional.empty();

    @Option(
            names = "--attach",
            paramLabel = "WAY",
            defaultValue = "kernel",
            description =
                    "How volumes are attached. 'kernel' uses the kernel's NBD driver. "
                            + "'fuse' uses qemu-storage-daemon and a loop device, for nodes "
                            + "without that driver. 'nvme' uses the kernel's NVMe over TCP driver, "
                            + "and needs servers with --nvme (default: ${DEFAULT-VALUE}).")
    private Way way = Way.KERNEL;

    @Option(
            names = "--max-volumes",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "The maximum number of volumes attached to this node; 0 means no "
                            + "limit (default: ${DEFAULT-VALUE}).")
    private int maxVolumes;

    @Option(
            names = "--notes",
            paramLabel = "DIR",
            defaultValue = "/run/ashlar/csi",
            description =
                    "The directory in which '--attach fuse' and '--attach nvme' record their "
                            + "attachments "
                            + "(default: ${DEFAULT-VALUE}).")
    private Path stateDirectory = Path.of("");

    @Option(
            names = "--cgroup-root",
            paramLabel = "DIR",
            description =
                    "The host's /sys/fs/cgroup. '--attach fuse' moves its storage daemons to the "
                            + "group 'ashlar-fuse' there, so that they outlive this container.")
    private Optional<Path> cgroupRoot = Optional.empty();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the driver accepts calls.")
    private Optional<Path> readyFile = Optional.empty();

    @Option(
            names = "--master-key",
            paramLabel = "FILE",
            description =
                    "The master key file, for storage classes with 'encrypted: "
                            + "\"true\"'. It is read for each new volume, whose key its first key wraps.")
    private Optional<Path> masterKey = Optional.empty();

    @Mixin private CsiOptions further = new CsiOptions();

    public CsiCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Path socket = socket();
        if (mode != Mode.CONTROLLER && node.isEmpty()) {
            throw invalid("the node service needs --node NAME");
        }
        if (zone.isPresent() && !topology) {
            throw invalid("--zone needs --topology");
        }
        DriverOptions resolved = further.resolve(mode, System.getenv());
        if (resolved.nvmeAuth() != NodeKey.Mode.OFF && way != Way.NVME) {
            throw invalid("--nvme-auth needs --attach nvme");
        }

        Driver.NodeOptions options =
                new Driver.NodeOptions(
                        node.orElse(""), zone, way, maxVolumes, stateDirectory, cgroupRoot);
        Supplier<MasterKeys> keys = () -> masterKey.map(MasterKeys::open).orElse(MasterKeys.NONE);
        try (MetadataClient metadata =
                session.lazyClient(
                        mode == Mode.NODE ? ProcessRole.CSI_NODE : ProcessRole.CSI_CONTROLLER)) {
            ClusterCalls cluster = new ClusterCalls(metadata, session::tls);
            Driver driver = Driver.start(cluster, keys, mode, topology, options, resolved);
            driver.listen(socket);
            Daemon.serve("CSI driver at " + socket, readyFile, driver);
        }
    }

    private Path socket() {
        if (!endpoint.startsWith(SCHEME + "/")) {
            throw invalid("--endpoint '" + endpoint + "' is not " + SCHEME + "/PATH");
        }
        return Path.of(endpoint.substring(SCHEME.length()));
    }
}
