package io.ashlar.dataplane.front;

import static io.ashlar.dataplane.front.QueueModel.MICRO;
import static io.ashlar.dataplane.front.QueueModel.MILLI;
import static io.ashlar.dataplane.front.QueueModel.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.front.QueueModel.Client;
import io.ashlar.dataplane.front.QueueModel.Path;
import io.ashlar.dataplane.front.QueueModel.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the throughput and latency that the window yields in a {@link QueueModel}. */
final class CongestionWindowTest {

    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    private static final Path DISK = new Path(40 * MICRO, 0.15, _ -> 200 * MICRO);
    private static final Path NVME = new Path(10 * MICRO, 5, _ -> 500 * MICRO);
    private static final Path DISTANT = new Path(5 * MICRO, 1.25, _ -> 20 * MILLI);

    private static final Workload GREEDY = new Workload(128, _ -> 128 * KIB);
    private static final Workload WRITER = new Workload(1, _ -> 4 * KIB);

    private static Path bimodal(int slowPercent, long slowNanos) {
        return new Path(
                20 * MICRO,
                1,
                random -> random.nextInt(100) < slowPercent ? slowNanos : 50 * MICRO);
    }

    static Stream<Arguments> pathsAndWorkloads() {
        Map<String, Path> paths =
                new TreeMap<>(
                        Map.of(
                                "disk",
                                DISK,
                                "NVMe",
                                NVME,
                                "2 % slow",
                                bimodal(2, 10 * MILLI),
                                "10 % slow",
                                bimodal(10, 8 * MILLI),
                                "50 % slow",
                                bimodal(50, 4 * MILLI)));
        Map<String, Workload> workloads =
                new TreeMap<>(
                        Map.of(
                                "4 KiB, depth 32", new Workload(32, _ -> 4 * KIB),
                                "4 KiB, depth 256", new Workload(256, _ -> 4 * KIB),
                                "64 KiB, depth 8", new Workload(8, _ -> 64 * KIB),
                                "1 MiB, depth 8", new Workload(8, _ -> MIB),
                                "128 KiB, depth 128", GREEDY,
                                "mixed sizes",
                                        new Workload(64, r -> r.nextInt(10) == 0 ? MIB : 4 * KIB)));
        List<Arguments> all = new ArrayList<>();
        paths.forEach((p, path) ->
                workloads.forEach(
                        (w, workload) -> all.add(Arguments.of(p + "; " + w, path, workload))));
        return all.stream();
    }

    private static double throughput(Path path, Workload workload, boolean neighbour) {
        QueueModel model = new QueueModel(path);
        if (neighbour) {
            model.addLightNeighbour();
        }
        Client client = model.add("v", workload);
        model.run(SECOND);
        return model.rate(client::bytes, 4 * SECOND);
    }

    private static void assertAtLeast(double least, double actual) {
        assertTrue(actual >= least, actual + " is less than " + least);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pathsAndWorkloads")
    void aVolumeKeepsItsThroughputIfItsNeighbourCausesNoLoad(
            String name, Path path, Workload workload) {
        double ratio = throughput(path, workload, true) / throughput(path, workload, false);
        assertTrue(ratio >= 0.9, name + ": " + ratio);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void greedyVolumesLeaveAShortQueueAndShareAllThroughput(int count) {
        QueueModel model = new QueueModel(DISK);
        Client writer = model.add("writer", WRITER);
        List<Client> greedy = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            greedy.add(model.add("greedy-" + i, GREEDY));
            model.run(1700 * MILLI);
        }
        model.run(10 * SECOND);

        // A request of 128 KiB takes 0.9 ms. Several volumes may raise the queue to the highest
        // target, or to four requests each.
        double longestMillis = Math.max(11, count * 3.7);
        assertAtLeast(1000 / longestMillis, model.rate(writer::requests, 5 * SECOND));
        double share = throughput(DISK, GREEDY, false) / count;
        for (Client one : greedy) {
            assertAtLeast(0.7 * share, model.rate(one::bytes, 5 * SECOND));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {128 * KIB, MIB})
    void aVolumeThatWouldStarveAWriterPausesForAThirdOfTheTime(int bytes) {
        Workload workload = new Workload(128, _ -> bytes);
        QueueModel model = new QueueModel(DISK);
        Client writer = model.add("writer", WRITER);
        double alone = model.rate(writer::requests, SECOND);
        Client greedy = model.add("greedy", workload);
        model.run(2 * SECOND);

        assertAtLeast(0.25 * alone, model.rate(writer::requests, 5 * SECOND));
        assertAtLeast(
                0.55 * throughput(DISK, workload, false), model.rate(greedy::bytes, 5 * SECOND));

        writer.limitIops(5);
        model.run(SECOND);
        assertAtLeast(
                0.9 * throughput(DISK, workload, false), model.rate(greedy::bytes, 5 * SECOND));
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 200, 100_000})
    void aVolumeDoesNotPauseForANeighbourThatGetsWhatItAsksFor(int iops) {
        QueueModel model = new QueueModel(NVME);
        model.add("writer", WRITER).limitIops(iops);
        Client greedy = model.add("greedy", GREEDY);
        model.run(2 * SECOND);

        assertAtLeast(0.9 * throughput(NVME, GREEDY, false), model.rate(greedy::bytes, 5 * SECOND));
    }

    @Test
    void aWriterThatStartsBehindALongQueueIsSoonServedQuickly() {
        QueueModel model = new QueueModel(DISK);
        model.add("greedy", GREEDY);
        model.run(3 * SECOND);
        Client writer = model.add("writer", WRITER);
        model.run(200 * MILLI);

        assertAtLeast(275, model.rate(writer::requests, 500 * MILLI));
    }

    @Test
    void aPathThatIsSlowerThanEveryTargetKeepsTheSlowPathWindow() {
        double perRoundTrip = throughput(DISTANT, GREEDY, true) * 20 * MILLI / SECOND;

        assertAtLeast(0.9 * CongestionWindow.SLOW_PATH_BYTES, perRoundTrip);
    }

    @Test
    void aRateLimitIsNotCongestion() {
        QueueModel model = new QueueModel(new Path(5 * MICRO, 1.25, _ -> 5 * MILLI));
        model.addLightNeighbour();
        Client client = model.add("v", GREEDY);
        client.limitIops(2000);
        model.run(SECOND);

        assertEquals(2000, model.rate(client::requests, 10 * SECOND), 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 30, 1000, 1020, 1040, 1500})
    void throughputAndShortQueuesReturnAfterAStall(int atMillis) {
        QueueModel model = new QueueModel(NVME);
        Client writer = model.add("writer", WRITER);
        Client greedy = model.add("greedy", GREEDY);
        model.run(atMillis * MILLI);
        model.stall(5 * SECOND);
        model.run(5 * SECOND + 200 * MILLI);

        assertAtLeast(0.85 * throughput(NVME, GREEDY, false), model.rate(greedy::bytes, SECOND));
        model.run(2 * SECOND);
        assertAtLeast(600, model.rate(writer::requests, SECOND));
    }

    @Test
    void aPathThatBecomesSlowerIsNotMistakenForAQueueForLong() {
        QueueModel model = new QueueModel(NVME);
        model.addLightNeighbour();
        Client client = model.add("v", GREEDY);
        model.run(1200 * MILLI);
        Path slower = new Path(10 * MICRO, 5, _ -> 5 * MILLI);
        model.changePath(slower);
        model.run(700 * MILLI);

        assertAtLeast(0.9 * throughput(slower, GREEDY, false), model.rate(client::bytes, SECOND));
    }

    @Test
    void requestsThatHangDoNotLimitTheOthers() {
        Path hanging = new Path(10 * MICRO, 5, r -> r.nextInt(200) == 0 ? 100 * SECOND : 5 * MILLI);
        QueueModel model = new QueueModel(hanging);
        model.addLightNeighbour();
        Client client = model.add("v", GREEDY);
        model.run(3 * SECOND);
        QueueModel alone = new QueueModel(hanging);
        Client unlimited = alone.add("v", GREEDY);
        alone.run(3 * SECOND);

        assertAtLeast(0.9 * unlimited.requests(), (double) client.requests());
    }

    @Test
    void aVolumeThatWritesInBurstsGetsALargerWindow() {
        QueueModel model = new QueueModel(NVME);
        model.addLightNeighbour();
        Client client = model.add("v", new Workload(16, _ -> 128 * KIB));
        client.issueInBursts(3 * SECOND);
        model.run(61 * SECOND);

        // At the minimum window, a burst takes 8.6 ms.
        assertTrue(client.nanosIntoBurst() < 2 * MILLI, client.nanosIntoBurst() + " ns");
    }

    @Test
    void aWindowThatIsNotFilledShrinksIfLatencyIsHighAndNeverGrows() {
        CongestionWindow window = new CongestionWindow();
        long now = 0;
        while (!window.admits(4 * MIB)) {
            now = round(window, now, MILLI);
        }
        for (int i = 0; i < 7; i++) {
            now = round(window, now, MILLI);
        }
        assertFalse(window.admits(8 * MIB));
        for (int i = 0; i < 4; i++) {
            now = round(window, now, 3 * MILLI);
        }

        assertFalse(window.admits(2 * MIB));
    }

    private static long round(CongestionWindow window, long now, long latencyNanos) {
        long end = now + 20 * MILLI;
        window.ended(4 * KIB, end - latencyNanos, end);
        return end;
    }
}
