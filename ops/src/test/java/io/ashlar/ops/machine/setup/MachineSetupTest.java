package io.ashlar.ops.machine.setup;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.agent.Agent;
import io.ashlar.ops.authority.JoinToken;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.fstab.MountPoints;
import io.ashlar.ops.machine.LastCopies;
import io.ashlar.ops.machine.setup.MachinePlan.Kind;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Configures machines against a real agent, whose metadata group is in memory. No daemon starts.
 */
class MachineSetupTest {

    private static final String ADDRESS =
            "127.72.%d.1".formatted(ProcessHandle.current().pid() % 256);

    private final MemoryCluster cluster = new MemoryCluster(System::currentTimeMillis);
    @TempDir private Path root;

    private MachinePlan plan(Kind kind, String name, String... devices) {
        return new MachinePlan(
                kind,
                name,
                ADDRESS,
                Ports.from(kind == Kind.FIRST ? 20000 : 20010),
                "default",
                Stream.of(devices)
                        .map(device -> DeviceDirectory.parse(root + "/" + device))
                        .toList(),
                MachinePlan.NvmeSecurity.TLS);
    }

    private MachineSetup setup(Kind kind, String name, String... devices) {
        return new MachineSetup(Installation.in(root.resolve(name)), plan(kind, name, devices));
    }

    private void init(String... devices) throws IOException {
        setup(Kind.FIRST, "a", devices).init(MachineList.DEFAULT_LIFETIME);
    }

    private JoinToken memberToken() {
        return Machines.createToken(cluster, Machine.Role.MEMBER, List.of(), Duration.ofHours(1));
    }

    private void startWithJoinCheck(Agent agent) {
        agent.start(Optional.empty());
        agent.routeBeforeJoin(
                JoinCheck.PATH, (role, fields) -> JoinCheck.answer(cluster, "a", role, fields));
    }

    private Path file(String name) throws IOException {
        Files.createDirectories(root.resolve(name).resolveSibling(""));
        return Files.writeString(root.resolve(name), "mine");
    }

    @Test
    void refusesUnusableDevicesBeforeItChangesAnything() throws IOException {
        file("full/photo.jpg");
        Files.createSymbolicLink(root.resolve("link"), Files.createDirectory(root.resolve("disk")));
        assertFails("holds data, such as 'photo.jpg'", () -> init("new", "full"));
        assertFails("is not a directory", () -> init("full/photo.jpg"));
        assertFails("overlaps", () -> init("disk", "link/inner"));
        assertFails("overlaps", () -> init("a/metadata"));
        assertFails("MiB free", () -> init("disk=900TiB"));
        assertFails("at least 256 MiB", () -> init("disk=1MiB"));
        assertFails("--device", () -> init("disk=much"));
        assertFails("cannot hold the path", () -> init("disk #1"));
        assertFalse(Files.exists(root.resolve("new")) || Files.exists(root.resolve("a/setup")));

        file("disk/lost+found/1");
        init("disk=1GiB");
    }

    @Test
    void knowsWhereTheUnitCannotWrite() {

        assertTrue(new SystemdSupervisor().forbids(Path.of("/home/me/disk")));
        assertFalse(new SystemdSupervisor().forbids(Path.of("/home2/disk")));
    }

    @Test
    void refusesTheFilesAndPortsOfAnotherSetup() throws IOException {
        for (String name :
                List.of("server.conf", "metadata/peer", "server/device", "tls/key.pem")) {
            Path other = file("a/" + name);
            assertFails(ErrorCode.ALREADY_EXISTS, () -> init());
            assertEquals("mine", Files.readString(other));
            Files.delete(other);
        }
        try (PortProbe _ = new PortProbe(List.of(new HostPort(ADDRESS, 20003)))) {
            assertFails("cannot listen on " + ADDRESS + ":20003", () -> init());
        }
    }

    @Test
    void aRepetitionKeepsKeysDataAndEdits() throws IOException {
        init("my disk");
        String key = Files.readString(root.resolve("a/tls/ca-key.pem"));
        List<Path> kept = List.of(file("my disk/segment"), file("a/server.conf"));
        Files.delete(root.resolve("a/api.conf"));

        assertFails("only that command can be repeated: ashlar init --name a", () -> init("other"));
        init("my disk");

        assertTrue(Files.exists(root.resolve("a/api.conf")));
        assertEquals(key, Files.readString(root.resolve("a/tls/ca-key.pem")));
        for (Path file : kept) {
            assertEquals("mine", Files.readString(file));
        }
    }

    @Test
    void aBlockedPortIsNamedAndLeavesTheTokenUnused() throws IOException {
        init();
        Machines.publish(cluster, root.resolve("a/tls"));
        JoinToken token = memberToken();
        HostPort closed = new HostPort(ADDRESS, 20099);
        try (Agent agent = new Agent(root.resolve("a/tls"), () -> cluster)) {
            startWithJoinCheck(agent);
            JoinCheck inbound = new JoinCheck("b", List.of(closed), false, Set.of(), false);
            assertFails("machine 'a' cannot connect to " + closed, () -> inbound.run(token));
            JoinCheck taken = new JoinCheck("b", token.addresses(), false, Set.of(), false);
            assertFails("belongs to machine 'a'", () -> taken.run(token));

            agent.routeBeforeJoin(JoinCheck.PATH, (_, _) -> Map.of("open", closed.toString()));
            assertFails(
                    "this machine cannot connect to " + closed,
                    () -> setup(Kind.MEMBER, "b").join(Optional.of(token), false));

            agent.routeBeforeJoin(JoinCheck.PATH, (_, _) -> Map.of());
            setup(Kind.MEMBER, "b").join(Optional.of(token), false);

            agent.routeBeforeJoin(JoinCheck.PATH, (_, _) -> Map.of("open", closed.toString()));
            assertFails(
                    "already used by machine 'b'",
                    () -> setup(Kind.MEMBER, "c").join(Optional.of(token), false));
        }
        setup(Kind.MEMBER, "b").join(Optional.empty(), false);
        JoinToken foreign =
                new JoinToken(token.role(), token.secret(), "0".repeat(32), token.contacts());
        assertFails(
                "another cluster", () -> setup(Kind.MEMBER, "b").join(Optional.of(foreign), false));
    }

    @Test
    void theAgentRunsTheOtherDaemonsOnlyIfNoRollbackCanFollow() throws IOException {
        init();
        Machines.publish(cluster, root.resolve("a/tls"));
        cluster.reportPeers(List.of());
        try (Agent agent = new Agent(root.resolve("a/tls"), () -> cluster)) {
            startWithJoinCheck(agent);
            setup(Kind.MEMBER, "b").join(Optional.of(memberToken()), false);
            agent.routeBeforeJoin(JoinCheck.PATH, (_, _) -> Map.of()); // as 0.3.0 answers
            setup(Kind.MEMBER, "c").join(Optional.of(memberToken()), false);
        }
        for (String name : List.of("a", "b", "c")) {
            String config = Files.readString(root.resolve(name + "/agent.conf"));
            assertEquals(!name.equals("c"), config.contains("\napi = "), config);
        }
    }

    @Test
    void theLastCopyOfAVolumeIsReplacedOnlyIfItsLossIsAccepted() throws IOException {
        init();
        Machines.publish(cluster, root.resolve("a/tls"));
        cluster.reportPeers(List.of());
        try (Agent agent = new Agent(root.resolve("a/tls"), () -> cluster)) {
            startWithJoinCheck(agent);
            setup(Kind.MEMBER, "server-1").join(Optional.of(memberToken()), false);
            cluster.addServer(1);
            cluster.create("single", 1);
            cluster.expire(1);
            MachineList before = Machines.list(cluster);
            Optional<JoinToken> token = Optional.of(memberToken());
            MachineSetup successor =
                    new MachineSetup(
                            Installation.in(root.resolve("new")),
                            plan(Kind.REPLACEMENT, "server-1"));

            assertFails(
                    "last current copy of the volumes single", () -> successor.join(token, false));
            assertEquals(before, Machines.list(cluster));

            successor.join(token, true);
            assertEquals(
                    List.of(agent.self(), new TlsDirectory(root.resolve("new/tls")).self()),
                    Machines.list(cluster).machines());
            assertEquals(List.of("single"), cluster.volumes());
        }
    }

    @Test
    void findsTheVolumesWhoseLastCopyIsOnADeadServer() {
        cluster.addServer(1);
        cluster.create("single", 1);
        cluster.addServer(2);
        cluster.create("double", 2);
        ServerId dead = cluster.process(1).server();
        cluster.expire(1);
        MetadataClient metadata = cluster;
        assertEquals(List.of("single"), LastCopies.find(metadata, dead, Set.of()));
        assertEquals(List.of(), LastCopies.find(metadata, dead, Set.of(MemoryCluster.deviceId(1))));
        cluster.expire(2);
        assertEquals(List.of("double", "single"), LastCopies.find(metadata, dead, Set.of()));
    }

    @Test
    void findsTheLastCopiesOfVolumesWithoutAName() {
        cluster.addServer(1);
        VolumeId parent = cluster.create("parent", 1).volume().id();
        VolumeId deleted = cluster.create("deleted", 1).volume().id();
        cluster.takeSnapshot("parent", "s");
        cluster.accept(
                new Command.CloneSnapshot(
                        UUID.randomUUID(), "parent", "s", "vm", 0, new VolumePolicy(1, 1)));
        cluster.accept(new Command.DeleteVolume("parent", true, true));
        cluster.accept(new Command.PurgeVolume(parent, 0, ""));
        cluster.accept(new Command.DeleteVolume("deleted", true, true));
        ServerId dead = cluster.process(1).server();
        cluster.expire(1);

        assertEquals(
                List.of("vm", "parent~" + parent.value(), "deleted~" + deleted.value()),
                LastCopies.find(cluster, dead, Set.of()));
    }

    @Test
    void aDeadServerMayHaveTheLastCopyOfABlockThatIsBadOnTheOthers() {
        cluster.addServer(1);
        cluster.addServer(2);
        ServerId dead = cluster.process(1).server();
        List<DamagedPage> bad =
                cluster.create("db", 2).locations().values().stream()
                        .filter(at -> !at.server().equals(dead))
                        .map(at ->
                                new DamagedPage(
                                        at.mirror(), 0, List.of(1L), 0, DamagedPage.CURRENT))
                        .toList();
        cluster.expire(1);
        MetadataClient metadata = cluster;
        assertEquals(List.of(), LastCopies.find(metadata, dead, Set.of()));

        DeviceChecks checks =
                new DeviceChecks(List.of(MemoryCluster.deviceId(2)), List.of(), List.of(), bad);
        cluster.heartbeat(
                2, MemoryCluster.CURRENT.withLoad(ServerLoad.NONE.withDeviceChecks(checks)));
        assertEquals(List.of("db"), LastCopies.find(metadata, dead, Set.of()));
    }

    @Test
    void comparesMountsWithThoseAtBoot() throws IOException {
        Path fstab =
                Files.writeString(
                        root.resolve("fstab"),
                        "#x /srv/c\n\nUUID=1\t/srv/a\\040b xfs\n/dev/b /srv/b/ xfs\n");
        MountPoints mounts =
                new MountPoints(
                        Stream.of("/", "/srv/b", "/srv/c").map(Path::of).toList(),
                        MountPoints.points(fstab));
        assertFails("is not mounted", () -> mounts.requireMounted(Path.of("/srv/a b/data")));
        mounts.requireMounted(Path.of("/srv/b/data"));
        assertEquals(Optional.empty(), mounts.warning(Path.of("/srv/b/data")));
        assertTrue(
                mounts.warning(Path.of("/srv/c"))
                        .orElseThrow()
                        .message()
                        .contains("not in /etc/fstab"));
        assertTrue(
                mounts.warning(Path.of("/srv/d"))
                        .orElseThrow()
                        .message()
                        .contains("root file system"));
    }

    @Test
    void detectsOnlyAnUnambiguousAddress() {
        List<InetAddress> all =
                Stream.of("127.0.0.1", "fe80::1", "fd00::1", "10.0.0.1", "10.1.0.1")
                        .map(InetAddress::ofLiteral)
                        .toList();
        assertEquals("10.0.0.1", ThisMachine.only(all.subList(0, 4)));
        assertFails("10.0.0.1, 10.1.0.1", () -> ThisMachine.only(all));
        assertFails("no network address", () -> ThisMachine.only(all.subList(0, 2)));
    }
}
