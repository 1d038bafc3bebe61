package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.ServerReport;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cost of the leader's periodic work does not depend on the number of volumes. */
class IdleCostTest {

    private static final int SERVERS = 3;
    private static final GroupState GROUP =
            new GroupState(
                    List.of("m1@127.0.0.1:7100"), "m1", 0, Duration.ZERO, LeaderView.NOTHING);

    private final Repairs repairs = new Repairs();

    /** A third of the volumes have a coordinator. */
    private static Catalog with(int volumes) {
        Catalog catalog = catalog(SERVERS);
        for (int n = 1; n <= volumes; n++) {
            catalog.submit(createVolume("v" + n, GIB / 1024, 3));
            if (n % 3 == 0) {
                catalog.submit(acquireLease(new VolumeId(n), 1 + n % SERVERS));
            }
        }
        return catalog;
    }

    /** Returns the number of rows that the servers' queries and the leader read in one second. */
    private long rows(Catalog catalog) {
        CountedTables tables = new CountedTables(catalog.tables());
        for (int n = 1; n <= SERVERS; n++) {
            for (Query query :
                    List.of(
                            new Query.Heartbeat(server(n), 1, ServerReport.NONE),
                            new Query.ListNeglected(server(n)),
                            new Query.ListReplanned(server(n)),
                            new Query.ListMirrors(server(n), 0, 0, false),
                            new Query.ListServers())) {
                Reader.answer(tables.view(), GROUP, query);
            }
            new Handovers().of(tables.view(), LeaderView.NOTHING, server(n), 0);
        }
        Reader.answer(tables.view(), GROUP, new Query.ShowStatus());
        Reader.answer(tables.view(), GROUP, new Query.ListServers(true));
        repairs.due(tables.view(), LeaderView.NOTHING, 0);
        new Schedules().due(tables.view(), 0, 0);
        return tables.rows();
    }

    @Test
    void healthyVolumesAreNotRead() {
        assertEquals(rows(with(10)), rows(with(1000)));
    }

    @Test
    void aHeartbeatCostsTheSameHoweverManyServersThereAre() {
        assertEquals(rowsOfHeartbeat(catalog(3)), rowsOfHeartbeat(catalog(100)));
    }

    private static long rowsOfHeartbeat(Catalog catalog) {
        CountedTables tables = new CountedTables(catalog.tables());
        Reader.answer(tables.view(), GROUP, new Query.Heartbeat(server(1), 1, ServerReport.NONE));
        return tables.rows();
    }

    @Test
    void eachPassReadsABoundedNumberOfUnplaceableMirrors() {
        long[] rows = new long[2];
        for (int i = 0; i < rows.length; i++) {
            Catalog catalog = with(1000 * (i + 1));
            catalog.submit(new Command.DrainServer(server(1), true));
            rows[i] = rows(catalog);
        }
        assertTrue(rows[1] < rows[0] * 1.1, List.of(rows[0], rows[1]).toString());
    }

    @Test
    void everyMirrorOfADrainedServerHasItsTurn() {
        Catalog catalog = with(1000);
        catalog.submit(new Command.DrainServer(server(1), true));
        for (int look = 0; look < 5; look++) {
            assertEquals(List.of(), repairs.due(catalog.tables(), LeaderView.NOTHING, look));
        }
        catalog.submit(register(4, 1));
        long there = catalog.tables().usage().get(device(1)).orElseThrow().mirrors();
        assertEquals(1000, there);
        for (int look = 0; look < 2 * there / 64; look++) {
            repairs.due(catalog.tables(), LeaderView.NOTHING, look)
                    .forEach(plan -> assertEquals(new Answer.Done(), catalog.submit(plan)));
        }
        assertEquals(there, catalog.tables().unsettled().rows().size());
    }
}
