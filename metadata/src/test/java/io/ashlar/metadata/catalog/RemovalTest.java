package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.MemoryTables;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the permanent removal of servers and devices. */
class RemovalTest extends CatalogFixture {

    @BeforeEach
    void begin() {
        registerServers(3);
    }

    @Test
    void forgetsALostServerWithItsDevicesAndFreesItsName() {
        expire(3);
        done(new Command.RemoveServer(server(3), false));
        Answer.Status status = status();
        assertEquals(2, status.servers());
        assertEquals(Optional.empty(), tables.devices().get(device(3)));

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
        assertTrue(
                rejected(new Command.RemoveServer(server(3), false)).message().contains("alive"));
        catalog.submit(createVolume("db", GIB, 3));
        expire(3);
        String needed = rejected(new Command.RemoveServer(server(3), false)).message();
        assertContains(needed, "volumes db");
        assertTrue(
                rejected(new Command.RemoveServer(server(7), false))
                        .message()
                        .contains("server-7"));
    }

    @Test
    void saysWhereTheOnlyCopyIs() {
        VolumeView one = addVolume("one", GIB, 1);
        int n = one.servers().keySet().contains(server(1)) ? 1 : 2;
        expire(n);
        String needed = rejected(new Command.RemoveServer(server(n), false)).message();
        assertContains(needed, "only current copy of volumes one");
    }

    @Test
    void aVolumeThatTheLostServerCoordinatedIsFree() {
        VolumeView db = addVolume("db", GIB, 2);
        int idle =
                List.of(1, 2, 3).stream()
                        .filter(n -> !db.servers().containsKey(server(n)))
                        .findFirst()
                        .orElseThrow();
        VolumeId id = db.volume().id();
        catalog.submit(acquireLease(id, idle));
        expire(idle);
        done(new Command.RemoveServer(server(idle), false));

        VolumeView left = Cluster.view(catalog.ask(new Query.ReadVolume(id)));
        assertEquals(new Lease(1, Optional.empty()), left.volume().lease());
        int next = idle == 1 ? 2 : 1;
        assertInstanceOf(Answer.LeaseGranted.class, catalog.submit(acquireLease(id, next)));
    }

    @Test
    void forgetsAReplacedDevice() {
        Command remove = new Command.RemoveDevice(server(1), device(1));
        assertTrue(rejected(remove).message().contains("online"));
        catalog.submit(new Command.ReportDevice(server(1), device(1), true));
        done(remove);
        assertEquals(Optional.empty(), tables.devices().get(device(1)));
    }

    @Test
    void keepsAFailedDeviceWithMirrors() {
        catalog.submit(createVolume("db", GIB, 3));
        catalog.submit(new Command.ReportDevice(server(1), device(1), true));
        String needed = rejected(new Command.RemoveDevice(server(1), device(1))).message();
        assertContains(needed, "db");
    }

    @Test
    void whatWasPlannedOnADeviceThatIsGoneIsPlannedAgain() {
        MemoryTables tables = new MemoryTables();
        Applier.apply(tables, new Event.ClusterFormed(Cluster.ID, ClusterVersion.LATEST.level()));
        for (int n = 1; n <= 2; n++) {
            Applier.apply(
                    tables, eventOf(Planner.plan(tables, LeaderView.NOTHING, register(n, 1))));
        }
        Event created =
                eventOf(Planner.plan(tables, LeaderView.NOTHING, createVolume("db", GIB, 2)));
        Applier.apply(tables, new Event.ServerExpired(server(2), 1));
        Applier.apply(tables, new Event.ServerRemoved(server(2), 1));
        assertInstanceOf(Outcome.Stale.class, Applier.apply(tables, created));
    }
}
