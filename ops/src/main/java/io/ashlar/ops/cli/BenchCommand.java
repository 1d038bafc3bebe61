package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.metadata.model.NvmePaths;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.load.BlockClient;
import io.ashlar.ops.load.LoadGenerator;
import io.ashlar.ops.load.NvmeBlockClient;
import io.ashlar.ops.load.Workload;
import io.ashlar.ops.nvmeclient.Controller;
import io.ashlar.ops.nvmeclient.HostOptions;
import io.ashlar.ops.nvmeclient.Initiator;
import io.ashlar.ops.nvmeclient.TlsKeyFile;
import io.ashlar.ops.report.BenchReport;
import io.ashlar.ops.tool.Tool;
import io.ashlar.ops.volume.image.ToolAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code ashlar bench}: runs a fixed set of short workloads against a volume. */
@Command(
        name = "bench",
        description =
                "Runs a short benchmark on a volume, with fio over NBD by default. It only reads "
                        + "unless --write is given.")
final class BenchCommand implements Runnable {

    private static final Tool FIO = new Tool("fio", "fio").endingWithUs();

    private static final double[] PERCENTILES = {1, 50, 90, 99, 99.9, 99.99};

    private record Job(String name, boolean random, int bytes, int depth, boolean writes) {}

    private static final List<Job> JOBS =
            List.of(
                    new Job("4 KiB random read, depth 1", true, 4096, 1, false),
                    new Job("4 KiB random read, depth 32", true, 4096, 32, false),
                    new Job("1 MiB read, depth 8", false, 1 << 20, 8, false),
                    new Job("4 KiB random write, depth 1", true, 4096, 1, true),
                    new Job("4 KiB random write, depth 32", true, 4096, 32, true),
                    new Job("1 MiB write, depth 8", false, 1 << 20, 8, true));

    private final Session session;

    @Parameters(paramLabel = "VOLUME")
    private String volume = "";

    @Option(
            names = "--write",
            description = "Also runs the write tests. The volume's content is LOST.")
    private boolean write;

    @Option(
            names = "--seconds",
            defaultValue = "3",
            paramLabel = "DURATION",
            description = "The duration of each test (default: ${DEFAULT-VALUE}).")
    private Duration duration = Duration.ZERO;

    @Option(
            names = "--nvme-host",
            paramLabel = "NQN",
            description =
                    "Uses NVMe/TCP and a built-in initiator instead, as this host. The volume must "
                            + "be published to it.")
    private Optional<String> nvmeHost = Optional.empty();

    @Option(
            names = "--nvme-tls-key",
            paramLabel = "FILE",
            description = "Uses TLS for --nvme-host, with the host's key in this file.")
    private Optional<Path> nvmeTlsKey = Optional.empty();

    BenchCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (nvmeTlsKey.isPresent() && nvmeHost.isEmpty()) {
            throw new StorageException(ErrorCode.INVALID, "--nvme-tls-key needs --nvme-host");
        }
        VolumeView view = session.volume(volume);
        session.print(nvmeHost.map(host -> overNvme(view, host)).orElseGet(() -> overNbd(view)));
    }

    private BenchReport overNbd(VolumeView view) {
        ToolAccess access = new ToolAccess(session, view);
        String export = view.volume().name();
        return access.with(
                export,
                uri -> measureAll(access.shownUri(export), job -> measureWithFio(uri, job)));
    }

    private BenchReport overNvme(VolumeView view, String host) {
        Publication publication = publication(view, host);

        SubsystemNqn base =
                new SubsystemNqn(session.clusterId(), view.volume().id(), Optional.empty());
        String nqn = publication.nqn(base).toString();
        String hostNqn =
                NodeNqn.isNodeId(host) ? new NodeNqn(host, publication.number()).toString() : host;
        List<HostPort> addresses =
                NvmePaths.of(view, session.listServers().servers()).stream()
                        .map(NvmePort::address)
                        .toList();
        HostOptions plain = HostOptions.of(hostNqn);
        HostOptions options = nvmeTlsKey.map(TlsKeyFile::read).map(plain::withTls).orElse(plain);
        try (Initiator initiator = new Initiator(options)) {
            Controller path = initiator.connectToBest(addresses, nqn);
            BlockClient client = new NvmeBlockClient(initiator.loop(), path);
            return measureAll(
                    "nvme+tcp://" + path.address() + "/" + nqn,
                    job -> measure(client, path.namespace().bytes(), job));
        }
    }

    private Publication publication(VolumeView view, String host) {
        for (Publication each : view.volume().publications().hosts()) {
            if (each.node().equals(host)) {
                return each;
            }
        }
        throw new StorageException(
                ErrorCode.NOT_FOUND,
                "volume '%s' is not published to %s; run 'ashlar volume publish' first"
                        .formatted(volume, host));
    }

    private BenchReport measureAll(String uri, Function<Job, BenchReport.Load> measure) {
        List<BenchReport.Load> loads = new ArrayList<>();
        for (Job job : JOBS) {
            if (write || !job.writes()) {
                session.err().println(job.name() + " for " + duration.toSeconds() + " s");
                session.err().flush();
                loads.add(measure.apply(job));
            }
        }
        return new BenchReport(volume, uri, loads);
    }

    private BenchReport.Load measure(BlockClient client, long bytes, Job job) {
        Workload workload =
                new Workload(job.random(), job.writes() ? 0 : 100, job.bytes(), job.depth(), 0);
        LoadGenerator.Result result = LoadGenerator.run(client, workload, bytes, duration);
        SortedMap<Double, Double> microseconds = new TreeMap<>();
        for (double percentile : PERCENTILES) {
            microseconds.put(percentile, result.latencies().microseconds(percentile));
        }
        return new BenchReport.Load(
                job.name(), result.iops(), result.iops() * job.bytes() / (1 << 20), microseconds);
    }

    private BenchReport.Load measureWithFio(String uri, Job job) {
        String direction = job.writes() ? "write" : "read";
        JsonNode result =
                FIO.json(
                                "--name=bench",
                                "--ioengine=nbd",
                                "--thread",
                                "--uri=" + uri,
                                "--rw=" + (job.random() ? "rand" : "") + direction,
                                "--bs=" + job.bytes(),
                                "--iodepth=" + job.depth(),
                                "--time_based",
                                "--runtime=" + duration.toSeconds(),
                                "--randrepeat=0",
                                "--norandommap",
                                "--output-format=json")
                        .get("jobs")
                        .get(0);
        JsonNode side = result.get(direction);
        return new BenchReport.Load(
                job.name(),
                side.get("iops").asDouble(),
                side.get("bw").asDouble() / 1024,
                microseconds(side.get("clat_ns").get("percentile")));
    }

    /**
     * Converts fio's latency percentiles from nanoseconds. Its keys use a decimal point in every
     * locale.
     */
    static SortedMap<Double, Double> microseconds(JsonNode percentiles) {
        SortedMap<Double, Double> microseconds = new TreeMap<>();
        for (double percentile : PERCENTILES) {
            JsonNode nanos = percentiles.get(String.format(Locale.ROOT, "%.6f", percentile));
            if (nanos != null) {
                microseconds.put(percentile, nanos.asDouble() / 1000);
            }
        }
        return microseconds;
    }
}
