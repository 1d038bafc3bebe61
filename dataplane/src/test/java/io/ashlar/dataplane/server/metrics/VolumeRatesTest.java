package io.ashlar.dataplane.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.nbd.ClientTotals;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.VolumeUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VolumeRatesTest {

    private static final long SECOND = 1_000_000_000;

    private final VolumeRates rates = new VolumeRates();

    @Test
    void areTheIncreasePerSecondSinceTheLastPoll() {
        rates.poll(Map.of("db", new ClientTotals(100, 10, 0, 4096, 512, 1)), Map.of(), SECOND);
        assertEquals(List.of(), rates.now());
        rates.poll(
                Map.of("db", new ClientTotals(300, 30, 80, 12_288, 1536, 1.6)),
                Map.of(),
                3 * SECOND);
        assertEquals(List.of(new VolumeUse("db", 100, 10, 4096, 512, 2000, 0, 0)), rates.now());
    }

    @Test
    void anIdleVolumeIsLeftOutAndOneThatIsCopiedIsNot() {
        ClientTotals idle = new ClientTotals(5, 5, 5, 5, 5, 5);
        for (int i = 1; i < 40; i++) {
            rates.poll(Map.of("idle", idle), Map.of("db", 1000L - 10L * i), i * SECOND);
        }
        assertEquals(List.of("db"), rates.now().stream().map(VolumeUse::volume).toList());
        assertEquals(610, rates.now().getFirst().leftBytes());
        assertEquals(10, rates.now().getFirst().copiedBytes());
    }

    @Test
    void theBusiestAreToldOfWithinTheBound() {
        Map<String, ClientTotals> clients = new HashMap<>();
        rates.poll(clients, Map.of(), SECOND);
        for (int i = 1; i <= 2 * ServerReport.MOST_VOLUMES; i++) {
            clients.put("v" + i, new ClientTotals(i, 0, 0, 0, 0, 0));
        }
        rates.poll(clients, Map.of(), 2 * SECOND);
        assertEquals(ServerReport.MOST_VOLUMES, rates.now().size());
        assertTrue(rates.now().stream().allMatch(use -> use.reads() > ServerReport.MOST_VOLUMES));
    }
}
