package io.ashlar.ops.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TwoSiteSimulationTest {
    private static final int SEEDS = 300;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void noSeedViolatesAnInvariantAndAllTransitionsAreReached() {
        Set<String> missing =
                new HashSet<>(
                        Set.of(
                                "first commit",
                                "bad block",
                                "override",
                                "commit with an added volume",
                                "a volume leaves",
                                "commit after RECEIVED",
                                "commit after FINAL",
                                "commit after DIVERGED",
                                "commit over an abandoned transfer",
                                "planned promotion from POINT",
                                "forced promotion from POINT",
                                "forced promotion from MIXED"));
        missing.removeAll(
                TwoSiteSimulation.run(
                                Long.getLong("ashlar.sites.from", 1),
                                Integer.getInteger("ashlar.sites.seeds", SEEDS),
                                FaultyPorts.Bug.NONE)
                        .keySet());
        assertEquals(Set.of(), missing);
    }

    @Test
    void adjacentLostBlocksAreFetchedAgain() {
        assertEquals(1, TwoSiteSimulation.run(980625497, 1, FaultyPorts.Bug.NONE).get("bad block"));
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aPlantedBugIsFound(FaultyPorts.Bug bug) {
        String violation =
                String.valueOf(
                        assertThrows(
                                        AssertionError.class,
                                        () -> TwoSiteSimulation.run(1, SEEDS, bug))
                                .getMessage());
        assertTrue(violation.contains("differs from") || violation.contains("lost"), violation);
    }
}
