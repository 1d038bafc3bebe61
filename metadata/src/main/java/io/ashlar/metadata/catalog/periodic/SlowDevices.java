package io.ashlar.metadata.catalog.periodic;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.SlowDeviceLimits;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;

/**
 * Decides which devices are slow, from the latencies in heartbeats (operate/recovery.md, "A device
 * is slow"). The measurements are kept only in the leader's memory, and the verdict in the device's
 * row. Thread-safe.
 *
 * <p>Reads and writes are judged separately, in windows. A window is slow if its mean latency
 * exceeds both a floor and a multiple of the median of the device's class. The median includes the
 * device itself, so fewer than half of a class can be slow.
 */
public final class SlowDevices {

    /** The default interval of evaluations, and so the shortest window. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /** A window that has too few requests after this time is discarded. */
    private static final Duration MAX_WINDOW = Duration.ofMinutes(1);

    private static final int MIN_REQUESTS = 5;

    /** A device that completes more requests per second is busy: its latency is queueing time. */
    private static final int BUSY_RATE = 100;

    private static final int MIN_CLASS_SIZE = 3;
    private static final double FLOOR_MICROS = SlowDeviceLimits.LATENCY.toNanos() / 1e3;
    private static final int FACTOR = 5;

    /** The consecutive slow windows of one kind after which a device is slow. */
    public static final int WINDOWS_TO_MARK = 6;

    /** The consecutive windows below half the threshold after which it has recovered. */
    public static final int WINDOWS_TO_CLEAR = 12;

    /** The requests of one kind on one device. */
    private static final class Series {
        private long requests;
        private double totalMicros;
        private int intervals;
        private int slowWindows;

        /**
         * The latest mean latency, however few requests it rests on. It is kept while the device is
         * idle.
         */
        private OptionalLong micros = OptionalLong.empty();

        void add(long count, long meanMicros) {
            if (count > 0 && meanMicros >= 0) {
                requests += count;
                totalMicros += (double) count * meanMicros;
                micros = OptionalLong.of(Math.round(totalMicros / requests));
            }
        }

        /**
         * Ends an interval. Returns the window's latency divided by the threshold, if the window is
         * complete.
         */
        OptionalDouble endInterval(Duration interval, OptionalLong median) {
            intervals++;
            double seconds = intervals * (interval.toMillis() / 1000.0);
            if (requests < MIN_REQUESTS && seconds < MAX_WINDOW.toSeconds()) {
                return OptionalDouble.empty();
            }
            OptionalDouble ratio = OptionalDouble.empty();
            if (requests > BUSY_RATE * seconds) {
                ratio = OptionalDouble.of(0);
            } else if (requests >= MIN_REQUESTS) {
                ratio =
                        OptionalDouble.of(
                                totalMicros
                                        / requests
                                        / Math.max(
                                                FLOOR_MICROS, (double) FACTOR * median.orElse(0)));
            }
            // Without a median, the floor alone can keep a device marked, but cannot mark it.
            slowWindows = median.isPresent() && ratio.orElse(0) >= 1 ? slowWindows + 1 : 0;
            requests = 0;
            totalMicros = 0;
            intervals = 0;
            return ratio;
        }
    }

    private static final class Measured {
        private final Series reads = new Series();
        private final Series writes = new Series();
        private int goodWindows;

        /**
         * The latency with which other devices' reads are compared. Writes count too, because a
         * mirror may serve no reads, or only cached ones.
         */
        OptionalLong readReference() {
            return LongStream.concat(reads.micros.stream(), writes.micros.stream()).max();
        }
    }

    private final Map<DeviceId, Measured> devices = new HashMap<>();
    private final Duration interval;
    private OptionalLong evaluatedAt = OptionalLong.empty();

    /** Creates a detector without measurements, which evaluates them at this interval. */
    public SlowDevices(Duration interval) {
        this.interval = interval;
    }

    /** Discards all measurements after an election. */
    public synchronized void restart() {
        devices.clear();
        evaluatedAt = OptionalLong.empty();
    }

    /** Records the latencies of one heartbeat. */
    public synchronized void heard(List<ServerLoad.DeviceLatency> latencies) {
        for (ServerLoad.DeviceLatency latency : latencies) {
            Measured measured = measured(latency.device());
            measured.reads.add(latency.reads(), latency.readMicros());
            measured.writes.add(latency.writes(), latency.writeMicros());
        }
    }

    private Measured measured(DeviceId device) {
        return devices.computeIfAbsent(device, _ -> new Measured());
    }

    /**
     * Returns the commands that mark or clear devices. One that is not applied is repeated at the
     * next evaluation.
     *
     * @param now the monotonic clock, in nanoseconds
     */
    public synchronized List<Command> due(TablesView tables, long now) {
        if (evaluatedAt.isEmpty()) {
            evaluatedAt = OptionalLong.of(now);
        }
        if (now - evaluatedAt.getAsLong() < interval.toNanos()) {
            return List.of();
        }
        evaluatedAt = OptionalLong.of(now);
        Set<DeviceId> missing = new Availability(tables, LeaderView.NOTHING).missing();
        List<DeviceRow> working =
                tables.devices().rows().stream()
                        .filter(row -> !missing.contains(row.id()))
                        .toList();
        devices.keySet().retainAll(working.stream().map(DeviceRow::id).collect(Collectors.toSet()));
        List<Command> due = new ArrayList<>();
        for (List<DeviceRow> ofClass :
                working.stream()
                        .collect(
                                Collectors.groupingBy(
                                        DeviceRow::deviceClass,
                                        LinkedHashMap::new,
                                        Collectors.toList()))
                        .values()) {
            OptionalLong reads = median(ofClass, Measured::readReference);
            OptionalLong writes = median(ofClass, measured -> measured.writes.micros);
            ofClass.forEach(row -> judge(row, reads, writes).ifPresent(due::add));
        }
        return List.copyOf(due);
    }

    private OptionalLong median(List<DeviceRow> rows, Function<Measured, OptionalLong> latency) {
        long[] known =
                rows.stream()
                        .flatMapToLong(row -> latency.apply(measured(row.id())).stream())
                        .sorted()
                        .toArray();
        return known.length < MIN_CLASS_SIZE
                ? OptionalLong.empty()
                : OptionalLong.of(known[known.length / 2]);
    }

    private Optional<Command> judge(
            DeviceRow row, OptionalLong readMedian, OptionalLong writeMedian) {
        Measured device = measured(row.id());
        DoubleStream.concat(
                        device.reads.endInterval(interval, readMedian).stream(),
                        device.writes.endInterval(interval, writeMedian).stream())
                .max()
                .ifPresent(worst -> device.goodWindows = worst < 0.5 ? device.goodWindows + 1 : 0);
        if (row.slow()) {
            return device.goodWindows >= WINDOWS_TO_CLEAR
                    ? Optional.of(new Command.SetDeviceSlow(row.id(), false, ""))
                    : Optional.empty();
        }
        return evidence("reads", device.reads, readMedian)
                .or(() -> evidence("writes", device.writes, writeMedian))
                .map(text -> new Command.SetDeviceSlow(row.id(), true, text));
    }

    private static Optional<String> evidence(String kind, Series series, OptionalLong median) {
        if (series.slowWindows < WINDOWS_TO_MARK || median.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "its %s take %s ms, and the median of its class is %s ms"
                        .formatted(
                                kind,
                                series.micros.orElseThrow() / 1000,
                                Math.ceilDiv(median.getAsLong(), 1000)));
    }
}
