package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.raft.storage.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a crashed peer whose log has been damaged in various ways. */
@Tag("long")
class DamagedLogTest {

    private static final int SERVERS = 80;

    private Path directory = Path.of("d");
    private PeerConfig config = PeerConfig.of("m1", "m1@127.0.0.1:1", directory);
    private Path open = directory;
    private Path snapshots = directory;

    @BeforeEach
    void writeALog(@TempDir Path home) throws IOException {
        directory = home;
        // No session expires, so the log holds little more than the registrations.
        config = TestGroup.singlePeer(directory).withSessionTerm(Duration.ofMinutes(1));
        try (MetadataPeer _ = MetadataPeer.start(config);
                RaftMetadataClient client = client()) {
            TestGroup.registerServers(client, SERVERS);
        }
        // A killed process takes no final snapshot.
        Files.createFile(directory.resolve("running"));
        snapshots = PeerDirectory.log(directory).resolve("checkpoints");
        Files.move(snapshots, directory.resolve("made"));
        open = TestGroup.openSegment(directory);
    }

    private RaftMetadataClient client() {
        return new RaftMetadataClient(List.of(config.self().address()), TestGroup.START);
    }

    private int servers(Disk disk) {
        try (MetadataPeer _ =
                        MetadataPeer.start(config, (reason, cause) -> fail(reason, cause), disk);
                RaftMetadataClient client = client()) {
            return TestGroup.serverCount(client);
        }
    }

    private void flipABitInTheMiddle() throws IOException {
        byte[] log = Files.readAllBytes(open);
        log[log.length / 2] ^= 1;
        Files.write(open, log);
    }

    @Test
    void isRefusedIfAPossiblyAcknowledgedEntryIsCorrupt() throws IOException {
        flipABitInTheMiddle();
        byte[] found = Files.readAllBytes(open);
        String message = assertFails(ErrorCode.CORRUPT, () -> MetadataPeer.start(config).close());
        assertTrue(message.contains(open.toString()), message);
        assertTrue(message.contains("start this one with an empty directory"), message);
        assertTrue(Arrays.equals(found, Files.readAllBytes(open)), "nothing is lost by trying");
    }

    @Test
    void continuesWithoutTheCorruptEntryAfterAnOverride() throws IOException {
        flipABitInTheMiddle();
        try (SurvivingPeer last = SurvivingPeer.open(directory)) {
            assertTrue(last.lastIndex() < SERVERS, "ends at " + last.lastIndex());
            last.goOnAlone();
        }
        int left = servers(Disk.REAL);
        assertTrue(left > 0 && left < SERVERS, left + " servers");
    }

    @Test
    void endsBeforeAPageThatWasNeverWrittenThoughLaterOnesWere() throws IOException {
        byte[] log = Files.readAllBytes(open);
        assertTrue(log.length > 3 * 4096, log.length + " bytes");
        Arrays.fill(log, 4096, 8192, (byte) 0);
        Files.write(open, log);
        int left = servers(Disk.REAL);
        assertTrue(left > 0 && left < SERVERS, left + " servers");
    }

    @Test
    void isNotNeededWhereASnapshotHasItAll() throws IOException {
        Files.move(directory.resolve("made"), snapshots);
        byte[] log = Files.readAllBytes(open);
        Files.write(open, Arrays.copyOf(log, log.length / 2));
        assertEquals(SERVERS, servers(Disk.REAL));
    }

    /** After a failed sync, the page cache holds entries that the kernel will never write. */
    @Test
    void isRewrittenBeforeItsEntriesCountAgain() throws IOException {
        List<String> synced = new ArrayList<>();
        Disk disk =
                path -> {
                    synced.add(path.getFileName().toString());
                    Disk.REAL.sync(path);
                };
        new LogFiles(PeerDirectory.log(directory), disk).check(true);
        assertEquals(List.of("mended", "current"), synced);
        assertEquals(SERVERS, servers(Disk.REAL));
    }
}
