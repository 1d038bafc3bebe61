package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.file.PrivateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A misconfigured peer refuses to start, with one line that gives the cause and the remedy. */
class RefusalTest {

    private static final String PEERS = "m1@127.0.0.1:7101,m2@127.0.0.1:7102,m3@127.0.0.1:7103";

    private static String refused(ErrorCode code, PeerConfig config) {
        String message = assertFails(code, () -> PeerDirectory.open(config).close());
        assertFalse(message.contains("\n"), message);
        return message;
    }

    @Test
    void refusesThePortOfAnotherProcess(@TempDir Path directory) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostPort address = new HostPort("127.0.0.1", taken.getLocalPort());
            PeerConfig config = PeerConfig.of("m1", "m1@" + address, directory);
            String message =
                    assertFails(ErrorCode.IN_USE, () -> MetadataPeer.start(config).close());
            assertTrue(message.contains(address.toString()), message);
        }
    }

    @Test
    void refusesTheDirectoryOfAnotherPeer(@TempDir Path directory) {
        PeerDirectory.open(PeerConfig.of("m1", PEERS, directory)).close();
        String message = refused(ErrorCode.WRONG_CLUSTER, PeerConfig.of("m2", PEERS, directory));
        assertTrue(message.contains("peer m1@") && message.contains("to m2@"), message);
    }

    @Test
    void refusesTheDirectoryOfAPeerAtAnotherAddress(@TempDir Path directory) {
        PeerDirectory.open(PeerConfig.of("m1", PEERS, directory)).close();
        String message =
                refused(
                        ErrorCode.WRONG_CLUSTER,
                        PeerConfig.of("m1", "m1@127.0.0.1:7201", directory));
        assertTrue(message.contains("m1@127.0.0.1:7101"), message);
    }

    @Test
    void refusesADirectoryInUse(@TempDir Path directory) {
        PeerConfig config = PeerConfig.of("m1", PEERS, directory);
        try (PeerDirectory _ = PeerDirectory.open(config)) {
            assertTrue(refused(ErrorCode.IN_USE, config).contains(directory.toString()));
        }
    }

    @Test
    void refusesALogWithoutItsOwner(@TempDir Path directory) throws IOException {
        Files.createDirectories(directory.resolve("raft"));
        refused(ErrorCode.CORRUPT, PeerConfig.of("m1", PEERS, directory));
    }

    @Test
    void refusesADirectoryOfALaterVersion(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("peer"), "ashlar metadata peer, format 2\n");
        refused(ErrorCode.WRONG_VERSION, PeerConfig.of("m1", PEERS, directory));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "127.0.0.1:7101",
                "m1@127.0.0.1",
                "m1@h:1,m1@h:2",
                "m1@h:1,m2@h:1",
                "m2@h:1",
                "M1@h:1",
                "m1@h:70000"
            })
    void refusesAListOfPeersThatIsNone(String peers) {
        assertThrows(
                IllegalArgumentException.class, () -> PeerConfig.of("m1", peers, Path.of("d")));
    }

    @Test
    void closesOnlyItsOwnEntriesBesideThoseOfOthers(@TempDir Path directory) throws IOException {
        PeerConfig config = PeerConfig.of("m1", PEERS, directory);
        PeerDirectory.open(config).close();
        Path foreign = Files.createFile(directory.resolve("index.html"));
        Path own = directory.resolve(PeerDirectory.PEER);
        for (Path path : List.of(directory, foreign, own)) {
            Files.setAttribute(path, "unix:mode", 0755);
        }

        PeerDirectory.open(config).close();

        assertTrue(PrivateFiles.isOpen(directory) && PrivateFiles.isOpen(foreign));
        assertFalse(PrivateFiles.isOpen(own));
    }

    @Test
    void closesADirectoryThatAlsoHasTheNotifiersFile(@TempDir Path directory) throws IOException {
        Files.createFile(directory.resolve("notifications.json"));
        Files.setAttribute(directory, "unix:mode", 0755);

        PeerDirectory.open(PeerConfig.of("m1", PEERS, directory)).close();

        assertFalse(PrivateFiles.isOpen(directory));
    }
}
