package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two servers have the master key, and server-1 does not. */
@Timeout(180)
@Tag("long")
class EncryptedVolumeTest {

    private static final String TEXT = "the bridge is open at night. ";
    private static final byte[] SECRET =
            TEXT.repeat(1000).substring(0, 3 * 4096 + 512).getBytes(StandardCharsets.US_ASCII);

    @TempDir private Path directory;

    private MasterKeys keys = MasterKeys.NONE;
    private MasterKeys others = MasterKeys.NONE;

    @BeforeEach
    void makeKeys() {
        keys = TestValues.masterKeys(directory.resolve("ours"), "0123456789abcdef".repeat(4));
        others = TestValues.masterKeys(directory.resolve("others"), "fedcba9876543210".repeat(4));
    }

    private void useKeys(ServerSetup server) {
        server.useOneDevice(128 << 20);
        server.masterKeys = server.name.equals("server-1") ? MasterKeys.NONE : keys;
    }

    private static Command creation(String name, MasterKeys master) {
        Optional<WrappedKey> key = Optional.of(master.wrap(VolumeKey.random()));
        return new Command.CreateVolume(
                UUID.randomUUID(), name, 8 << 20, 0, new VolumePolicy(3, 1).withKey(key));
    }

    private static void create(TestCluster cluster, String name, MasterKeys master) {
        Command command = creation(name, master);
        Answer answer = cluster.client().submit(command);
        while (answer instanceof Answer.Rejected) { // a server has not reported its features yet
            LockSupport.parkNanos(50_000_000);
            answer = cluster.client().submit(command);
        }
        assertInstanceOf(Answer.Volume.class, answer);
    }

    private static boolean has(Path device, String text) throws IOException {
        for (Path file : ServerFiles.below(device)) {
            if (Files.isRegularFile(file)
                    && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                return true;
            }
        }
        return false;
    }

    @Test
    void serversWithTheKeyServeClientsAndDevicesHoldNoPlaintext() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, this::useKeys)) {
            create(cluster, "secret", keys);
            cluster.createVolume("plain", 8 << 20);
            try (NbdClient client = cluster.connect("server-1", "secret");
                    NbdClient plain = cluster.connect("server-1", "plain")) {
                client.write(100, SECRET);
                client.flush();
                assertArrayEquals(SECRET, client.read(100, SECRET.length));
                assertArrayEquals(new byte[100], client.read(0, 100));
                plain.write(0, "everybody may know".getBytes(StandardCharsets.US_ASCII));
                plain.flush();
                String holder = cluster.holder("secret").orElseThrow();
                assertNotEquals("server-1", holder);

                cluster.stop(holder);
                assertArrayEquals(SECRET, client.read(100, SECRET.length));
            }
            assertEquals(false, has(cluster.device("server-1"), TEXT));
            assertEquals(true, has(cluster.device("server-1"), "everybody may know"));
        }
    }

    @Test
    void withoutItsKeyAVolumeIsRefusedAndStaysWhole() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, this::useKeys)) {
            create(cluster, "secret", keys);
            cluster.writeAndFlush("server-2", "secret", SECRET);
            Answer foreign = cluster.client().submit(creation("foreign", others));
            assertEquals(ErrorCode.LOCKED, assertInstanceOf(Answer.Rejected.class, foreign).code());

            List<String> holders = List.of("server-2", "server-3");
            holders.forEach(cluster::stop);
            byte[] file = Files.readAllBytes(directory.resolve("ours"));
            Files.write(directory.resolve("ours"), Files.readAllBytes(directory.resolve("others")));
            keys.readAgain();
            holders.forEach(cluster::start);
            for (String server : cluster.names()) {
                assertThrows(IOException.class, () -> cluster.connect(server, "secret"), server);
            }
            long epoch = cluster.epoch("secret");
            assertThrows(IOException.class, () -> cluster.connect("server-2", "secret"));
            assertEquals(epoch, cluster.epoch("secret"), "nobody takes it over for nothing");

            Files.write(directory.resolve("ours"), file);
            keys.readAgain();
            try (NbdClient client = connected(cluster, "secret")) {
                assertArrayEquals(SECRET, client.read(0, SECRET.length));
            }
        }
    }

    /** The metadata group hears of a key with the next heartbeat. */
    private static NbdClient connected(TestCluster cluster, String volume) {
        while (true) {
            try {
                return cluster.connect("server-1", volume);
            } catch (IOException e) {
                LockSupport.parkNanos(100_000_000);
            }
        }
    }
}
