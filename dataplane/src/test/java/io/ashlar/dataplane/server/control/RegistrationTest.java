package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks a running server whose metadata group is replaced. */
class RegistrationTest {

    private static final ClusterId OURS = new ClusterId(new UUID(1, 1));
    private static final ClusterId ANOTHER = new ClusterId(new UUID(2, 2));

    /** A group that can lose its tables. */
    private static final class Group implements MetadataClient {
        private Catalog catalog = new Catalog(OURS);
        private final List<Answer> answers = new CopyOnWriteArrayList<>();

        @Override
        public synchronized Answer submit(Command command) {
            answers.add(catalog.submit(command));
            return answers.getLast();
        }

        @Override
        public Answer ask(Query query) {
            return catalog.ask(query);
        }

        @Override
        public void close() {}

        int servers() {
            return ((Answer.Status) ask(new Query.ShowStatus())).servers();
        }
    }

    private final Group group = new Group();
    private final ServerId server = new ServerId("server-1");
    private final Registration registration =
            new Registration(group, OURS, command(server, 1), _ -> {});

    private static Command.RegisterServer command(ServerId server, int port) {
        return new Command.RegisterServer(
                server,
                new UUID(3, server.name().hashCode()),
                7,
                "zone",
                new HostPort("127.0.0.1", port),
                new HostPort("127.0.0.1", 2),
                List.of());
    }

    /** Two servers have swapped their addresses: the other's last session ends by itself. */
    @Test
    void waitsForAnAddressWhoseServerHasMovedAway() throws InterruptedException {
        Thread moving =
                Thread.ofVirtual()
                        .start(() ->
                                new Registration(
                                        group,
                                        OURS,
                                        command(new ServerId("server-2"), 1),
                                        _ -> {}));
        while (!(group.answers.getLast() instanceof Answer.Rejected)) {
            Thread.onSpinWait();
        }
        group.submit(new Command.ExpireServer(server, 7));
        moving.join();
        assertEquals(2, group.servers());
    }

    @Test
    void registersAgainWhereItsGroupDoesNotKnowIt() {
        group.catalog = new Catalog(OURS);
        registration.heartbeat(ServerReport.NONE, _ -> {}, _ -> {}, () -> {});
        assertEquals(1, group.servers());
    }

    @Test
    void hearsOfSnapshotsOfTheVolumesThatItHolds() {
        ServerReport able = ServerReport.NONE.withLevel(ServerReport.LEVEL);
        AtomicInteger calls = new AtomicInteger();
        Runnable heartbeat =
                () -> registration.heartbeat(able, _ -> {}, _ -> {}, calls::incrementAndGet);
        registration.offer(
                List.of(
                        new Command.OfferedDevice(
                                new DeviceId(new UUID(4, 4)), "/disk", 1L << 40)));
        VolumePolicy alone = new VolumePolicy(1, 1);
        group.submit(new Command.CreateVolume(new UUID(5, 5), "db", 1 << 20, 0, alone));
        group.submit(new Command.AcquireLease(new VolumeId(1), new Holder(server, 7), false));
        heartbeat.run();
        assertEquals(0, calls.get());

        List<Command.WantedSnapshot> monday = List.of(new Command.WantedSnapshot("db", "monday"));
        group.submit(new Command.PlanSnapshots(new UUID(6, 6), monday, 0, false));
        heartbeat.run();
        assertEquals(1, calls.get());
    }

    @Test
    void doesNotRegisterWithARecreatedGroup() {
        group.catalog = new Catalog(ANOTHER);
        StorageException e =
                assertThrows(
                        StorageException.class,
                        () ->
                                registration.heartbeat(
                                        ServerReport.NONE, _ -> {}, _ -> {}, () -> {}));
        assertEquals(ErrorCode.WRONG_CLUSTER, e.code());
        assertEquals(0, group.servers());
        // The server therefore never receives an empty mirror list, and drops nothing.
        assertEquals(
                ErrorCode.NOT_FOUND,
                ((Answer.Rejected) group.ask(new Query.ListMirrors(server))).code());
    }
}
