package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.ABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CopyBudgetRuleTest extends CatalogFixture {
    private static final int SERVERS = 20;
    private static final long BUDGET = 1000L << 20;

    @BeforeEach
    void setABudget() {
        registerServers(SERVERS);
        catalog.submit(new Command.Configure(new ClusterSettings(BUDGET, Duration.ofMinutes(10))));
    }

    /**
     * Returns all shares once the leader has every report. The first servers report {@code first}.
     */
    private List<Long> shares(int count, ServerReport first) {
        IntFunction<Long> beat = n -> heartbeat(n, n <= count ? first : ABLE).copyBytesPerSecond();
        IntStream.rangeClosed(1, SERVERS).forEach(n -> assertTrue(beat.apply(n) > 0));
        return IntStream.rangeClosed(1, SERVERS).mapToObj(beat).toList();
    }

    @Test
    void theServersThatCopyShareNearlyAllOfTheBudget() {
        for (int copying = 1; copying <= SERVERS; copying++) {
            List<Long> shares = shares(copying, ABLE.withLoad(ServerLoad.NONE.withCopying(true)));
            assertTrue(shares.getFirst() * copying >= BUDGET / 16 * 15, shares::toString);
            assertTrue(shares.stream().mapToLong(share -> share).sum() <= BUDGET, shares::toString);
            assertTrue(shares.getLast() > 0, "0 would mean no limit");
        }
    }

    @Test
    void theBudgetIsDividedEvenlyWhileNoServerCopies() {
        assertEquals(Collections.nCopies(SERVERS, BUDGET / SERVERS), shares(0, ABLE));
    }
}
