package io.ashlar.ops.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.image.ImageTransfer;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.BenchReport;
import io.ashlar.ops.tool.Tool;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar bench}: runs a fixed set of short fio workloads against a volume over NBD. */
@Command(
        name = "bench",
        description =
                "Runs a short fio benchmark on a volume. It only reads unless "
                        + "--write is given.")
final class BenchCommand implements Runnable {

    private static final Tool FIO = new Tool("fio", "fio").endingWithUs();

    /** The parameters of one fio job. */
    private record Workload(String name, String pattern, String size, int depth, boolean writes) {}

    private static final List<Workload> WORKLOADS =
            List.of(
                    new Workload("4 KiB random read, depth 1", "randread", "4k", 1, false),
                    new Workload("4 KiB random read, depth 32", "randread", "4k", 32, false),
                    new Workload("1 MiB read, depth 8", "read", "1M", 8, false),
                    new Workload("4 KiB random write, depth 1", "randwrite", "4k", 1, true),
                    new Workload("4 KiB random write, depth 32", "randwrite", "4k", 32, true),
                    new Workload("1 MiB write, depth 8", "write", "1M", 8, true));

    private final Session session;
    private final PrintWriter progress;

    @Parameters(paramLabel = "VOLUME")
    private String volume = "";

    @Option(
            names = "--write",
            description = "Also runs the write tests. The volume's content is LOST.")
    private boolean write;

    @Option(
            names = "--seconds",
            defaultValue = "3",
            paramLabel = "N",
            description = "The duration of each test (default: ${DEFAULT-VALUE}).")
    private int seconds;

    BenchCommand(Session session, PrintWriter progress) {
        this.session = session;
        this.progress = progress;
    }

    @Override
    public void run() {
        VolumeView view = session.ask(new Query.ShowVolume(volume), Answer.Volume.class).view();
        List<ServerRow> servers =
                session.ask(new Query.ListServers(), Answer.Servers.class).servers();
        String uri = ImageTransfer.uri(view, servers);
        List<BenchReport.Load> loads = new ArrayList<>();
        for (Workload workload : WORKLOADS) {
            if (write || !workload.writes()) {
                progress.println(workload.name() + " for " + seconds + " s");
                progress.flush();
                loads.add(measure(uri, workload));
            }
        }
        session.print(new BenchReport(volume, uri, loads));
    }

    private BenchReport.Load measure(String uri, Workload workload) {
        JsonNode job =
                FIO.json(
                                "--name=bench",
                                "--ioengine=nbd",
                                "--thread",
                                "--uri=" + uri,
                                "--rw=" + workload.pattern(),
                                "--bs=" + workload.size(),
                                "--iodepth=" + workload.depth(),
                                "--time_based",
                                "--runtime=" + seconds,
                                "--randrepeat=0",
                                "--norandommap",
                                "--output-format=json")
                        .get("jobs")
                        .get(0);
        JsonNode side = job.get(workload.writes() ? "write" : "read");
        return new BenchReport.Load(
                workload.name(),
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
        for (double percentile : new double[] {1, 50, 90, 99, 99.9, 99.99}) {
            JsonNode nanos = percentiles.get(String.format(Locale.ROOT, "%.6f", percentile));
            if (nanos != null) {
                microseconds.put(percentile, nanos.asDouble() / 1000);
            }
        }
        return microseconds;
    }
}
