package io.ashlar.dataplane.shard;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Checks that probes are open only while a link is late. */
final class ProbeDemandTest {

    private static final long MS = 1_000_000;

    private final ProbeDemand demand = new ProbeDemand();

    @Test
    void aLinkThatAnswersOrIsIdleNeedsNoProbe() {
        demand.await(0);
        assertFalse(demand.needed(300 * MS));
        demand.answered();
        assertFalse(demand.needed(5000 * MS));
    }

    @Test
    void aProbeIsKeptForTenSecondsAfterTheLinkWasLate() {
        demand.await(0);
        demand.await(200 * MS);
        assertTrue(demand.needed(301 * MS));
        demand.answered();
        assertTrue(demand.needed(10_301 * MS));
        assertFalse(demand.needed(10_302 * MS));
    }
}
