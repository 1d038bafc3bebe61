package io.ashlar.ops.process;

import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.ops.report.OwnerReport;
import io.ashlar.ops.volume.VolumeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two relays serve real qemu processes over TLS, as two hypervisors would. The guests have no
 * processor: their monitor reads and writes the disk.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HostRelayIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String GUEST = "0b9c5f0e-6a1d-4c42-9f37-52d1e7a4c6b8";

    @TempDir private static Path scratch;

    @AutoClose
    private final LocalCluster cluster = LocalCluster.start("relay", LocalCluster.THREE_PEERS);

    private final List<Program> programs = new ArrayList<>();

    @AfterEach
    void endPrograms() {
        programs.forEach(Program::close);
        programs.clear();
        cluster.restore();
    }

    private Program start(List<String> command) {
        programs.add(Program.start(command));
        return programs.getLast();
    }

    private Program relay(String name) {
        String servers =
                Stream.of(1, 2, 3)
                        .map(n -> cluster.nbd("server-" + n).toString())
                        .collect(Collectors.joining(","));
        Program relay =
                start(
                        List.of(
                                "bin/ashlar",
                                "relay",
                                "--tls=" + cluster.hostDirectory(),
                                "--server=" + servers,
                                "--socket=" + scratch.resolve(name),
                                "--state-dir=" + scratch.resolve(name + ".state"),
                                "--freeze-hooks=" + scratch));
        relay.awaitMatch("the relay listens", LIMIT, Pattern.compile("(listening)"));
        return relay;
    }

    private final class Guest {
        final Program qemu;
        private int commands;

        Guest(String relay, String volume, String... options) {
            Program.require("qemu-system-x86_64", "qemu-system-x86");
            qemu =
                    start(
                            List.of(
                                    Program.concat(
                                            List.of(
                                                    "stdbuf",
                                                    "-o0",
                                                    "qemu-system-x86_64",
                                                    "-machine",
                                                    "none",
                                                    "-nodefaults",
                                                    "-display",
                                                    "none",
                                                    "-monitor",
                                                    "stdio",
                                                    "-uuid",
                                                    GUEST,
                                                    "-blockdev",
                                                    "driver=nbd,node-name=disk,export=%s,server.type=unix,server.path=%s,reconnect-delay=3600"
                                                            .formatted(
                                                                    volume,
                                                                    scratch.resolve(relay))),
                                            options)));
        }

        void send(String request) {
            qemu.say("qemu-io disk \"%s %d 4k\"".formatted(request, commands++ * 4096));
        }

        void write() {
            send("write -f -P 7");
            qemu.awaitMatch(
                    "the guest writes",
                    LIMIT,
                    Pattern.compile(
                            "(wrote 4096/4096 bytes at offset %d)\\n"
                                    .formatted((commands - 1) * 4096)));
        }

        void assertRefusedBy(Guest owner) {
            assertContains(
                    qemu.end(LIMIT),
                    "is in use by qemu-system-x86[%d] on machine".formatted(owner.qemu.pid()));
        }
    }

    private List<String> grants(String volume) {
        return cluster.volume(volume).publications().stream()
                .map(VolumeReport.Publication::export)
                .toList();
    }

    private void awaitGrants(String volume, String... exports) {
        Await.until("the grants", LIMIT, () -> grants(volume), List.of(exports)::equals);
    }

    private String io(String relay, String export, String request) {
        return start(
                        List.of(
                                "qemu-io",
                                "-f",
                                "raw",
                                "-r",
                                "-c",
                                request,
                                "nbd+unix:///%s?socket=%s"
                                        .formatted(export, scratch.resolve(relay))))
                .end(LIMIT);
    }

    @Test
    void aGuestKeepsItsVolumeThroughFailuresUntilItIsFenced() {
        cluster.createVolume("vm1", "4GiB");
        Program relay = relay("a1");
        relay("b1");
        Guest guest = new Guest("a1", "vm1");
        guest.write();
        new Guest("b1", "vm1").assertRefusedBy(guest);
        new Guest("a1", "vm1").assertRefusedBy(guest);
        assertThrows(StorageException.class, () -> cluster.attach("server-2", "vm1").close());
        assertEquals(
                Optional.of(GUEST),
                cluster.volume("vm1")
                        .publications()
                        .getFirst()
                        .owner()
                        .flatMap(OwnerReport::guest));

        cluster.pause("server-1");
        guest.write();
        cluster.resume("server-1");
        cluster.kill("server-2");
        guest.write();
        cluster.startStopped();
        relay.kill();
        relay = relay("a1");
        guest.write();

        cluster.killPeers();
        relay.terminate();
        relay.end(LIMIT);
        relay = relay("a1");
        guest.write();
        cluster.startStopped();
        assertEquals(List.of("vm1:1"), grants("vm1"));

        cluster.ashlar("release", "vm1", "--yes");
        guest.send("write -f -P 8");
        relay.kill();
        relay("a1")
                .awaitMatch(
                        "the fenced guest waits",
                        LIMIT,
                        Pattern.compile("(vm1:1 is still waiting)"));
        assertEquals(List.of(), grants("vm1"));
        assertContains(io("b1", "vm1", "read -P 7 0 20k"), "read 20480/20480");
        assertFalse(io("b1", "vm1", "read -P 0 20k 4k").contains("failed"));
    }

    @Test
    void aVolumeIsGivenBackWhenItsProcessClosesItOrDies() {
        cluster.createVolume("vm2", "8MiB");
        Program relay = relay("a2");
        Program holder = start(List.of("qemu-io", "-f", "raw"));
        holder.say("open -o driver=nbd,export=vm2,path=" + scratch.resolve("a2"));
        awaitGrants("vm2", "vm2:1");
        holder.say("close");
        awaitGrants("vm2");
        assertTrue(holder.running());

        Guest guest = new Guest("a2", "vm2");
        guest.write();
        relay.kill();
        guest.qemu.kill();
        relay("a2");
        new Guest("a2", "vm2").write();
        assertContains(io("a2", "missing", "read 0 1"), "no volume 'missing'");
        assertContains(
                cluster.launcherFails(
                        "relay",
                        "--socket=" + scratch.resolve("a2"),
                        "--state-dir=" + scratch.resolve("a2.state")),
                "another relay");
    }

    private void announceMigration(String relay, String volume) throws IOException {
        Files.writeString(
                scratch.resolve("xml"),
                "<domain><devices><disk><source protocol='nbd' name='%s'><host transport='unix' socket='%s'/></source></disk></devices></domain>"
                        .formatted(volume, scratch.resolve(relay)));
        assertEquals(
                "",
                Program.run(
                        LIMIT,
                        "sh",
                        "-c",
                        "ASHLAR_HOOK_STATE=$0/hook libvirt/ashlar-hook vm migrate begin - <$0/xml",
                        scratch.toString()));
    }

    @Test
    void onlyAnAnnouncedMigrationGivesASecondOwner() throws IOException {
        cluster.createVolume("vm3", "8MiB");
        relay("a3");
        relay("b3");
        Guest source = new Guest("a3", "vm3");
        source.write();
        new Guest("b3", "vm3", "-incoming", "defer").assertRefusedBy(source);
        announceMigration("b3", "vm3");
        new Guest("b3", "vm3").assertRefusedBy(source);

        Guest failing = new Guest("b3", "vm3", "-incoming", "defer");
        awaitGrants("vm3", "vm3:1", "vm3:2");
        source.write();
        failing.qemu.kill();
        awaitGrants("vm3", "vm3:1");

        announceMigration("b3", "vm3");
        var _ = new Guest("b3", "vm3", "-incoming", "defer");
        awaitGrants("vm3", "vm3:1", "vm3:4");
        source.qemu.say("quit");
        awaitGrants("vm3", "vm3:4");
    }

    /** Opens a volume with a program that has no file system to freeze. */
    private void hold(String relay, String volume) {
        Program holder =
                start(
                        List.of(
                                "stdbuf",
                                "-o0",
                                "qemu-io",
                                "-f",
                                "raw",
                                "nbd+unix:///%s?socket=%s"
                                        .formatted(volume, scratch.resolve(relay))));
        holder.say("write -f -P 7 0 4k");
        holder.awaitMatch("the program writes", LIMIT, Pattern.compile("(wrote)"));
    }

    private static void hook(String volume, String body) throws IOException {
        Files.writeString(scratch.resolve(volume), "#!/bin/sh\necho $1 >>$0.log\n" + body + "\n");
        Files.setPosixFilePermissions(
                scratch.resolve(volume), PosixFilePermissions.fromString("rwx------"));
    }

    private static List<String> calls(String volume) {
        Path log = scratch.resolve(volume + ".log");
        return Files.exists(log) ? assertDoesNotThrow(() -> Files.readAllLines(log)) : List.of();
    }

    private String snapshot(String name) {
        return cluster.ashlarJson("snapshot", "create", name, "-o", "json")
                .at("/snapshots/0/consistency")
                .asString();
    }

    @Test
    void snapshotsAndBackupsRecordWhatTheFreezeHasAchieved() throws IOException {
        cluster.createVolume("vm4", "8MiB");
        Program relay = relay("a4");
        hold("a4", "vm4");
        cluster.kill("server-1");
        assertEquals("crash", snapshot("vm4@plain"));
        assertFalse(io("a4", "vm4@plain", "read -P 7 0 4k").contains("failed"));

        hook("vm4", "");
        assertEquals("application", snapshot("vm4@prepared"));
        assertEquals(List.of("freeze", "thaw"), calls("vm4"));
        String store = "--store=" + Files.createDirectory(scratch.resolve("store"));
        cluster.ashlar("backup", "create", "vm4", store);
        assertEquals(
                "application",
                cluster.ashlarJson("backup", "list", store, "-o", "json")
                        .at("/backups/0/consistency")
                        .asString());

        hook("vm4", "[ $1 = thaw ] || sleep 600");
        assertContains(
                cluster.daemon("snapshot", "create", "vm4@hung").succeed(LIMIT),
                "only crash-consistent: the hook has taken more than 10 s to freeze");
        relay.kill();
        assertEquals("crash", snapshot("vm4@silent"));
        assertEquals(
                List.of("hung", "silent"),
                cluster.events().stream()
                        .filter(row ->
                                row.kind() == NewsKind.FREEZE_FAILED && row.volume().equals("vm4"))
                        .map(NewsRow::other)
                        .toList());
    }

    @Test
    @Tag("full")
    void aFreezeEndsWithoutTheMetadataGroupAndWithoutTheRelay() throws IOException {
        cluster.createVolume("vm5", "8MiB");
        Program relay = relay("a5");
        hold("a5", "vm5");
        hook("vm5", "[ $1 = thaw ] || until [ -e $0.go ]; do sleep 0.1; done");
        cluster.ashlar("snapshot", "create", "vm5@s", "--no-wait");
        Await.until("the hook runs", LIMIT, () -> calls("vm5").size() == 1);
        cluster.killPeers();
        relay.pause();
        Files.createFile(scratch.resolve("vm5.go"));

        Await.until("the thaw", LIMIT, () -> calls("vm5").equals(List.of("freeze", "thaw")));
        cluster.startStopped();
        relay.resume();
        relay.awaitMatch("the relay reports", LIMIT, Pattern.compile("(only crash-consistent)"));
        assertEquals("crash", cluster.volume("vm5").snapshots().getFirst().consistency());
    }

    @Test
    void anotherUserCannotConnect() throws IOException {
        relay("a6");

        Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));

        assertContains(
                start(
                                List.of(
                                        "setpriv",
                                        "--reuid=65534",
                                        "--regid=65534",
                                        "--clear-groups",
                                        "qemu-io",
                                        "-f",
                                        "raw",
                                        "-c",
                                        "read 0 1",
                                        "nbd+unix:///vm6?socket=" + scratch.resolve("a6")))
                        .end(LIMIT),
                "Permission denied");
    }
}
