package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.raft.TestGroup.serverCount;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.TableRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A group of one is restored from an image that predates a change that a server has seen. */
@Tag("long")
class RolledBackGroupTest {

    private final List<HostPort> address = TestGroup.freeAddresses(1);
    private Path root;
    private PeerConfig config;
    private Optional<MetadataPeer> peer = Optional.empty();

    @BeforeEach
    void takeAnImageAndGoOn(@TempDir Path directory) throws IOException {
        root = directory;
        Files.createDirectories(root.resolve("server"));
        config =
                PeerConfig.of("m1", "m1@" + address.getFirst(), root.resolve("m1"))
                        .withSessionTerm(Duration.ofHours(1));
        start();
        try (RaftMetadataClient server = server()) {
            TestGroup.await(() -> registers(server, 1));
        }
        stop();
        TestGroup.copy(config.directory(), root.resolve("image"));
        start();
        try (RaftMetadataClient server = server()) {
            assertInstanceOf(Answer.Registered.class, server.submit(register(2, 1)));
        }
    }

    /** A server's client gives up after seconds, and the first request of a JVM can take longer. */
    private static boolean registers(RaftMetadataClient server, int number) {
        try {
            return server.submit(register(number, 1)) instanceof Answer.Registered;
        } catch (StorageException e) {
            assertEquals(ErrorCode.UNAVAILABLE, e.code());
            return false;
        }
    }

    private void start() {
        MetadataPeer started = MetadataPeer.start(config, (why, cause) -> fail(why, cause));
        peer = Optional.of(started);
        TestGroup.await(started::leads);
    }

    @AfterEach
    void stop() {
        peer.ifPresent(MetadataPeer::close);
        peer = Optional.empty();
    }

    private void restore(String image) throws IOException {
        stop();
        FileTree.delete(config.directory());
        TestGroup.copy(root.resolve(image), config.directory());
        start();
    }

    private RaftMetadataClient command() {
        return new RaftMetadataClient(address, RaftMetadataClient.DEFAULT_LIMIT);
    }

    /** Another process of the same storage server. */
    private RaftMetadataClient server() {
        return RaftMetadataClient.ofServer(address, Optional.empty(), root.resolve("server"));
    }

    private static void assertRefused(Executable call) {
        String message = assertFails(ErrorCode.UNAVAILABLE, call);
        assertTrue(message.contains("rolled back") && message.contains("rebuild"), message);
    }

    @Test
    void aRunningServerRefusesItUntilTheNewerDirectoryIsBack() throws IOException {
        try (RaftMetadataClient server = server()) {
            assertEquals(2, serverCount(server));
            stop();
            TestGroup.copy(config.directory(), root.resolve("newer"));

            restore("image");
            assertRefused(() -> serverCount(server));
            assertRefused(() -> server.submit(register(3, 1)));
            try (RaftMetadataClient command = command()) {
                assertEquals(1, serverCount(command), "the refused command had no effect");
            }

            restore("newer");
            assertEquals(2, serverCount(server));
        }
    }

    /** By then the restored group has reused the same term and index for another entry. */
    @Test
    void aServerThatStartsLaterRefusesItUntilAnOverride() throws IOException {
        restore("image");
        try (RaftMetadataClient command = command()) {
            for (int n = 3; n <= 6; n++) {
                Command other = register(n, 1);
                assertInstanceOf(Answer.Registered.class, command.submit(other));
            }
        }
        try (RaftMetadataClient server = server()) {
            assertRefused(() -> serverCount(server));

            stop();
            try (SurvivingPeer survivor = SurvivingPeer.open(config.directory())) {
                survivor.goOnAlone();
            }
            start();
            assertEquals(5, serverCount(server));
        }
    }

    private void override(Instant now) {
        stop();
        try (SurvivingPeer survivor = SurvivingPeer.open(config.directory())) {
            survivor.goOnAlone(now);
        }
        start();
    }

    @Test
    void anOverrideEndsTheRefusalOfAnImageFromAnEarlierGeneration() throws IOException {
        Instant first = Instant.ofEpochSecond(1_800_000_000);
        override(first);
        try (RaftMetadataClient server = server()) {
            assertInstanceOf(Answer.Registered.class, server.submit(register(3, 1)));
            restore("image");
            assertRefused(() -> serverCount(server));

            override(first.plusSeconds(60));

            assertEquals(1, serverCount(server));
        }
    }

    @Test
    void importedTablesAreAcceptedAndTheGroupBeforeThemNoLonger() throws IOException {
        restore("image");
        List<TableRow> rows;
        try (RaftMetadataClient command = command()) {
            Query copy = new Query.CopyTables(UUID.randomUUID(), 0);
            rows = ((Answer.TablePart) command.ask(copy)).rows();
        }
        stop();
        FileTree.delete(config.directory());
        FirstPeer.make(config, Instant.ofEpochSecond(1_800_000_000), rows::forEach);
        start();

        try (RaftMetadataClient server = server()) {
            assertInstanceOf(Answer.Registered.class, server.submit(register(3, 1)));
            restore("image");
            assertRefused(() -> serverCount(server));
        }
    }
}
