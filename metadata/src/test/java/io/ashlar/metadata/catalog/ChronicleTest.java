package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.MemoryTables;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which cluster events are recorded, and the limits of their table. */
class ChronicleTest extends CatalogFixture {

    @BeforeEach
    void startTheClock() {
        now = 1000;
    }

    private String news() {
        return ((Answer.News) catalog.ask(new Query.ReadNews(1, 1000)))
                .rows().stream()
                        .map(row ->
                                (row.kind()
                                                + " "
                                                + row.volume()
                                                + " "
                                                + row.server()
                                                + " "
                                                + row.other())
                                        .replaceAll(" +", " ")
                                        .strip())
                        .collect(Collectors.joining("\n"));
    }

    @Test
    void tellsWhatBecameOfAVolumeWhoseServersFail() {
        for (int n = 1; n <= 2; n++) {
            catalog.submit(register(n, 1));
        }
        VolumeView made = addVolume("db", GIB, 2);
        ExtentRow extent = made.extents().getFirst();
        LocationRow second = Objects.requireNonNull(made.locations().get(extent.mirrors().get(1)));
        Command.AcquireLease first = acquireLease(extent.volume(), 1);
        catalog.submit(first);
        catalog.submit(new Command.ReportDevice(server(2), device(2), true));
        catalog.submit(
                Cluster.changeMembers(
                        new Command.Activate(extent.id(), 1, 1, extent.mirrors(), 1, false),
                        new Command.RemoveMember(extent.id(), 1, 2, extent.mirrors().get(1))));
        expire(1);
        catalog.submit(acquireLease(extent.volume(), 2));
        catalog.submit(register(1, 2));
        drainServer(1);
        catalog.submit(new Command.DeleteVolume("db", true));
        assertEquals(
                """
                SERVER_JOINED server-1
                SERVER_JOINED server-2
                VOLUME_CREATED db
                DEVICE_FAILED server-2 /disk/2
                MIRROR_LEFT db %s
                SERVER_GONE server-1
                VOLUME_TAKEN_OVER db server-2 server-1
                SERVER_RETURNED server-1
                SERVER_DRAINING server-1
                VOLUME_DELETED db\
                """
                        .formatted(second.server()),
                news());
    }

    @Test
    void recordsDeletedSnapshots() {
        catalog.submit(register(1, 1));
        heartbeat(1, Cluster.ABLE);
        VolumeView made = addVolume("db", GIB, 1);
        catalog.submit(acquireLease(made.volume().id(), 1));
        Command.WantedSnapshot monday = new Command.WantedSnapshot("db", "monday");
        Command.WantedSnapshot tuesday = new Command.WantedSnapshot("db", "tuesday");
        Answer.Snapshots planned =
                (Answer.Snapshots)
                        catalog.submit(
                                new Command.PlanSnapshots(
                                        new UUID(1, 1), List.of(monday, tuesday), 0, false));
        catalog.submit(snapshotTaken(made.volume(), planned.snapshots().getFirst().id(), 1, 5));
        catalog.submit(new Command.DeleteSnapshot("db", "monday"));
        catalog.submit(new Command.DeleteSnapshot("db", "tuesday")); // never taken
        assertEquals(
                """
                SERVER_JOINED server-1
                VOLUME_CREATED db
                SNAPSHOT_DELETED db\
                """,
                news());
    }

    @Test
    void withoutATimeNothingIsWritten() {
        MemoryTables tables = new MemoryTables();
        Drawn.run(new MemoryTables(), 7, 500)
                .forEach(event -> Chronicle.apply(tables, new Stamped(event, 0)));
        assertEquals(NewsRange.EMPTY, tables.newsRange());
        assertEquals(List.of(), tables.news().rows());
    }

    @Test
    void keepsTheNewestWithinItsBounds() {
        MemoryTables tables = new MemoryTables();
        Chronicle.apply(tables, new Stamped(new Event.ClusterFormed(Cluster.ID, 0), 1));
        Event.ServerDraining on = new Event.ServerDraining(server(1), true);
        Event.ServerDraining off = new Event.ServerDraining(server(1), false);
        if (Planner.plan(tables, LeaderView.NOTHING, register(1, 1))
                instanceof Plan.Proposed(Event registered)) {
            Chronicle.apply(tables, new Stamped(registered, 1));
        }
        for (int i = 0; i < Chronicle.MOST_ROWS; i++) {
            Chronicle.apply(tables, new Stamped(i % 2 == 0 ? on : off, 2 + i));
        }
        List<NewsRow> rows = tables.news().rows();
        assertEquals(Chronicle.MOST_ROWS, rows.size());
        assertEquals(2, rows.getFirst().number());
        assertEquals(rows.stream().mapToLong(NewsRow::bytes).sum(), tables.newsRange().bytes());
        assertTrue(tables.newsRange().bytes() <= Chronicle.MOST_BYTES);
        assertEquals(NewsKind.SERVER_UNDRAINED, rows.getLast().kind());
    }
}
