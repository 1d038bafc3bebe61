package io.ashlar.ops.machine.cli;

import static io.ashlar.metadata.model.VolumeFault.Kind.CUT_OFF;
import static io.ashlar.metadata.model.VolumeFault.Kind.DEVICE_FULL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.cli.FakeServer;
import io.ashlar.ops.cli.FakeSite;
import io.ashlar.ops.cli.Remedies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Carries out the advice for servers, devices and their space. */
class ServerRemediesTest extends Remedies {

    private static final String REPLACE = "[Rr]eplace (?:the|its) disk, and restart (server-\\d)";

    @ParameterizedTest
    @ValueSource(strings = {"explain", "explain db", "explain server-2"})
    @Covers(causes = "ServerGone", problems = ProblemKind.DEGRADED)
    void aServerThatIsDownIsRestarted(String line) {
        create("db", 3);
        site.stop("server-2");
        site.write("db", GIB);
        finding(line, "sends no heartbeats").perform(RESTART, site::start).assertGone();
        assertHealthy();
    }

    @Test
    void aLostServerIsReplacedAndRemoved() {
        create("db", 3);
        site.stop("server-2");
        site.pass(Duration.ofMinutes(11));
        Advice advice =
                finding("explain db", "is unreachable")
                        .perform("permanently lost, add a server", _ -> site.addServer());
        site.pass(Duration.ofMinutes(1));
        advice.assertGone();
        finding("explain", "holds no mirrors").run("server remove").assertGone();
        assertHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"explain", "explain server-2"})
    @Covers(causes = "DeviceFailed")
    void aFailedDiskIsReplacedDrainedAndRemoved(String line) {
        create("db", 3);
        site.failDisk("server-2");
        finding(line, "has failed").perform(REPLACE, site::replaceDisk);
        Advice replaced = finding(line, "has already been replaced");
        assertFalse(replaced.text.contains("cannot be rebuilt"), replaced.text);
        replaced.run("device drain").assertGone();
        finding(line, "has failed").run("device remove").assertGone();
        assertHealthy();
    }

    @Test
    @Covers(causes = "DeviceSlow", problems = ProblemKind.SLOW_DEVICE)
    void aSlowDeviceIsDrainedReplacedAndRemoved() {
        create("db", 3);
        site.addServer();
        site.accept(new Command.SetDeviceSlow(site.server("server-2").disk().id, true, "200 ms"));
        Advice warning = finding("status", "much slower");
        Advice slow = finding("explain db", "is slow");
        assertEquals(slow.command("device drain"), warning.command("device drain"));
        slow.run("device drain");
        site.pass(Duration.ofMinutes(1));
        slow.assertGone();
        assertFalse(ashlar("status").contains("device drain"));
        finding("explain", "is slow").perform(REPLACE, site::replaceDisk).assertGone();
        warning.assertGone();
        finding("explain", "has failed").run("device remove");
        assertHealthy();
    }

    @Test
    void aSlowDeviceIsNotToBeDrainedUntilAnotherCanTakeItsMirrors() {
        create("db", 3);
        site.accept(new Command.SetDeviceSlow(site.server("server-2").disk().id, true, "200 ms"));
        for (String line : List.of("status", "explain", "explain db", "explain server-2")) {
            assertContains(ashlar(line), "add a device to server-2");
            assertFalse(printed().contains("device drain"), this::printed);
        }
        fails("cannot be drained", "device drain server-2 " + site.server("server-2").disk().id);
        site.addServer();
        finding("explain", "is slow").run("device drain");
    }

    @Test
    @Covers(causes = "KeptOut")
    void aMirrorOnASlowDeviceIsNotShownAsResyncing() {
        keepOutTheMirrorOnServer2();
        assertContains(ashlar("explain"), "writes do not wait for a slow device of server-2");
        assertFalse(printed().contains("resyncing"), this::printed);
        Advice keptOut = finding("explain db", "when the device recovers");
        site.accept(new Command.SetDeviceSlow(site.server("server-2").disk().id, false, ""));
        keptOut.await().assertGone();
        assertHealthy();
    }

    @Test
    void aMirrorThatIsKeptOutBlocksNeitherMaintenanceNorAMove() {
        keepOutTheMirrorOnServer2();
        ashlar("server maintenance enter server-1 --no-wait");
        ashlar("server maintenance exit server-1 --no-wait");
        site.addServer();
        ashlar("mirror move db --from server-1 --to server-4");
        assertEquals(1, site.view("db").extents().getFirst().retiring().size());
    }

    @Test
    @Covers(problems = ProblemKind.FAULTY_LINK)
    void theMtuOfAServerIsCorrected() {
        create("db", 3);
        site.stop("server-2");
        site.write("db", GIB);
        site.coordinator.paused = true;
        site.start("server-2");
        site.change(
                "server-2", server -> server.smallMtuWith.addAll(List.of("server-1", "server-3")));
        assertContains(ashlar("explain db"), "server 'server-2' loses large packets");
        assertContains(ashlar("explain"), "writes do not wait for the mirrors on server-2");
        assertFalse(
                printed().contains("server-1") || printed().contains("resyncing"), this::printed);
        finding("status", "loses large packets")
                .perform(
                        "'(server-\\d)' .* check the MTU",
                        name -> site.change(name, server -> server.smallMtuWith.clear()))
                .await()
                .assertGone();
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.PATH_MTU)
    void theMtuBetweenTwoServersIsCorrected() {
        site.change("server-2", server -> server.smallMtuWith.add("server-1"));
        finding("explain", "between the servers 'server-1' and 'server-2'")
                .perform(
                        "check the MTU",
                        _ -> site.changeAll(server -> server.smallMtuWith.clear()));
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.CPU_STARVED)
    void aStarvedServerGetsProcessorTime() {
        site.change("server-3", server -> server.starved = true);
        finding("explain", "its threads wait 50 ms")
                .perform(
                        "'(server-\\d)' .* its CPU limit",
                        name -> site.change(name, server -> server.starved = false));
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.SLOW_PEER)
    void theDiskOfASlowPeerIsChecked() {
        site.slowPeers.add(FakeSite.PEER);
        finding("explain", "stores log entries much later")
                .perform("peer (\\S+) .* check its disk", site.slowPeers::remove);
        assertHealthy();
    }

    @Test
    void aVolumeWithTwoOtherCopiesStaysWritableOnAFullFileSystem() throws IOException {
        create("db", 3);
        site.change("server-1", server -> server.disk().fileSystemFull = true);
        assertEquals(
                "yes", json("-o json volume list").at("/volumes/0/condition/writable").asString());
        assertEquals(new Answer.Outages(0, 0), site.ask(new Query.CountOutages()));
        site.stop("server-2");
        assertEquals(
                "no", json("-o json volume list").at("/volumes/0/condition/writable").asString());
        assertEquals(new Answer.Outages(0, 1), site.ask(new Query.CountOutages()));
    }

    @Test
    void aVolumeAndACloneStartWithTwoMirrorsAndGainTheThird() {
        site.stop("server-3");
        assertContains(ashlar("volume create db --size 1GiB"), "starts with 2 of its 3 mirrors");
        assertContains(
                ashlar("volume clone db copy"), "volume 'copy' starts with 2 of its 3 mirrors");
        assertContains(ashlar("volume list"), "degraded 2/3");
        finding("explain", "sends no heartbeats").perform(RESTART, site::start);
        assertHealthy();
        assertEquals(3, site.view("copy").extents().getFirst().inSync().size());
    }

    private void keepOutTheMirrorOnServer2() {
        create("db", 3);
        site.stop("server-2");
        site.write("db", GIB);
        site.coordinator.paused = true;
        site.start("server-2");
        site.accept(new Command.SetDeviceSlow(site.server("server-2").disk().id, true, "200 ms"));
    }

    @Test
    @Covers(causes = "CutOff", faults = CUT_OFF, problems = ProblemKind.UNREACHABLE)
    void theFirewallOfACutOffServerIsOpened() {
        create("db", 3);
        site.change("server-2", server -> server.firewalled = true);
        finding("explain db", "cannot reach server-2")
                .perform(
                        "the firewall and the certificate of (server-\\d)",
                        name -> site.change(name, server -> server.firewalled = false));
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.KEY_MISSING)
    void aServerGetsTheKeyThatItLacks() {
        createEncrypted("secret", 3);
        site.change("server-2", server -> server.keys.clear());
        finding("explain server-2", "lacks master key")
                .perform(
                        "server '(.*)' lacks master key '2026'.*add the key",
                        name -> site.change(name, server -> server.keys.add(MASTER)));
        assertHealthy();
    }

    @Test
    @Covers(problems = {ProblemKind.MAINTENANCE, ProblemKind.MAINTENANCE_EXPIRED})
    void maintenanceModeIsEnded() {
        create("db", 3);
        ashlar("server maintenance enter server-2");
        site.stop("server-2");
        finding("explain db", "is in maintenance mode")
                .perform(RESTART, site::start)
                .run("server maintenance exit")
                .assertGone();

        ashlar("server maintenance enter server-2");
        finding("status", "is in maintenance mode").run("server maintenance exit").assertGone();

        ashlar("server maintenance enter server-2");
        ServerRow row = site.catalog.tables().servers().get(new ServerId("server-2")).orElseThrow();
        site.accept(
                new Command.ExpireMaintenance(
                        row.id(), row.maintenance().orElseThrow().untilMillis()));
        finding("explain", "expired at").run("server maintenance exit");
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.STUCK)
    void aServerDrainThatCannotEndIsCancelledOrGetsAServer() {
        create("db", 3);
        ashlar("server drain server-2");
        finding("explain", "cannot be drained").run("server undrain").assertGone();

        ashlar("server drain server-2");
        finding("status", "cannot be drained")
                .perform("add a server", _ -> site.addServer())
                .assertGone();
        site.pass(Duration.ofMinutes(1));
        finding("explain", "0 mirrors left")
                .perform("Stop (server-\\d)", site::stop)
                .run("server remove");
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.DEVICE_STUCK)
    void aDeviceDrainThatCannotEndIsCancelledOrGetsADevice() {
        create("db", 3);
        FakeServer server = site.server("server-2");
        Command drain = new Command.DrainDevice(server.id, server.disk().id, true);
        server.addDisk();
        site.start("server-2");
        site.accept(drain);
        site.accept(new Command.ReportDevice(server.id, server.disks.getLast().id, true));
        finding("explain", "cannot be drained").run("device undrain").assertGone();

        site.start("server-2");
        site.accept(drain);
        site.pass(Duration.ofMinutes(1));
        finding("explain", "0 mirrors left")
                .perform(
                        "Restart (server-\\d) without it",
                        name -> {
                            site.server(name).disks.removeFirst();
                            site.start(name);
                        })
                .run("device remove");
        assertHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "explain", "explain db"})
    @Covers(causes = "DeviceFull", faults = DEVICE_FULL, problems = ProblemKind.DEVICE_FULL)
    void theLargestUserOfAFullDeviceIsDeleted(String line) {
        create("db", 3);
        create("big", 1);
        site.write("big", FakeServer.CAPACITY);
        finding(line, "is full").run("volume delete big").assertGone();
        assertHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "explain", "explain db"})
    void otherFilesAreRemovedFromAFullFileSystem(String line) {
        create("db", 3);
        FakeServer.Disk disk = site.server("server-1").disk();
        disk.fileSystemFull = true;
        site.pass(Duration.ofSeconds(1));
        finding(line, "other files have filled its file system")
                .perform(
                        "remove (those|other) files",
                        _ -> {
                            disk.fileSystemFull = false;
                            site.pass(Duration.ofSeconds(1));
                        })
                .assertGone();
        assertHealthy();
    }

    @Test
    void aDeviceIsAddedForAFullOne() {
        ashlar("volume create a --size 40GiB");
        ashlar("volume create b --size 40GiB");
        site.write("a", FakeServer.CAPACITY / 2 / site.view("a").extents().size());
        site.write("b", FakeServer.CAPACITY / 2 / site.view("b").extents().size());
        Advice advice =
                finding("explain server-1", "is full")
                        .perform(
                                "[Aa]dd a device",
                                _ -> {
                                    site.server("server-1").addDisk();
                                    site.start("server-1");
                                });
        for (int minute = 0; minute < 10; minute++) {
            site.pass(Duration.ofMinutes(1));
        }
        advice.assertGone();
    }

    @Test
    @Covers(problems = ProblemKind.WAITS_FOR_SPACE)
    void aRepairGetsSpace() {
        create("db", 2);
        create("big", 1);
        site.write("db", GIB);
        site.write("big", FakeServer.CAPACITY - GIB);
        site.stop(site.holder("db", 0));
        site.pass(Duration.ofMinutes(11));
        Advice advice =
                finding("explain db", "a copy waits for space")
                        .perform("Add a server", _ -> site.addServer());
        site.pass(Duration.ofMinutes(1));
        advice.assertGone();
        assertContains(ashlar("explain db"), "volume db: healthy");
    }
}
