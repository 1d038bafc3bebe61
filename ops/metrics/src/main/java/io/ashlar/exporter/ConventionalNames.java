package io.ashlar.exporter;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot.UnknownDataPointSnapshot;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Exports some metrics a second time, under names that follow Prometheus' naming conventions. Their
 * original names, which come from earlier releases, violate those conventions. This needs code,
 * because the JMX exporter's rules can neither create a histogram nor give an attribute two names.
 *
 * <p>Adding a suffix to the original name is not enough, because OpenMetrics treats {@code x} and
 * {@code x_total} as one family.
 */
final class ConventionalNames {

    private static final String BUCKETS = "_buckets";
    private static final String BOUND = "le";

    private static final Pattern NETWORK_COUNTER =
            Pattern.compile(
                    "ashlar_net_(sent_.*|received_.*|links_(silent|overflowed|refused_.*))");

    private ConventionalNames() {}

    /** Returns the given metrics unchanged, together with their conventionally named copies. */
    static MetricSnapshots addTo(MetricSnapshots released) {
        Map<String, MetricSnapshot> families = new LinkedHashMap<>();
        released.forEach(metric -> families.put(family(metric), metric));
        for (MetricSnapshot metric : released) {
            copy(metric, families).ifPresent(copy -> families.putIfAbsent(family(copy), copy));
        }
        return new MetricSnapshots(families.values());
    }

    private static String family(MetricSnapshot metric) {
        String name = metric.getMetadata().getPrometheusName();
        return metric instanceof CounterSnapshot ? name.replaceFirst("_total$", "") : name;
    }

    private static Optional<MetricSnapshot> copy(
            MetricSnapshot metric, Map<String, MetricSnapshot> families) {
        String name = family(metric);
        if (name.startsWith("ashlar_") && name.endsWith("_seconds" + BUCKETS)) {
            String stem = name.substring(0, name.length() - BUCKETS.length());
            String histogram =
                    stem.replaceFirst("(_delay|_duration)?_seconds$", "_latency_seconds");
            return Optional.ofNullable(families.get(stem))
                    .map(sums -> histogram(histogram, metric, sums));
        } else if (NETWORK_COUNTER.matcher(name).matches()) {
            return Optional.of(counter(name.replaceFirst("_net_", "_network_"), metric));
        } else if (name.equals("ashlar_volume_limited_seconds")) {
            return Optional.of(counter("ashlar_volume_throttled_seconds", metric));
        } else if (name.startsWith("ashlar_raft_") && metric instanceof UnknownSnapshot raft) {
            return snakeCase(raft);
        }
        return Optional.empty();
    }

    private static MetricSnapshot histogram(
            String name, MetricSnapshot buckets, MetricSnapshot sums) {
        Map<Labels, SortedMap<Double, Long>> cumulative = new HashMap<>();
        for (DataPointSnapshot point : buckets.getDataPoints()) {
            Labels.Builder labels = Labels.builder();
            double bound = Double.POSITIVE_INFINITY;
            for (Label label : point.getLabels()) {
                if (!label.getName().equals(BOUND)) {
                    labels.label(label.getName(), label.getValue());
                } else if (!label.getValue().equals("+Inf")) {
                    bound = Double.parseDouble(label.getValue());
                }
            }
            cumulative
                    .computeIfAbsent(labels.build(), _ -> new TreeMap<>())
                    .put(bound, (long) value(point));
        }
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name(name).help("Distribution of the latency.");
        for (DataPointSnapshot sum : sums.getDataPoints()) {
            SortedMap<Double, Long> counts = cumulative.get(sum.getLabels());
            if (counts != null) {
                histogram.dataPoint(
                        HistogramDataPointSnapshot.builder()
                                .labels(sum.getLabels())
                                .classicHistogramBuckets(separate(counts))
                                .sum(value(sum))
                                .build());
            }
        }
        return histogram.build();
    }

    /** Converts cumulative counts to the per-bucket counts that the client library expects. */
    private static ClassicHistogramBuckets separate(SortedMap<Double, Long> cumulative) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        long below = 0;
        for (Map.Entry<Double, Long> bucket : cumulative.entrySet()) {
            buckets.bucket(bucket.getKey(), bucket.getValue() - below);
            below = bucket.getValue();
        }
        return buckets.build();
    }

    private static MetricSnapshot counter(String name, MetricSnapshot original) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help(original));
        for (DataPointSnapshot point : original.getDataPoints()) {
            counter.dataPoint(
                    CounterDataPointSnapshot.builder()
                            .labels(point.getLabels())
                            .value(value(point))
                            .build());
        }
        return counter.build();
    }

    /**
     * Returns a copy of a metric with a snake_case name, if that name differs. It drops the suffix
     * {@code _count}, which is reserved for histograms.
     */
    private static Optional<MetricSnapshot> snakeCase(UnknownSnapshot original) {
        String released = family(original);
        String name =
                released.replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_")
                        .toLowerCase(Locale.ROOT)
                        .replaceFirst("_count$", "");
        if (name.equals(released)) {
            return Optional.empty();
        }
        UnknownSnapshot.Builder copy = UnknownSnapshot.builder().name(name).help(help(original));
        original.getDataPoints().forEach(copy::dataPoint);
        return Optional.of(copy.build());
    }

    private static String help(MetricSnapshot original) {
        return "The same as " + family(original) + ".";
    }

    private static double value(DataPointSnapshot point) {
        return switch (point) {
            case CounterDataPointSnapshot counter -> counter.getValue();
            case GaugeDataPointSnapshot gauge -> gauge.getValue();
            case UnknownDataPointSnapshot unknown -> unknown.getValue();
            default -> throw new IllegalArgumentException(point.getClass().getName());
        };
    }
}
