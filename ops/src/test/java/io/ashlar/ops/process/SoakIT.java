package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Runs {@code ops/bench/soak} briefly. Memory is not checked, because heaps are still growing. */
@Tag("long")
@Tag("full")
class SoakIT {
    @Test
    void eightClientsReadBackWhatTheyWrote() {
        Program.require("fio", "fio");
        String script = Path.of("bench", "soak").toAbsolutePath().toString();

        try (Program soak =
                Program.start(List.of(script, "--minutes=2", "--size-mib=64", "--json"))) {
            JsonNode loads = LocalCluster.json(soak.end(Duration.ofMinutes(5))).get("loads");

            assertEquals(8, loads.size());
            loads.forEach(load -> assertTrue(load.path("reads").asLong() > 0, load::toString));
        }
    }
}
