package io.ashlar.ops.report;

import java.util.List;
import java.util.SortedMap;

/**
 * The results of a short benchmark.
 *
 * @param volume the volume's name
 * @param uri the NBD URI that was used, or {@code nvme+tcp://ADDRESS/SUBSYSTEM}
 * @param loads one entry per workload
 */
public record BenchReport(String volume, String uri, List<Load> loads) implements Report {

    private static final int WIDTH = 40;
    private static final double DECADES = 5; // from 10 us to 1 s

    /**
     * The results of one workload.
     *
     * @param name a description of the workload
     * @param iops requests per second
     * @param mibPerSecond throughput
     * @param microseconds latency by percentile, with keys such as {@code 99.0}
     */
    public record Load(
            String name,
            double iops,
            double mibPerSecond,
            SortedMap<Double, Double> microseconds) {}

    @Override
    public String text() {
        TextTable table = new TextTable("LOAD", "IOPS", "MiB/s", "p50 us", "p99 us", "p99.9 us");
        for (Load load : loads) {
            table.row(
                    load.name(),
                    "%,.0f".formatted(load.iops()),
                    "%,.0f".formatted(load.mibPerSecond()),
                    at(load, 50),
                    at(load, 99),
                    at(load, 99.9));
        }
        StringBuilder text = new StringBuilder(table.toString());
        for (Load load : loads) {
            text.append("\n\n").append(load.name()).append(", latency");
            load.microseconds()
                    .forEach((percentile, us) ->
                            text.append(
                                    "\n%7.2f %% %-40s %,.0f us"
                                            .formatted(percentile, bar(us), us)));
        }
        return text.toString();
    }

    private static String at(Load load, double percentile) {
        return "%,.0f".formatted(load.microseconds().getOrDefault(percentile, 0.0));
    }

    /** A bar on a logarithmic scale: a fifth of the width is a factor of ten. */
    private static String bar(double microseconds) {
        double decades = Math.log10(Math.max(10, microseconds)) - 1;
        return "#".repeat((int) Math.min(WIDTH, 1 + decades / DECADES * (WIDTH - 1)));
    }
}
