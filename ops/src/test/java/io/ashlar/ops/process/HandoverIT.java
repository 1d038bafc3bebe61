package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Hands a volume over between servers while clients write at the lease holder and elsewhere. */
@ExtendWith(OnSharedCluster.class)
@Tag("long")
class HandoverIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int WRITES = 300;

    /** The target is 0.3 s; the rest is a margin for a busy machine. */
    private static final double LONGEST_STALL_SECONDS = 4;

    @Test
    void noClientSeesMoreThanAShortPause(LocalCluster cluster) {
        Writer.require();

        cluster.ashlar("volume", "create", "log", "--size", "64MiB");
        try (Writer atHolder = Writer.start(cluster.uri("server-1", "log"))) {
            atHolder.awaitMore(WRITES, LIMIT);
            try (Writer elsewhere =
                    Writer.start("--first", "8192", cluster.uri("server-2", "log"))) {
                elsewhere.awaitMore(WRITES, LIMIT);
                assertEquals(Optional.of("server-1"), cluster.volume("log").coordinator());

                // Hand over to a server without clients, then to one with clients, then back.
                for (String to : List.of("server-3", "server-2", "server-1")) {
                    String said = cluster.ashlar("volume", "handover", "log", "--to", to);
                    assertTrue(said.contains(" to " + to), said);
                    assertEquals(Optional.of(to), cluster.volume("log").coordinator());
                    atHolder.awaitMore(WRITES, LIMIT);
                    elsewhere.awaitMore(WRITES, LIMIT);
                }
                check("at the first holder", atHolder.finish());
                check("at another server", elsewhere.finish());
            }
        }
        String refused = cluster.ashlarFails("volume", "handover", "nosuch");
        assertTrue(refused.contains("no volume 'nosuch'"), refused);
    }

    private static void check(String client, JsonNode summary) {
        System.out.println("handed over three times, client " + client + ": " + summary);
        assertEquals(0, summary.get("lost").size());
        assertEquals(0, summary.get("unanswered").asInt());
        assertEquals(1, summary.get("attachments").asInt());
        assertTrue(
                summary.get("longestStallSeconds").asDouble() < LONGEST_STALL_SECONDS,
                summary::toString);
    }
}
