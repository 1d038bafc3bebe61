package io.ashlar.ops.health;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.VolumeUse;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The current client I/O per volume, busiest first. */
public record TopReport(List<Volume> volumes) implements Report {

    /**
     * The I/O of one volume, summed over all servers. Counts are per second, except for {@code
     * copyLeftBytes}.
     *
     * @param writes the number of writes, including trims and zero writes
     * @param waitMillis the mean request latency
     * @param copiedBytes the bytes copied by resyncs
     * @param copyLeftBytes the bytes that resyncs have yet to copy
     */
    public record Volume(
            String volume,
            long reads,
            long writes,
            long readBytes,
            long writtenBytes,
            double waitMillis,
            long copiedBytes,
            long copyLeftBytes) {

        private long requests() {
            return reads + writes;
        }
    }

    /** Builds the report from the servers' latest heartbeat reports. */
    public static TopReport of(Collection<ServerReport> reports) {
        Map<String, Volume> volumes = new TreeMap<>();
        for (ServerReport report : reports) {
            for (VolumeUse use : report.volumes()) {
                Volume one =
                        new Volume(
                                use.volume(),
                                use.reads(),
                                use.writes(),
                                use.readBytes(),
                                use.writtenBytes(),
                                use.waitMicros() / 1e3,
                                use.copiedBytes(),
                                use.leftBytes());
                volumes.merge(use.volume(), one, TopReport::sum);
            }
        }
        return new TopReport(
                volumes.values().stream()
                        .sorted(Comparator.comparingLong(Volume::requests).reversed())
                        .toList());
    }

    private static Volume sum(Volume a, Volume b) {
        double waited = a.waitMillis * a.requests() + b.waitMillis * b.requests();
        return new Volume(
                a.volume,
                a.reads + b.reads,
                a.writes + b.writes,
                a.readBytes + b.readBytes,
                a.writtenBytes + b.writtenBytes,
                waited / Math.max(1, a.requests() + b.requests()),
                a.copiedBytes + b.copiedBytes,
                a.copyLeftBytes + b.copyLeftBytes);
    }

    @Override
    public String text() {
        if (volumes.isEmpty()) {
            return "no client I/O";
        }
        TextTable table =
                new TextTable(
                        "VOLUME", "READS/S", "WRITES/S", "READ/S", "WRITTEN/S", "WAIT", "TO COPY");
        for (Volume v : volumes) {
            table.row(
                    v.volume,
                    v.reads,
                    v.writes,
                    new ByteSize(v.readBytes),
                    new ByteSize(v.writtenBytes),
                    String.format(Locale.ROOT, "%.1f ms", v.waitMillis),
                    v.copyLeftBytes == 0 ? "" : new ByteSize(v.copyLeftBytes));
        }
        return table.toString();
    }
}
