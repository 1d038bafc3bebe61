package io.ashlar.ops.machine.cli;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.machine.MirrorMoves;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the commands that move mirrors, against an in-memory metadata group. Volume db is on s1:/a.
 */
class BalanceCliTest extends CommandRunner {

    private static final long GIB = 1L << 30;

    private final MemoryCluster catalog = new MemoryCluster(() -> 9);

    @BeforeEach
    void createAVolumeAndAddADevice() {
        connectTo(catalog);
        register("/a");
        succeeds("volume create db --size 1GiB --mirrors 1");
        register("/a", "/b");
    }

    private void register(String... paths) {
        List<Command.OfferedDevice> devices = new ArrayList<>();
        List<ServerReport.DeviceSpace> spaces = new ArrayList<>();
        for (String path : paths) {
            DeviceId id = new DeviceId(new UUID(4, devices.size()));
            long used = paths.length > 1 && devices.isEmpty() ? GIB : 0;
            devices.add(new Command.OfferedDevice(id, path, 4 * GIB));
            spaces.add(new ServerReport.DeviceSpace(id, used, 4 * GIB - used));
        }
        catalog.register(1, "s1", "zone", devices.toArray(Command.OfferedDevice[]::new));
        catalog.heartbeat(1, new ServerReport("", List.of(), spaces).withLevel(ServerReport.LEVEL));
    }

    @Test
    void startsAMoveAndShowsIt() {
        fails("has no mirror on s1:/b", "mirror move db --from s1:/b --to s1:/a");
        fails("no server 's2'", "mirror move db --from s1 --to s2");
        fails("has extents 0 to 0", "mirror move db --from s1 --to s1:/b --extent 1");
        succeeds("mirror move db --from s1 --to s1:/b", "moving 1 mirror of db");
        succeeds("mirror move db --from s1 --to s1:/b -o json", "finished");
        succeeds(
                "balance",
                "balancer: moving, 1 move in progress with 1GiB left",
                "25%",
                "operator");
        succeeds("explain", "mirrors are moving");
        succeeds("status", "degraded 0", "balancer  moving");
    }

    @Test
    void waitingFailsIfTheMirrorWasRebuiltElsewhere() {

        LocationRow rebuilt = List.copyOf(catalog.volume("db").locations().values()).getFirst();
        List<LocationRow> lost =
                List.of(
                        new LocationRow(
                                new MirrorId(99),
                                rebuilt.extent(),
                                rebuilt.server(),
                                rebuilt.device()));
        MirrorMoves moves = new MirrorMoves(catalog);
        moves.awaitMoved(
                "db", new MirrorMoves.Started(lost, List.of(rebuilt.device())), Wait.unlimited());

        MirrorMoves.Started toB =
                new MirrorMoves.Started(lost, List.of(new DeviceId(new UUID(4, 1))));
        assertFails(ErrorCode.CONFLICT, () -> moves.awaitMoved("db", toB, Wait.unlimited()));
    }

    @Test
    void drainsADeviceButNotTheLastOne() {
        succeeds("device drain s1 /b --wait", "drained /b");
        fails("cannot be drained", "device drain s1 /a");
        succeeds("device undrain s1 /b");
        succeeds("device drain s1 /a", "draining /a");
        succeeds("balance --dry-run", "planned:", "s1:/b  drain");
        succeeds("balance --dry-run -o json", "fillPercent");
    }

    private void reportUnreadable(VolumeId volume) {
        UnreadableRange range = new UnreadableRange(volume, 8192, 4096, false);
        ServerReport report = catalog.servers().reports().values().iterator().next();
        catalog.heartbeat(1, report.withLoad(ServerLoad.NONE.withUnreadable(List.of(range))));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void waitingFailsIfABlockIsUnreadable() {
        String reason = "no reachable mirror can read a block in the 4KiB at offset 8192";
        reportUnreadable(catalog.volume("db").volume().id());

        fails(reason, "mirror move db --from s1:/a --to s1:/b --wait");
        fails(reason, "device drain s1 /a --wait");
        fails(reason, "server maintenance exit s1");
        run("status");
        assertTrue(out.contains(reason), out);
        run("explain db");
        assertTrue(out.contains("a block is unreadable"), out);
    }

    @Test
    void switchesTheBalancerOff() {
        succeeds("settings --balancer off");
        succeeds("settings --repair-after 30");
        succeeds("settings", "balancer  off");
    }
}
