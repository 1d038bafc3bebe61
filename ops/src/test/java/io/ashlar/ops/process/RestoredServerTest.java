package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.file.FileTree;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.server.Security;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.daemon.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Follows "The cluster has changed since the image" in operate/recovery.md. A metadata peer and a
 * server with two devices run in this process. All cases share one image, which saves their
 * restarts.
 */
@Tag("long")
@Timeout(240)
final class RestoredServerTest {

    private static final int MIB = 1 << 20;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir private Path directory;
    private final byte[] content = new byte[MIB];
    private HostPort metadata;
    private MetadataPeer peer;
    private ServerProcess server;

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(content);
        metadata = new HostPort("127.0.0.1", LocalCluster.freePort());
        peer = MetadataPeer.start(PeerConfig.of("m", "m@" + metadata, directory.resolve("m")));
        startServer();
    }

    @AfterEach
    void stop() {
        server.close();
        peer.close();
    }

    @Test
    void eachVolumeGetsItsOlderDataOrARefusal() throws IOException {
        for (String name : List.of("moved", "grown", "base")) {
            ashlar("volume create " + name + " --size 1MiB --extent-size 1MiB --mirrors 1");
            write(name, 0);
        }
        ashlar("snapshot create base@v1");
        ashlar("snapshot clone base@v1 vm");
        assertArrayEquals(content, read("vm"));
        long former = mirror("moved", 0);
        server.close();
        copy(machine(), directory.resolve("image"));
        startServer();

        changeTheTables();
        long moved = mirror("moved", 0);
        server.close();
        FileTree.delete(machine());
        Files.move(directory.resolve("image"), machine());
        startServer();

        refused("promote mirror " + former, "moved", moved);
        ashlar(override("moved", former) + " --accept-loss");
        refused("does not exist", "grown", mirror("grown", 1));
        ashlar(override("grown", mirror("grown", 0)) + " --accept-loss");
        ashlar(override("grown", mirror("grown", 1)) + " --accept-loss --accept-zeros");
        refused("before the volume was flattened", "vm", mirror("vm", 0));

        assertArrayEquals(content, read("moved"));
        assertArrayEquals(Arrays.copyOf(content, 2 * MIB), read("grown"));
        exportAndImportTheClone();
    }

    /** Moves a mirror, grows a volume, and flattens a clone by deleting its parent. */
    private void changeTheTables() {
        ashlar("volume delete base --snapshots --force --purge");
        ashlar("volume grow grown --size 2MiB");
        write("grown", MIB);
        String from = deviceOf("moved");
        String to = otherThan(from);
        Await.until(
                "the server has reported its devices",
                LIMIT,
                () -> LocalCluster.json(ashlar("server list -o json")).findValues("used"),
                used -> used.size() == 2 && used.stream().allMatch(JsonNode::isNumber));
        ashlar("mirror move moved --from s1:" + from + " --to s1:" + to + " --wait");
        ashlar("volume flatten vm");
    }

    private void exportAndImportTheClone() throws IOException {
        String device = deviceOf("vm");
        Path exported = directory.resolve("vm.img");
        server.close();
        String export =
                "device export %s --volume vm --origin %s --to %s"
                        .formatted(device, otherThan(device), exported);
        String output = CommandRunner.failsWithin(LIMIT, words(export));
        assertTrue(output.contains("has lost writes"), output);
        assertArrayEquals(content, Files.readAllBytes(exported));
        startServer();
        ashlar("volume create new --size 1MiB --mirrors 1");
        ashlar("volume import new " + exported + " --format raw");
        assertArrayEquals(content, read("new"));
        ashlar("volume delete vm --force --purge");
    }

    private void refused(String reason, String volume, long mirror) {
        String output =
                CommandRunner.failsWithin(
                        LIMIT, words(inCluster(override(volume, mirror) + " --accept-loss")));
        assertTrue(output.contains(reason), output);
    }

    private static String override(String volume, long mirror) {
        return "volume override %s --mirror %d --reason image".formatted(volume, mirror);
    }

    private JsonNode mirrors(String volume) {
        return LocalCluster.json(ashlar("volume show " + volume + " -o json")).get("mirrors");
    }

    private long mirror(String volume, int index) {
        return mirrors(volume).get(index).get("id").asLong();
    }

    /** Returns the directory of the device that has a volume's first mirror. */
    private String deviceOf(String volume) {
        String id = mirrors(volume).get(0).get("device").asString();
        JsonNode devices = LocalCluster.json(ashlar("server list -o json")).findValue("devices");
        assertEquals(2, devices.size());
        return devices.get(devices.get(0).get("id").asString().equals(id) ? 0 : 1)
                .get("path")
                .asString();
    }

    private String otherThan(String device) {
        return machine().resolve(device.endsWith("d1") ? "d2" : "d1").toString();
    }

    private Path machine() {
        return directory.resolve("machine");
    }

    private void startServer() {
        HostPort any = new HostPort("127.0.0.1", 0);
        List<DeviceConfig> devices =
                Stream.of("d1", "d2")
                        .map(name ->
                                new DeviceConfig(machine().resolve(name), new ByteSize(128L * MIB)))
                        .toList();
        ServerConfig config =
                new ServerConfig(
                        new ServerId("s1"),
                        "zone",
                        machine().resolve("server"),
                        devices,
                        any,
                        any,
                        List.of(),
                        Optional.empty(),
                        2,
                        Timing.DEFAULT,
                        ServerConfig.DEFAULT_RESYNC,
                        ServerConfig.Scrub.DEFAULT,
                        Security.NONE,
                        ServerConfig.DEFAULT_MAP,
                        ServerConfig.Advertised.NOTHING,
                        /* directWrites= */ true,
                        /* inlineIo= */ true,
                        ServerConfig.DEFAULT_LEASE_FOLLOW_DELAY,
                        Optional.empty());
        server = ServerProcess.start(config, List.of(metadata));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private String ashlar(String line) {
        return run(inCluster(line));
    }

    private String inCluster(String line) {
        return line + " --metadata " + metadata;
    }

    private static String run(String line) {
        return CommandRunner.succeedsWithin(LIMIT, words(line));
    }

    private static List<String> words(String line) {
        return List.of(line.split(" "));
    }

    private BulkClient attach(String volume) {
        return Clients.attach(List.of(server.nbd()), volume);
    }

    private void write(String volume, long offset) {
        try (BulkClient client = attach(volume)) {
            client.write(offset, content, 0, MIB);
            client.flush();
        }
    }

    private byte[] read(String volume) {
        try (BulkClient client = attach(volume)) {
            return client.read(0, (int) client.bytes());
        }
    }
}
