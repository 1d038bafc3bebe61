package io.ashlar.ops.machine;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests that maintenance commands succeed only when the next step is safe. They do not wait here.
 */
class ServerMaintenanceTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final ServerId FIRST = new ServerId("s1");

    private final MemoryCluster catalog = new MemoryCluster(() -> 1_000);
    private final ServerMaintenance maintenance =
            new ServerMaintenance(catalog, FIRST, Duration.ZERO);
    private final VolumeView volume;

    ServerMaintenanceTest() {
        for (int n = 1; n <= 3; n++) {
            catalog.register(
                    n, "s" + n, "zone", "host-" + n, MemoryCluster.device(n, "/disk", 1L << 40));
        }
        volume = catalog.create("db", 3);
    }

    private boolean inMaintenance() {
        return catalog.tables().servers().get(FIRST).orElseThrow().inMaintenance();
    }

    private MaintenanceReport enter() {
        return maintenance.enter(HOUR, Check.SPARE_COPY, List.of());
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
        catalog.expire(2);
        assertFails("s2 is down", this::enter);
    }

    @Test
    void aLostReplyIsHarmless() {

        Set<Command> seen = new HashSet<>();
        catalog.on(Command.class)
                .after((command, _) -> {
                    if (seen.add(command)) {
                        throw new StorageException(ErrorCode.UNAVAILABLE, "no reply");
                    }
                });
        assertTrue(enter().maintenance().isPresent());
        assertTrue(maintenance.exit().inSync());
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
        catalog.expire(1);
        assertFails("still down", maintenance::exit);
        assertTrue(inMaintenance());
        assertFalse(maintenance.exitWithoutWaiting().inSync());
        assertFalse(inMaintenance());
    }

    @Test
    void exitingFailsUntilAllMirrorsAreInSync() {
        enter();

        LocationRow at =
                volume.locations().values().stream()
                        .filter(row -> row.server().equals(FIRST))
                        .findFirst()
                        .orElseThrow();
        catalog.markOutOfSync(volume, at.mirror(), 2);
        assertFails("still resyncing volume db", maintenance::exit);
        catalog.submit(new Command.ReportDevice(FIRST, at.device(), true));
        assertFails("a failed device", maintenance::exit);
    }
}
