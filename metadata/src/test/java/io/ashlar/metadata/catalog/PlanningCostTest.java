package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.LargeCluster.TIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Counts the rows that planning reads, with 100 servers, 300 devices and 24,576 mirrors. */
class PlanningCostTest {

    private static final int SERVERS = 100;
    private static final int SERVERS_AND_DEVICES = SERVERS * (1 + LargeCluster.DEVICES_EACH);

    private static final class RowMeter implements LargeCluster.Meter {
        long rows;

        @Override
        public <T> T measure(TablesView tables, Function<TablesView, T> step) {
            CountedTables counted = new CountedTables(tables);
            T result = step.apply(counted.view());
            rows += counted.rows();
            return result;
        }

        void assertAtMost(long limit, String what) {
            assertTrue(
                    rows > 0 && rows <= limit,
                    "%s read %d rows; the limit is %d".formatted(what, rows, limit));
            rows = 0;
        }
    }

    private static final class InMemory implements ManySnapshots.Storage {
        private final MemoryTables tables = new MemoryTables();

        @Override
        public <T> T read(Function<TablesView, T> reading) {
            return reading.apply(tables);
        }

        @Override
        public <T> T apply(Function<Tables, T> change) {
            return change.apply(tables);
        }
    }

    @Test
    void planningReadsNeitherAllMirrorsNorAllDevicesForEachExtent() {
        LargeCluster cluster = new LargeCluster(new InMemory(), SERVERS, 128);
        RowMeter meter = new RowMeter();

        assertEquals(3 * 4096, cluster.planVolume(64 * TIB, meter));
        meter.assertAtMost(3 * SERVERS_AND_DEVICES, "a volume");

        cluster.addServers(10);
        assertTrue(cluster.balancerPass(new RowMeter()) > 0);

        List<DeviceId> targets = cluster.loseServer(1, meter);
        meter.assertAtMost((long) SERVERS_AND_DEVICES * targets.size(), "a server's loss");
        assertTrue(Set.copyOf(targets).size() > SERVERS, "targets: " + Set.copyOf(targets).size());
    }
}
