package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.raft.storage.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the addresses of a stopped group, whose peer m3 has missed the last entry. */
@Tag("long")
class AddressChangeTest {

    private static Path stopped;
    private static List<PeerAddress> old;

    private static TestGroup groupIn(Path directory) {
        return new TestGroup(directory, c -> c.withSessionTerm(Duration.ofHours(1)));
    }

    @BeforeAll
    static void runAndStop(@TempDir Path directory) {
        stopped = directory;
        try (TestGroup group = groupIn(directory).startAll()) {
            old = group.config("m1").peers();
            group.addServer(1);
            List.of("m1", "m2", "m3").forEach(group::awaitMember);
            group.stop("m3");
            group.addServer(2);
        }
    }

    private static Path copyOf(String id, Path target) {
        TestGroup.copy(stopped.resolve(id), target);
        return target;
    }

    private static Map<Path, Integer> content(Path directory) throws IOException {
        Map<Path, Integer> content = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                content.put(directory.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return content;
    }

    @Test
    void theGroupServesEverythingAtItsNewAddresses(@TempDir Path directory) {
        try (TestGroup group = groupIn(directory)) {
            for (String id : List.of("m1", "m2", "m3")) {
                copyOf(id, directory.resolve(id));
                String advice =
                        String.valueOf(
                                assertThrows(StorageException.class, () -> group.start(id))
                                        .getMessage());
                assertTrue(advice.contains("ashlar metadata readdress"), advice);
                assertTrue(advice.contains("Never empty"), advice);
                AddressChange.apply(
                        directory.resolve(id), group.config(id).peers(), Optional.empty());
            }

            group.start("m2");
            group.start("m3");
            group.leader();
            group.addServer(3);
            group.start("m1");
            group.stop("m2");

            group.leader();
            try (RaftMetadataClient client = group.client()) {
                assertEquals(3, TestGroup.serverCount(client));
            }
        }
    }

    /** Peers swap addresses, so a file that was changed twice would show. */
    @Test
    void isFinishedByARepetitionAfterAnyInterruption(@TempDir Path directory) throws IOException {
        List<PeerAddress> swapped =
                List.of(
                        new PeerAddress("m1", old.get(1).address()),
                        new PeerAddress("m2", old.get(2).address()),
                        new PeerAddress("m3", old.get(0).address()));
        Path whole = copyOf("m1", directory.resolve("whole"));
        AtomicInteger syncs = new AtomicInteger();
        AddressChange.apply(whole, swapped, Optional.of(old), _ -> syncs.incrementAndGet());
        assertNotEquals(content(stopped.resolve("m1")), content(whole));

        for (int failing = 1; failing <= syncs.get(); failing++) {
            Path peer = copyOf("m1", directory.resolve("at-" + failing));
            AtomicInteger left = new AtomicInteger(failing);
            Disk disk =
                    _ -> {
                        if (left.decrementAndGet() == 0) {
                            throw new IOException("interrupted by the test");
                        }
                    };
            assertThrows(
                    StorageException.class,
                    () -> AddressChange.apply(peer, swapped, Optional.of(old), disk));

            AddressChange.apply(peer, swapped, Optional.of(old), _ -> {});
            assertEquals(content(whole), content(peer), "at sync " + failing);
        }
    }

    @Test
    void isRefusedIfAMemberIsLeftOut(@TempDir Path directory) throws IOException {
        Path peer = copyOf("m1", directory.resolve("m1"));
        List<PeerAddress> two = PeerAddress.parseList("m1@127.0.0.1:1,m2@127.0.0.1:2");

        assertFails(ErrorCode.INVALID, () -> AddressChange.apply(peer, two, Optional.empty()));
        assertEquals(content(stopped.resolve("m1")), content(peer));
    }
}
