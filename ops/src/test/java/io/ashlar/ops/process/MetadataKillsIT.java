package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/**
 * Repeatedly kills one, two or all metadata peers while callers check every response. The property
 * {@code ashlar.kills.seconds} sets the duration, and {@code ashlar.kills.seed} the random seed.
 */
@Tag("long")
@Tag("full")
class MetadataKillsIT {
    private static final Duration TIME =
            Duration.ofSeconds(Long.getLong("ashlar.kills.seconds", 120));
    private static final int CALLERS = 8;
    private static final int STEPS = 15;

    private final Random random = new Random(Long.getLong("ashlar.kills.seed", 1));

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void nothingIsLostOrDoubled() {
        try (LocalCluster cluster =
                LocalCluster.start("metadata-kills", LocalCluster.THREE_PEERS)) {
            List<VolumeHistory> callers =
                    IntStream.range(0, CALLERS)
                            .mapToObj(i ->
                                    new VolumeHistory(
                                            "caller" + i + "-", cluster, random.nextLong()))
                            .toList();
            long end = System.nanoTime() + TIME.toNanos();
            int rounds = 0;
            int kills = 0;
            do {
                kills += round(cluster, callers);
                rounds++;
            } while (System.nanoTime() - end < 0);

            List<VolumeId> ids =
                    callers.stream().flatMap(caller -> caller.check().stream()).toList();
            assertEquals(ids.size(), Set.copyOf(ids).size(), "an id was given twice");
            System.out.printf(
                    "%d kills, %d steps, %d volumes made%n",
                    kills, rounds * CALLERS * STEPS, ids.size());
        }
    }

    /** Kills metadata peers while the callers run their steps, and returns the number killed. */
    private int round(LocalCluster cluster, List<VolumeHistory> callers) {
        List<String> peers = new ArrayList<>(List.of("metadata-1", "metadata-2", "metadata-3"));
        Collections.shuffle(peers, random);
        List<String> victims = peers.subList(0, 1 + random.nextInt(peers.size()));
        JsonNode pids = cluster.env().get("pids");
        List<ProcessHandle> processes =
                victims.stream()
                        .map(peer -> ProcessHandle.of(pids.get(peer).asLong()).orElseThrow())
                        .toList();
        AtomicInteger untilKill = new AtomicInteger(1 + random.nextInt(CALLERS * STEPS / 2));
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        Runnable stepped =
                () -> {
                    if (untilKill.decrementAndGet() == 0) {
                        due.complete(true);
                    }
                };
        CompletableFuture<Void> load =
                CompletableFuture.allOf(
                        callers.stream()
                                .map(caller -> steps(caller, stepped))
                                .toArray(CompletableFuture<?>[]::new));

        CompletableFuture.anyOf(due, load).join();
        processes.forEach(ProcessHandle::destroyForcibly);
        victims.forEach(cluster::restart);
        load.join();
        return victims.size();
    }

    private static CompletableFuture<Void> steps(VolumeHistory caller, Runnable stepped) {
        return CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < STEPS; i++) {
                        caller.step();
                        stepped.run();
                    }
                },
                Thread.ofPlatform().daemon()::start);
    }
}
