package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.CreateVolume;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.api.ApiServer;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cli.session.DevClusters;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.daemon.Daemon;
import io.ashlar.ops.daemon.EmbeddedCluster;
import io.ashlar.ops.runner.Runner;
import io.ashlar.ops.volume.cli.VolumeSpec;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar dev}: runs a whole cluster in one process, for evaluation and development. */
@Command(
        name = "dev",
        description =
                "Runs a development cluster in one process: three metadata peers, "
                        + "three servers, a backup runner and the API.")
final class DevCommand implements Runnable {

    private static final VolumePolicy POLICY = new VolumePolicy(EmbeddedCluster.MEMBERS, 1);

    private static final int API_PORT = 281;
    private static final String NO_CONFIG = "ASHLAR_CONFIG=/dev/null";

    private final Session session;
    private final DevClusters devClusters;
    private final PrintWriter out;

    @Option(
            names = "--volume",
            split = ",",
            paramLabel = "NAME:SIZE",
            description = "Creates this volume, with three mirrors, unless it exists.")
    private List<VolumeSpec> volumes = new ArrayList<>();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "${sys:user.home}/.local/share/ashlar/dev",
            description = "The directory for all data (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            defaultValue = "10600",
            description =
                    "The start of the port range. The NVMe ports start at PORT+151, the NBD ports at PORT+201, and the API is at PORT+281 "
                            + "(default: ${DEFAULT-VALUE}).")
    private int basePort;

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the cluster accepts clients.")
    private Optional<Path> readyFile = Optional.empty();

    DevCommand(Session session, DevClusters devClusters, PrintWriter out) {
        this.devClusters = devClusters;
        this.session = session;
        this.out = out;
    }

    @Override
    public void run() {
        if (session.tls().isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'dev' listens on loopback only and does not support TLS: omit --tls. On a machine of another cluster, set "
                            + NO_CONFIG);
        }
        long startNanos = System.nanoTime();
        EmbeddedCluster cluster = EmbeddedCluster.start(directory.toAbsolutePath(), basePort);
        try {
            session.group(cluster.group());
            createMissingVolumes();
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        Runner runner = Runner.start("dev", cluster.group(), Optional.empty());
        welcome(cluster, System.nanoTime() - startNanos);
        session.close();
        Optional<ApiServer> api = startApi(cluster);
        Closeable registration = register(cluster);
        Daemon.serve(
                "the embedded cluster",
                readyFile,
                () -> {
                    try (cluster;
                            runner) {
                        api.ifPresent(ApiServer::close);
                        registration.close();
                    }
                });
    }

    /** A failure is not fatal, because the cluster works without the API. */
    private Optional<ApiServer> startApi(EmbeddedCluster cluster) {
        try {
            Path backups = Files.createDirectories(directory.resolve("backups"));
            Map<String, String> stores = Map.of("local", StoreLocation.absolute(backups));
            ApiServer api =
                    ApiServer.start(
                            new HostPort("127.0.0.1", basePort + API_PORT),
                            Optional.empty(),
                            new ApiSettings(Optional.empty(), stores, Optional.empty()),
                            cluster.group(),
                            Optional.empty());
            out.printf(
                    "The API and the console are at %s/; '%s' makes a token.%n",
                    api.url(), command(cluster, "token create"));
            out.println("This link signs in once: " + api.signInLink());
            return Optional.of(api);
        } catch (IOException | StorageException | IllegalArgumentException e) {
            out.println("The API is not started: " + Reason.of(e));
            return Optional.empty();
        }
    }

    /**
     * Lets other commands discover the cluster. A failure is not fatal, because {@code --metadata}
     * still works.
     */
    private Closeable register(EmbeddedCluster cluster) {
        String group = list(cluster.group());
        try {
            Closeable registration = devClusters.register(group);
            out.println("In another terminal, try: " + command(cluster, "status"));
            return registration;
        } catch (IOException e) {
            out.printf(
                    "Commands need --metadata %s: cannot register the cluster: %s%n",
                    group, Reason.of(e));
            return () -> {};
        } finally {
            out.flush();
        }
    }

    /** Returns a command that reaches this cluster, and no other of this machine. */
    private static String command(EmbeddedCluster cluster, String words) {
        boolean configured = Files.exists(Ashlar.configFile(System.getenv()));
        return (configured ? NO_CONFIG + " " : "")
                + "ashlar "
                + words
                + " --metadata "
                + list(cluster.group());
    }

    private void createMissingVolumes() {
        Set<String> existing = volumes().stream().map(VolumeRow::name).collect(Collectors.toSet());
        for (VolumeSpec wanted : volumes) {
            if (!existing.contains(wanted.name())) {
                CreateVolume create =
                        new CreateVolume(
                                UUID.randomUUID(), wanted.name(), wanted.size().bytes(), 0, POLICY);
                Answers.retryWhileUnavailable(() -> session.submit(create, Answer.Volume.class));
            }
        }
    }

    private List<VolumeRow> volumes() {
        return Answers.retryWhileUnavailable(() -> session.volumes(false)).volumes();
    }

    private void welcome(EmbeddedCluster cluster, long nanos) {
        out.printf(
                "A cluster of three metadata peers and three servers is ready after"
                        + " %.1f s.%n  data      %s%n  metadata  %s%n  NBD       %s%n  NVMe      %s%n",
                nanos / 1e9,
                directory.toAbsolutePath(),
                list(cluster.group()),
                list(cluster.nbd()),
                list(cluster.nvme()));
        HostPort first = cluster.nbd().getFirst();
        for (VolumeRow volume : volumes()) {
            out.printf(
                    "Volume %s (%s), at any of the NBD addresses; for example%n"
                            + "  nbdcopy disk.img nbd://%s/%s%n"
                            + "  qemu-img convert -n -O raw disk.qcow2 nbd://%s/%s%n",
                    volume.name(),
                    new ByteSize(volume.sizeBytes()),
                    first,
                    volume.name(),
                    first,
                    volume.name());
        }
        out.printf("Ctrl-C stops the cluster; the data is kept.%n");
        out.flush();
    }

    private static String list(List<HostPort> addresses) {
        return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }
}
