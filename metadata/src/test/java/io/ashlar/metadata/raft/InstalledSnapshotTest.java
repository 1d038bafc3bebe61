package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.raft.storage.CheckpointStorage;
import io.ashlar.metadata.raft.storage.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A received snapshot is as durable as one that the peer took itself. */
@Tag("long")
class InstalledSnapshotTest {

    private static Set<String> below(Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            return tree.map(path -> root.relativize(path).toString()).collect(Collectors.toSet());
        }
    }

    @Test
    void isOnStableStorageBeforeItIsPublished(@TempDir Path directory) throws IOException {
        Set<Path> synced = ConcurrentHashMap.newKeySet();
        try (TestGroup group = TestGroup.withLongSessions(directory, c -> c.withLog(10, 0));
                RaftMetadataClient client = group.startAll().client()) {
            String lost = group.follower();
            group.stop(lost);
            group.erase(lost);
            TestGroup.registerServers(client, 20);
            group.startOn(path -> {
                Disk.REAL.sync(path);
                synced.add(path);
            });
            group.start(lost);
            group.awaitMember(lost);

            Path log = PeerDirectory.log(group.config(lost).directory());
            // On a busy machine, an earlier transfer may have been interrupted.
            Path received =
                    synced.stream()
                            .filter(path -> log.resolve("tmp").equals(path.getParent()))
                            .max(
                                    Comparator.comparingLong(part ->
                                            synced.stream()
                                                    .filter(path -> path.startsWith(part))
                                                    .count()))
                            .orElseThrow();
            Set<String> safe =
                    synced.stream()
                            .filter(path -> path.startsWith(received))
                            .map(path -> received.relativize(path).toString())
                            .collect(Collectors.toSet());
            assertEquals(below(log.resolve("checkpoints")), safe);
            assertTrue(safe.size() > 5, "more than an empty directory: " + safe);
            assertTrue(synced.contains(log), "the new name of the directory");
        }
    }

    @Test
    void thatWasInterruptedLeavesNothing(@TempDir Path root) throws IOException {
        Path part = root.resolve("tmp").resolve("snapshot-1").resolve("3_7");
        Files.createDirectories(part);
        Files.writeString(part.resolve("000012.sst"), "half of it");
        new CheckpointStorage(Disk.REAL).open(root);
        assertFalse(Files.exists(root.resolve("tmp")));
    }

    @Test
    void thatWasHalfPublishedLeavesTheOneBefore(@TempDir Path root) throws IOException {
        Files.createDirectories(root.resolve("checkpoints.tmp20261217-090000").resolve("1_5"));
        Files.createDirectories(root.resolve("checkpoints.tmp20261217-100000").resolve("3_7"));
        CheckpointStorage storage = new CheckpointStorage(Disk.REAL);
        storage.open(root);
        assertEquals(7, storage.newest().orElseThrow().entry().getIndex());
        try (Stream<Path> all = Files.list(root)) {
            assertEquals(List.of(root.resolve("checkpoints")), all.toList());
        }
    }
}
