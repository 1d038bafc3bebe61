package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the permanent removal of servers and devices. */
class RemovalTest {

    private final Catalog catalog = catalog(3);

    private String refusal(Command command) {
        return assertInstanceOf(Answer.Rejected.class, catalog.submit(command)).message();
    }

    private void lose(int n) {
        catalog.submit(new Command.ExpireServer(server(n), 1));
    }

    @Test
    void forgetsALostServerWithItsDevicesAndFreesItsName() {
        lose(3);
        assertEquals(new Answer.Done(), catalog.submit(new Command.RemoveServer(server(3))));
        Answer.Status status = (Answer.Status) catalog.ask(new Query.ShowStatus());
        assertEquals(2, status.servers());
        assertEquals(Optional.empty(), catalog.tables().devices().get(device(3)));

        Command.RegisterServer r = register(3, 9);
        Command another =
                new Command.RegisterServer(
                        r.server(),
                        new UUID(9, 9),
                        9,
                        r.zone(),
                        r.peerAddress(),
                        r.nbdAddress(),
                        List.of());
        assertInstanceOf(Answer.Registered.class, catalog.submit(another));
    }

    @Test
    void keepsAServerThatIsAliveOrNeeded() {
        assertTrue(refusal(new Command.RemoveServer(server(3))).contains("alive"));
        catalog.submit(createVolume("db", GIB, 3));
        lose(3);
        String needed = refusal(new Command.RemoveServer(server(3)));
        assertTrue(needed.contains("volumes db"), needed);
        assertTrue(refusal(new Command.RemoveServer(server(7))).contains("server-7"));
    }

    @Test
    void saysWhereTheOnlyCopyIs() {
        VolumeView one = Cluster.view(catalog.submit(createVolume("one", GIB, 1)));
        int n = one.servers().keySet().contains(server(1)) ? 1 : 2;
        lose(n);
        String needed = refusal(new Command.RemoveServer(server(n)));
        assertTrue(needed.contains("only current copy of volumes one"), needed);
    }

    @Test
    void aVolumeThatTheLostServerCoordinatedIsFree() {
        VolumeView db = Cluster.view(catalog.submit(createVolume("db", GIB, 2)));
        int idle =
                List.of(1, 2, 3).stream()
                        .filter(n -> !db.servers().containsKey(server(n)))
                        .findFirst()
                        .orElseThrow();
        VolumeId id = db.volume().id();
        catalog.submit(new Command.AcquireLease(id, Cluster.holder(idle, 1), false));
        lose(idle);
        assertEquals(new Answer.Done(), catalog.submit(new Command.RemoveServer(server(idle))));

        VolumeView left = Cluster.view(catalog.ask(new Query.ReadVolume(id)));
        assertEquals(new Lease(1, Optional.empty()), left.volume().lease());
        int next = idle == 1 ? 2 : 1;
        assertInstanceOf(
                Answer.LeaseGranted.class,
                catalog.submit(new Command.AcquireLease(id, Cluster.holder(next, 1), false)));
    }

    @Test
    void forgetsAReplacedDevice() {
        Command remove = new Command.RemoveDevice(server(1), device(1));
        assertTrue(refusal(remove).contains("online"));
        catalog.submit(new Command.ReportDevice(server(1), device(1), true));
        assertEquals(new Answer.Done(), catalog.submit(remove));
        assertEquals(Optional.empty(), catalog.tables().devices().get(device(1)));
    }

    @Test
    void keepsAFailedDeviceWithMirrors() {
        catalog.submit(createVolume("db", GIB, 3));
        catalog.submit(new Command.ReportDevice(server(1), device(1), true));
        String needed = refusal(new Command.RemoveDevice(server(1), device(1)));
        assertTrue(needed.contains("db"), needed);
    }

    @Test
    void writesNoEventThatAPeerWouldHaltAt() {
        lose(3);
        GroupState mixed =
                new GroupState(
                        List.of("m1@h1:1", "m2@h2:1", "m3@h3:1"),
                        "m1",
                        1,
                        Duration.ofSeconds(2),
                        new Observed(
                                Map.of(), Set.of(), Map.of("m1@h1:1", Event.LEVEL, "m2@h2:1", 1)));
        Command remove = new Command.RemoveServer(server(3));
        Plan.Answered plan =
                assertInstanceOf(
                        Plan.Answered.class, Planner.plan(catalog.tables(), mixed, remove));
        String message = ((Answer.Rejected) plan.answer()).message();
        assertTrue(message.endsWith("m2@h2:1, m3@h3:1"), message);
        // Events that all peers support are still written.
        assertInstanceOf(
                Plan.Proposed.class,
                Planner.plan(catalog.tables(), mixed, createVolume("db", GIB, 2)));
    }

    @Test
    void whatWasPlannedOnADeviceThatIsGoneIsPlannedAgain() {
        MemoryTables tables = new MemoryTables();
        Applier.apply(tables, new Event.ClusterFormed(Cluster.ID));
        for (int n = 1; n <= 2; n++) {
            Applier.apply(tables, proposed(tables, register(n, 1)));
        }
        Event created = proposed(tables, createVolume("db", GIB, 2));
        Applier.apply(tables, new Event.ServerExpired(server(2), 1));
        Applier.apply(tables, new Event.ServerRemoved(server(2), 1));
        assertInstanceOf(Outcome.Stale.class, Applier.apply(tables, created));
    }

    private static Event proposed(TablesView tables, Command command) {
        return ((Plan.Proposed) Planner.plan(tables, command)).event();
    }
}
