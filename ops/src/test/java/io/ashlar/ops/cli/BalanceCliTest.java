package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.ops.action.server.MirrorMoves;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.MetadataRequests;
import io.ashlar.ops.cluster.Wait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the commands that move mirrors, against an in-memory metadata group. Volume db is on s1:/a.
 */
class BalanceCliTest {

    private static final long GIB = 1L << 30;

    private final Catalog catalog =
            new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), () -> 9);
    private String out = "";

    /** Reserves a port that refuses connections, for the commands' probes of the metadata peers. */
    private final Socket peer = new Socket();

    @AfterEach
    void releaseThePort() throws IOException {
        peer.close();
    }

    @BeforeEach
    void createAVolumeAndAddADevice() throws IOException {
        peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        register("/a");
        succeeds("volume create db --size 1GiB --mirrors 1");
        register("/a", "/b");
    }

    private void register(String... paths) {
        ServerId server = new ServerId("s1");
        List<Command.OfferedDevice> devices = new ArrayList<>();
        List<ServerReport.DeviceSpace> spaces = new ArrayList<>();
        for (String path : paths) {
            DeviceId id = new DeviceId(new UUID(4, devices.size()));
            long used = paths.length > 1 && devices.isEmpty() ? GIB : 0;
            devices.add(new Command.OfferedDevice(id, path, 4 * GIB));
            spaces.add(new ServerReport.DeviceSpace(id, used, 4 * GIB - used));
        }
        catalog.submit(
                new Command.RegisterServer(
                        server,
                        new UUID(3, 1),
                        7,
                        "zone",
                        new HostPort("127.0.0.1", 7001),
                        new HostPort("127.0.0.1", 8001),
                        devices));
        catalog.ask(
                new Query.Heartbeat(
                        server,
                        7,
                        new ServerReport("", List.of(), spaces)
                                .withAbilities(ServerReport.ABILITIES)));
    }

    private int run(String command) {
        String group = "127.0.0.1:" + peer.getLocalPort();
        StringWriter printed = new StringWriter();
        PrintWriter both = new PrintWriter(printed, true);
        String[] words = command.split(" ", -1);
        int code =
                Ashlar.commandLine(
                                InMemoryGroup.of(catalog),
                                Map.of(Session.GROUP_VARIABLE, group),
                                both,
                                both,
                                words)
                        .execute(words);
        out = printed.toString();
        return code;
    }

    private void succeeds(String command, String... parts) {
        assertEquals(0, run(command), () -> out);
        List.of(parts).forEach(part -> assertTrue(out.contains(part), out));
    }

    private void fails(String command, String reason) {
        assertNotEquals(0, run(command), () -> out);
        assertTrue(out.contains(reason), out);
    }

    @Test
    void startsAMoveAndShowsIt() {
        fails("mirror move db --from s1:/b --to s1:/a", "has no mirror on s1:/b");
        fails("mirror move db --from s1 --to s2", "no server 's2'");
        fails("mirror move db --from s1 --to s1:/b --extent 1", "has extents 0 to 0");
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
        MetadataRequests requests = MetadataRequests.over(catalog);
        LocationRow rebuilt = List.copyOf(requests.volume("db").locations().values()).getFirst();
        List<LocationRow> lost =
                List.of(
                        new LocationRow(
                                new MirrorId(99),
                                rebuilt.extent(),
                                rebuilt.server(),
                                rebuilt.device()));
        MirrorMoves moves = new MirrorMoves(requests);
        moves.awaitMoved(
                "db", new MirrorMoves.Started(lost, List.of(rebuilt.device())), Wait.unlimited());

        MirrorMoves.Started toB =
                new MirrorMoves.Started(lost, List.of(new DeviceId(new UUID(4, 1))));
        assertEquals(
                ErrorCode.CONFLICT,
                assertThrows(
                                StorageException.class,
                                () -> moves.awaitMoved("db", toB, Wait.unlimited()))
                        .code());
    }

    @Test
    void drainsADeviceButNotTheLastOne() {
        succeeds("device drain s1 /b --wait", "drained /b");
        fails("device drain s1 /a", "cannot be drained");
        succeeds("device undrain s1 /b");
        succeeds("device drain s1 /a", "draining /a");
        succeeds("balance --dry-run", "planned:", "s1:/b  drain");
        succeeds("balance --dry-run -o json", "fillPercent");
    }

    private void reportUnreadable(VolumeId volume) {
        UnreadableRange range = new UnreadableRange(volume, 8192, 4096, false);
        ServerReport report =
                MetadataRequests.over(catalog)
                        .ask(new Query.ListServers(true), Answer.Servers.class)
                        .reports()
                        .values()
                        .iterator()
                        .next();
        catalog.ask(
                new Query.Heartbeat(
                        new ServerId("s1"),
                        7,
                        report.withLoad(ServerLoad.NONE.withUnreadable(List.of(range)))));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void waitingFailsIfABlockIsUnreadable() {
        String reason = "no reachable mirror can read a block in the 4KiB at offset 8192";
        reportUnreadable(MetadataRequests.over(catalog).volume("db").volume().id());

        fails("mirror move db --from s1:/a --to s1:/b --wait", reason);
        fails("device drain s1 /a --wait", reason);
        fails("server maintenance exit s1", reason);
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
