package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.volume.VolumeReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Checks how long clients pause during a handover and during failures. The limits have a margin,
 * but a cluster that starts beside this one can exceed any, so the class runs alone.
 */
@Tag("long")
@Tag("exclusive")
class StallLimitsIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int WRITES = 500;

    /** The target is 0.3 s. */
    private static final double HANDOVER_SECONDS = 4;

    /** The target is 3 s. */
    private static final double TAKEOVER_SECONDS = 8;

    /** Much longer than any session or read lease lasts. */
    private static final Duration WITHOUT_QUORUM = Duration.ofSeconds(10);

    private static final double METADATA_LOSS_SECONDS = 4;

    @AutoClose
    private static final LocalCluster CLUSTER =
            LocalCluster.startPlain("stall-limits", LocalCluster.THREE_PEERS);

    @BeforeEach
    void createVolume() {
        Writer.require();
        CLUSTER.createVolume("log", "64MiB");
    }

    @AfterEach
    void restore() {
        CLUSTER.restore();
    }

    private static void check(String what, Writer writer, double longestStallSeconds) {
        JsonNode summary = writer.finish();
        System.out.println(what + ": " + summary);
        assertEquals(0, summary.get("lost").size());
        assertEquals(0, summary.get("unanswered").asInt());
        assertEquals(1, summary.get("attachments").asInt());
        assertTrue(
                summary.get("longestStallSeconds").asDouble() < longestStallSeconds,
                summary::toString);
    }

    @Test
    void aHandoverPausesNoClientForLong() {
        try (Writer atHolder = Writer.start(CLUSTER.uri("server-1", "log"))) {
            atHolder.awaitMore(WRITES, LIMIT);
            try (Writer elsewhere =
                    Writer.start("--first", "8192", CLUSTER.uri("server-2", "log"))) {
                elsewhere.awaitMore(WRITES, LIMIT);
                assertEquals(Optional.of("server-1"), CLUSTER.volume("log").coordinator());

                // Hand over to a server without clients, then to one with clients, then back.
                for (String to : List.of("server-3", "server-2", "server-1")) {
                    String said = CLUSTER.ashlar("volume", "handover", "log", "--to", to);
                    assertTrue(said.contains(" to " + to), said);
                    assertEquals(Optional.of(to), CLUSTER.volume("log").coordinator());
                    atHolder.awaitMore(WRITES, LIMIT);
                    elsewhere.awaitMore(WRITES, LIMIT);
                }

                check("three handovers, client at the first holder", atHolder, HANDOVER_SECONDS);
                check("three handovers, client elsewhere", elsewhere, HANDOVER_SECONDS);
            }
        }
        String refused = CLUSTER.ashlarFails("volume", "handover", "nosuch");
        assertTrue(refused.contains("no volume 'nosuch'"), refused);
    }

    @Test
    void aKilledCoordinatorDisconnectsNoClientOfAnotherServer() {
        loseCoordinator("killed", CLUSTER::kill);
    }

    /**
     * The kernel keeps a frozen server's connections open, so only a timeout detects the failure.
     */
    @Test
    void aFrozenCoordinatorDisconnectsNoClientOfAnotherServer() {
        loseCoordinator("frozen", CLUSTER::pause);
    }

    /** P1, P3 and P4. */
    private static void loseCoordinator(String how, Consumer<String> end) {
        try (Program _ = Clients.idle(CLUSTER.uri("server-1", "log"))) {
            CLUSTER.await(
                    "server-1 coordinates",
                    "log",
                    LIMIT,
                    volume -> volume.coordinator().equals(Optional.of("server-1")));
            try (Writer writer = Writer.start(CLUSTER.uri("server-2", "log"))) {
                writer.awaitMore(WRITES, LIMIT);
                assertEquals(Optional.of("server-1"), CLUSTER.volume("log").coordinator());

                end.accept("server-1");
                writer.awaitMore(WRITES, LIMIT);

                check("coordinator " + how + ", client elsewhere", writer, TAKEOVER_SECONDS);
                assertNotEquals(Optional.of("server-1"), CLUSTER.volume("log").coordinator());
            }
        }
    }

    /** P9. */
    @Test
    void writesContinueThroughTheLossOfTheLeaderAndOfTheQuorum() {
        try (Writer writer = Writer.start(CLUSTER.uri("server-1", "log"))) {
            writer.awaitMore(WRITES, LIMIT);
            VolumeReport before = CLUSTER.awaitInSync("log", LIMIT);
            String leader = CLUSTER.metadataLeader();

            CLUSTER.kill(leader);
            writer.awaitMore(WRITES, LIMIT);
            String next = CLUSTER.metadataLeader();
            assertNotEquals(leader, next);

            CLUSTER.kill(next);
            long end = System.nanoTime() + WITHOUT_QUORUM.toNanos();
            while (System.nanoTime() < end) {
                writer.awaitMore(1, LIMIT);
            }
            check("metadata leader killed, then the quorum", writer, METADATA_LOSS_SECONDS);

            CLUSTER.restart(leader);
            VolumeReport after = CLUSTER.volume("log");
            assertEquals(before.epoch(), after.epoch());
            assertEquals(before.extents().getFirst().inSync(), after.extents().getFirst().inSync());
        }
    }
}
