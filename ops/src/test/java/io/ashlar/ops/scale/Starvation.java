package io.ashlar.ops.scale;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Starves the metadata peers of CPU with SIGSTOP and SIGCONT. Checks that retries do not amplify
 * the overload, and that the cluster recovers when the starvation ends.
 */
final class Starvation {

    /**
     * Longer than the request timeout, so that the peers see requests that clients have abandoned.
     */
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private static final int INTERVALS = 5;

    /** The rate is flat if no interval exceeds the first by more than this factor. */
    private static final double MAX_GROWTH = 1.5;

    private static final long MAX_LOG_BYTES = 1_000_000;
    private static final double MAX_RECOVERY_SECONDS = 30;

    private final GroupSteps group;
    private final Processes processes;
    private final ClientSteps clients;
    private volatile boolean over;

    Starvation(GroupSteps group, ClientSteps clients) {
        this.group = group;
        this.processes = group.processes();
        this.clients = clients;
    }

    /**
     * Runs the starvation test.
     *
     * @param percent the percentage of time for which the peers run
     * @throws IllegalStateException if any limit was exceeded; the message names each one
     */
    void run(int seconds, int percent) {
        if (seconds < INTERVALS || percent < 0 || percent > 99) {
            throw new IllegalArgumentException("starve takes 5 s or more, and 0 to 99 percent");
        }
        try (ClientSteps.Load load = clients.load()) {
            Timing.until(() -> isHealthy() && load.allServedSince(load.began()));
            long logged = processes.logBytes();
            List<Double> rates = starve(seconds, percent);
            long ended = System.nanoTime();
            System.out.printf("  requests a second, in fifths: %s%n", rates);
            Timing.until(() -> load.allServedSince(ended) && isHealthy());
            double recovery = Timing.since(ended);
            logged = processes.logBytes() - logged;
            System.out.printf(
                    "  the logs grew by %d bytes; healthy %.1f s after the end%n",
                    logged, recovery);
            judge(rates, logged, recovery);
        }
    }

    private static void judge(List<Double> rates, long logged, double recovery) {
        List<String> missed = new ArrayList<>();
        if (Collections.max(rates) > MAX_GROWTH * rates.getFirst()) {
            missed.add("the request rate grew");
        }
        if (logged >= MAX_LOG_BYTES) {
            missed.add("the logs grew by 1 MB or more");
        }
        if (recovery > MAX_RECOVERY_SECONDS) {
            missed.add("the recovery took more than 30 s");
        }
        if (!missed.isEmpty()) {
            throw new IllegalStateException(String.join("; ", missed));
        }
    }

    /** Starves the peers, and returns the servers' total requests per second in each interval. */
    private List<Double> starve(int seconds, int percent) {
        List<String> peers =
                processes.running().headMap("server").values().stream()
                        .map(peer -> Long.toString(peer.pid()))
                        .toList();
        List<String> endpoints = processes.serverMetrics();
        double count = Processes.metadataRequests(endpoints);
        long counted = System.nanoTime();
        CompletableFuture<Void> cycle = Timing.atOnce(1, _ -> cycle(peers, percent));
        List<Double> rates = new ArrayList<>();
        try {
            while (rates.size() < INTERVALS) {
                Timing.pause(Duration.ofSeconds(seconds).dividedBy(INTERVALS));
                double now = Processes.metadataRequests(endpoints);
                rates.add(Math.rint(10 * (now - count) / Timing.since(counted)) / 10);
                count = now;
                counted = System.nanoTime();
            }
        } finally {
            over = true;
            cycle.join();
        }
        return rates;
    }

    private void cycle(List<String> peers, int percent) {
        Duration running = PERIOD.multipliedBy(percent).dividedBy(100);
        try {
            while (!over) {
                signal("STOP", peers);
                Timing.pause(PERIOD.minus(running));
                if (percent > 0) {
                    signal("CONT", peers);
                    Timing.pause(running);
                }
            }
        } finally {
            signal("CONT", peers);
        }
    }

    private static void signal(String name, List<String> pids) {
        List<String> command =
                Stream.concat(Stream.of("sh", "-c", "kill -s \"$@\"", "sh", name), pids.stream())
                        .toList();
        try {
            if (new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue() != 0) {
                throw new IllegalStateException("a metadata peer has ended");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isHealthy() {
        try {
            Answer.Status status = group.status();
            return status.serversAlive() == status.servers()
                    && status.volumesDegraded() == 0
                    && status.extentsBelowPolicy() == 0;
        } catch (StorageException e) {
            return false;
        }
    }
}
