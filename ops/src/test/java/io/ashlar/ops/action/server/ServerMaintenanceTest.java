package io.ashlar.ops.action.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.MetadataRequests;
import io.ashlar.ops.report.MaintenanceReport;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Tests that maintenance commands succeed only when the next step is safe. They do not wait here.
 */
class ServerMaintenanceTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final ServerId FIRST = new ServerId("s1");

    private final Catalog catalog =
            new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), () -> 1_000);
    private final ServerMaintenance maintenance =
            new ServerMaintenance(MetadataRequests.over(catalog), FIRST, Duration.ZERO);
    private final VolumeView volume;

    ServerMaintenanceTest() {
        for (int n = 1; n <= 3; n++) {
            catalog.submit(
                    new Command.RegisterServer(
                            new ServerId("s" + n),
                            new UUID(3, n),
                            1,
                            "zone",
                            new HostPort("host-" + n, 7000),
                            new HostPort("host-" + n, 8000),
                            List.of(
                                    new Command.OfferedDevice(
                                            new DeviceId(new UUID(4, n)), "/disk", 1L << 40))));
        }
        volume =
                Answers.volume(
                        catalog.submit(
                                new Command.CreateVolume(
                                        new UUID(5, 5), "db", 1 << 20, 0, new VolumePolicy(3, 1))));
    }

    private boolean inMaintenance() {
        return catalog.tables().servers().get(FIRST).orElseThrow().inMaintenance();
    }

    private MaintenanceReport enter() {
        return maintenance.enter(HOUR, Check.SPARE_COPY, List.of());
    }

    private static void assertFails(String text, Executable operation) {
        String message =
                String.valueOf(assertThrows(StorageException.class, operation).getMessage());
        assertTrue(message.contains(text), message);
    }

    @Test
    void enteringFailsWhileTheServerHoldsALease() {
        catalog.submit(new Command.AcquireLease(volume.volume().id(), new Holder(FIRST, 1), false));
        assertFails("it still coordinates volume db", this::enter);
        catalog.submit(new Command.ReleaseLease(volume.volume().id(), new Holder(FIRST, 1), 1));
        assertTrue(enter().maintenance().isPresent());
    }

    @Test
    void enteringAgainFailsIfAnotherServerHasFailedSince() {
        enter();
        catalog.submit(new Command.ExpireServer(new ServerId("s2"), 1));
        assertFails("s2 is down", this::enter);
    }

    @Test
    void aLostReplyIsHarmless() {
        MetadataRequests direct = MetadataRequests.over(catalog);
        Set<Command> seen = new HashSet<>();
        MetadataRequests lossy =
                new MetadataRequests() {
                    @Override
                    public <A extends Answer> A ask(Query query, Class<A> expected) {
                        return direct.ask(query, expected);
                    }

                    @Override
                    public <A extends Answer> A submit(Command command, Class<A> expected) {
                        A answer = direct.submit(command, expected);
                        if (seen.add(command)) {
                            throw new StorageException(ErrorCode.UNAVAILABLE, "no reply");
                        }
                        return answer;
                    }
                };
        ServerMaintenance retrying = new ServerMaintenance(lossy, FIRST, Duration.ZERO);
        assertTrue(retrying.enter(HOUR, Check.SPARE_COPY, List.of()).maintenance().isPresent());
        assertTrue(retrying.exit().inSync());
        assertFalse(inMaintenance());
    }

    @Test
    void refusesToStopAMachineThatTheMetadataQuorumNeeds() {
        assertFails(
                "host-3:6000",
                () -> maintenance.enter(HOUR, Check.SPARE_COPY, thirdPeerDown("host-1")));
        assertFalse(inMaintenance());
        assertEquals(
                1,
                maintenance
                        .enter(HOUR, Check.SPARE_COPY, thirdPeerDown("other"))
                        .problems()
                        .size());
    }

    private static List<PeerState> thirdPeerDown(String firstHost) {
        return List.of(
                new PeerState(new HostPort(firstHost, 6000), PeerState.Role.LEADER, 0, ""),
                new PeerState(new HostPort("host-2", 6000), PeerState.Role.FOLLOWER, 0, ""),
                new PeerState(new HostPort("host-3", 6000), PeerState.Role.UNREACHABLE, 0, ""));
    }

    @Test
    void aServerThatIsStillDownStaysInMaintenanceModeUnlessTheOperatorInsists() {
        enter();
        catalog.submit(new Command.ExpireServer(FIRST, 1));
        assertFails("still down", maintenance::exit);
        assertTrue(inMaintenance());
        assertFalse(maintenance.exitWithoutWaiting().inSync());
        assertFalse(inMaintenance());
    }

    @Test
    void exitingFailsUntilAllMirrorsAreInSync() {
        enter();
        ExtentRow extent = volume.extents().getFirst();
        LocationRow at =
                volume.locations().values().stream()
                        .filter(row -> row.server().equals(FIRST))
                        .findFirst()
                        .orElseThrow();
        catalog.submit(
                new Command.AcquireLease(
                        volume.volume().id(), new Holder(new ServerId("s2"), 1), false));
        catalog.submit(
                new Command.ChangeMembers(
                        List.of(
                                new Command.RemoveMember(
                                        extent.id(), 1, extent.setVersion(), at.mirror()))));
        assertFails("still resyncing volume db", maintenance::exit);
        catalog.submit(new Command.ReportDevice(FIRST, at.device(), true));
        assertFails("a failed device", maintenance::exit);
    }
}
