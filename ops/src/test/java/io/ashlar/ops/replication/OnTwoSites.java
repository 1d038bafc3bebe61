package io.ashlar.ops.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import java.util.List;

/** Two simulated clusters with one clock. The primary has offered its group. */
abstract class OnTwoSites {

    long millis = 1_800_000_000_000L;
    final ModelSite primary = new ModelSite(1, () -> millis);
    final ModelSite replica = new ModelSite(2, () -> millis);

    OnTwoSites() {
        primary.offer();
    }

    static void cycle(ModelSite site, ModelSite source) {
        GroupWorker worker = site.worker(source.served(), 8);
        for (int steps = 0; worker.step() != GroupWorker.Next.AFTER_PERIOD; steps++) {
            assertTrue(steps < 50, "the cycle does not end");
            List.of(site, source).forEach(ModelSite::settle);
        }
    }

    static void write(ModelSite site, int value, int... blocks) {
        for (int block : blocks) {
            site.disks().getFirst().write(ModelSite.CLIENT, (long) block * Blocks.SIZE, value);
        }
    }

    static void assertNames(String cause, String message) {
        assertTrue(message.contains(cause), message);
    }
}
