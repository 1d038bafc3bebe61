package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.ops.report.VolumeReport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kills or freezes the coordinator while a client writes through another server (P1, P3, P4). */
@ExtendWith(OnSharedCluster.class)
@Tag("long")
class ForwardedLossIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int WRITES = 500;

    /** The target is 3 s; the rest is a margin for a busy machine. */
    private static final double LONGEST_STALL_SECONDS = 8;

    @Test
    void aClientAtAnotherServerSeesAStallAndNoDisconnect(LocalCluster cluster) {
        stallsAndGoesOn(cluster, "killed", LocalCluster::kill);
    }

    /**
     * The kernel keeps a frozen server's connections open, so only a timeout detects the failure.
     */
    @Test
    void aFrozenCoordinatorCostsNoDisconnectEither(LocalCluster cluster) {
        stallsAndGoesOn(cluster, "frozen", LocalCluster::pause);
    }

    private static void stallsAndGoesOn(
            LocalCluster cluster, String how, BiConsumer<LocalCluster, String> end) {
        Writer.require();

        cluster.ashlar("volume", "create", "log", "--size", "64MiB");
        try (Program _ = Clients.idle(cluster.uri("server-1", "log"))) {
            cluster.await(
                    "server-1 coordinates",
                    "log",
                    LIMIT,
                    volume -> volume.coordinator().equals(Optional.of("server-1")));
            try (Writer writer = Writer.start(cluster.uri("server-2", "log"))) {
                writer.awaitMore(WRITES, LIMIT);
                VolumeReport before = cluster.volume("log");
                assertEquals(Optional.of("server-1"), before.coordinator());

                end.accept(cluster, "server-1");

                writer.awaitMore(WRITES, LIMIT);
                JsonNode summary = writer.finish();
                System.out.println("coordinator " + how + ", client elsewhere: " + summary);
                assertEquals(0, summary.get("lost").size());
                assertEquals(0, summary.get("unanswered").asInt());
                assertEquals(1, summary.get("attachments").asInt());
                assertTrue(
                        summary.get("longestStallSeconds").asDouble() < LONGEST_STALL_SECONDS,
                        summary::toString);
                assertNotEquals(before.coordinator(), cluster.volume("log").coordinator());
            }
        }
    }
}
