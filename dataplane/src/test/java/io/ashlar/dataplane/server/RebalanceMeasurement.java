package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.file.FileTree;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Adds a fourth server to three that are 70 % full, under a verifying load, and prints what the
 * balancer did. {@code ops/bench/rebalance} runs it. All servers run in this process. It fails on
 * wrong data, uneven devices, needless moves, or a move in the quiet period. The latencies are only
 * printed.
 */
final class RebalanceMeasurement {

    private static final int MIB = 1 << 20;
    private static final int BLOCK = 4096;
    private static final int VOLUME = 32 * MIB;
    private static final long DEVICE = Long.getLong("rebalance.deviceMiB", 512) * MIB;
    private static final long BUDGET = Long.getLong("rebalance.budgetMiB", 0) * MIB;
    private static final Duration BASELINE =
            Duration.ofSeconds(Long.getLong("rebalance.baselineSeconds", 20));
    private static final Duration QUIET =
            Duration.ofSeconds(Long.getLong("rebalance.quietSeconds", 600));

    /** The balancer has finished when it has been idle for longer than it waits for freed space. */
    private static final Duration FINISHED = Duration.ofSeconds(15);

    private static final long EXTENT = 8L * MIB;

    private final List<NbdClient> clients = new ArrayList<>();

    /** The version of each block of each volume. */
    private final List<int[]> versions = new ArrayList<>();

    private final Random random = new Random(1);

    public static void main(String[] args) throws Exception {
        Path directory = Files.createTempDirectory("ashlar-rebalance-");
        try {
            new RebalanceMeasurement().addAFourthServer(directory);
        } finally {
            FileTree.delete(directory);
        }
    }

    private void addAFourthServer(Path directory) throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, server -> server.useOneDevice(DEVICE))) {
            cluster.balance(true);
            cluster.client()
                    .submit(
                            new Command.Configure(
                                    new ClusterSettings(BUDGET, Duration.ofMinutes(10))));
            while (cluster.deviceSpaces().size() < 3) {
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
            long usable = cluster.deviceSpaces().getFirst().freeBytes();
            while (clients.size() < Math.round(0.7 * usable / VOLUME)) {
                fillVolume(cluster);
            }
            List<Long> before = load(BASELINE);
            System.out.println("fills before: " + fills(cluster));

            cluster.start("server-4");
            long began = System.nanoTime();
            long lastBusy = began;
            List<Long> during = new ArrayList<>();
            while (System.nanoTime() - lastBusy < FINISHED.toNanos()) {
                List<Long> latencies = load(Duration.ofMillis(500));
                if (!balance(cluster).running().isEmpty()) {
                    during.addAll(latencies);
                    lastBusy = System.nanoTime();
                }
            }
            long moves = moves(cluster);
            long stored = (long) clients.size() * VOLUME;
            // The new device must come within 10 points of the three, which each give a third.
            double necessary = 0.75 * (stored - 0.1 * usable);
            double spread = balance(cluster).spread();
            System.out.printf(
                    "fills after: %s, spread %.1f points, in %d s%n",
                    fills(cluster), 100 * spread, Duration.ofNanos(lastBusy - began).toSeconds());
            System.out.printf(
                    "moved %d MiB, %.2f times the necessary %.0f MiB%n",
                    moves * EXTENT / MIB, moves * EXTENT / necessary, necessary / MIB);
            System.out.printf(
                    "p99 before %.2f ms, during %.2f ms: %.2f times%n",
                    p99(before), p99(during), p99(during) / p99(before));

            load(QUIET);
            long later = moves(cluster) - moves + balance(cluster).running().size();
            System.out.printf("moves in the next %d s: %d%n", QUIET.toSeconds(), later);
            verifyAndClose();
            assertTrue(spread <= 0.10, "the devices are uneven");
            assertTrue(moves * EXTENT <= 1.2 * necessary, "too much has moved");
            assertEquals(0, later, "a balanced cluster moved mirrors");
        }
    }

    private void fillVolume(TestCluster cluster) throws IOException {
        int volume = clients.size();
        cluster.createVolume("v" + volume, VOLUME, EXTENT, new VolumePolicy(3, 2));
        clients.add(cluster.connect("server-" + (1 + volume % 3), "v" + volume));
        versions.add(new int[VOLUME / BLOCK]);
        for (int at = 0; at < VOLUME; at += MIB) {
            clients.get(volume).write(at, content(volume, at, MIB));
        }
        clients.get(volume).flush();
    }

    private void verifyAndClose() throws IOException {
        for (int volume = 0; volume < clients.size(); volume++) {
            for (int at = 0; at < VOLUME; at += MIB) {
                assertArrayEquals(content(volume, at, MIB), clients.get(volume).read(at, MIB));
            }
            clients.get(volume).close();
        }
    }

    /** Returns the current content of a range of whole blocks. */
    private byte[] content(int volume, int at, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            int block = (at + bytes.position()) / BLOCK;
            bytes.putInt(1 + volume).putInt(block).putLong(versions.get(volume)[block]);
        }
        return bytes.array();
    }

    /**
     * Sends about 500 random requests a second, 30 % of them writes, and returns their latencies in
     * nanoseconds.
     */
    private List<Long> load(Duration time) throws IOException {
        List<Long> latencies = new ArrayList<>();
        for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
            int volume = random.nextInt(clients.size());
            int block = random.nextInt(VOLUME / BLOCK);
            boolean writes = random.nextInt(10) < 3;
            versions.get(volume)[block] += writes ? 1 : 0;
            byte[] content = content(volume, block * BLOCK, BLOCK);
            long began = System.nanoTime();
            if (writes) {
                clients.get(volume).write((long) block * BLOCK, content);
            } else {
                assertArrayEquals(content, clients.get(volume).read((long) block * BLOCK, BLOCK));
            }
            latencies.add(System.nanoTime() - began);
            LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
        }
        return latencies;
    }

    private static double p99(List<Long> nanos) {
        return nanos.stream().sorted().skip(nanos.size() * 99L / 100).findFirst().orElseThrow()
                / 1e6;
    }

    private static Answer.Balance balance(TestCluster cluster) {
        return (Answer.Balance) cluster.client().ask(new Query.ShowBalance(false));
    }

    /** Counts the moves that have ended, including cancelled ones. */
    private static long moves(TestCluster cluster) {
        return ((Answer.News) cluster.client().ask(new Query.ReadNews(-1000, 1000)))
                .rows().stream()
                        .filter(row ->
                                row.kind() == NewsKind.MIRROR_MOVED
                                        || row.kind() == NewsKind.MOVE_CANCELLED)
                        .count();
    }

    private static List<String> fills(TestCluster cluster) {
        return cluster.deviceSpaces().stream()
                .map(space -> "%.1f %%".formatted(100.0 * space.usedBytes() / space.usableBytes()))
                .toList();
    }
}
