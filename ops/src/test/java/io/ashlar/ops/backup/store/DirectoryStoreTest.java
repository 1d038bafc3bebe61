package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.fstab.MountPoints;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryStoreTest {
    @TempDir private Path directory;

    private static List<String> names(List<ObjectStore.Entry> entries) {
        return entries.stream().map(ObjectStore.Entry::name).toList();
    }

    @Test
    void theLookupsOfAFirstBackupDoNotVisitAllVolumes() throws IOException {
        int volumes = 2000;
        for (int i = 0; i < volumes; i++) {
            Files.createDirectory(directory.resolve("volume-" + i));
        }
        DirectoryStore store = new DirectoryStore(directory);
        Runnable lookups =
                () -> {
                    assertThrows(StorageException.class, () -> store.read("new/label"));
                    assertEquals(2, store.someDirectories(2).size());
                };
        lookups.run(); // loads the classes
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

        long before = threads.getCurrentThreadAllocatedBytes();
        lookups.run();
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        // A visited name takes more than 100 bytes.
        assertTrue(allocated < 50L * volumes, allocated + " bytes");
    }

    @Test
    void refusesAnEmptyMountPointUntilItsDiskIsMounted() throws IOException {
        DirectoryStore store = new DirectoryStore(directory);
        List<Path> point = List.of(directory.toRealPath());

        StorageException refusal =
                assertThrows(
                        StorageException.class,
                        () -> store.requireMounted(new MountPoints(List.of(), point)));
        assertTrue(
                String.valueOf(refusal.getMessage()).contains("is not mounted"), refusal::toString);
        store.requireMounted(new MountPoints(point, point));

        store.write("db/label", new byte[1]);
        store.requireMounted(new MountPoints(List.of(), point));
    }

    @Test
    void followsLinksToTheStoreAndToAVolume() throws IOException {
        Path disk = Files.createDirectory(directory.resolve("disk"));
        Files.createSymbolicLink(
                disk.resolve("db"), Files.createDirectory(directory.resolve("other-disk")));
        DirectoryStore store =
                new DirectoryStore(Files.createSymbolicLink(directory.resolve("link"), disk));
        store.write("db/backups/monday", new byte[1]);
        store.write(".snapshot/db/backups/monday", new byte[1]);
        assertEquals(List.of("db"), store.directories());
        assertEquals(List.of("db/backups/monday"), names(store.list("db/")));
        assertEquals(List.of(), store.list("db/packs/"));
    }

    /** A loop of links fails every system call with an error other than "no such file". */
    @Test
    void anErrorIsNotAnEmptyDirectory() throws IOException {
        DirectoryStore store = new DirectoryStore(directory);
        store.write("db/packs/a", new byte[1]);
        for (String name : List.of("db/backups", "db/packs/b")) {
            Files.createSymbolicLink(directory.resolve(name), directory.resolve(name));
        }
        for (String prefix : List.of("db/backups/", "db/packs/")) {
            assertFails(ErrorCode.UNAVAILABLE, () -> store.list(prefix));
        }
    }

    @Test
    void aStoreThatHasGoneIsNotEmptyAndIsNotCreatedAgain() throws IOException {
        Path root = Files.createDirectory(directory.resolve("mounted"));
        DirectoryStore store = new DirectoryStore(root);
        Files.delete(root);
        List<Executable> requests =
                List.of(
                        () -> store.list("db/"),
                        store::directories,
                        () -> store.read("db/store.json"),
                        () -> store.write("db/packs/a", new byte[1]));
        for (Executable request : requests) {
            assertFails(ErrorCode.UNAVAILABLE, request);
        }
        assertFalse(Files.exists(root));
    }

    /**
     * The MiB before each of a store's first syncs, if a sync takes a fixed time and a time for
     * each MiB.
     */
    private static List<Integer> syncSizes(Duration latency, Duration perMib) {
        return Stream.iterate(
                        1 << 20,
                        bytes ->
                                DirectoryStore.nextSyncBytes(
                                        bytes, latency.plus(perMib.multipliedBy(bytes >> 20))))
                .limit(5)
                .map(bytes -> bytes >> 20)
                .toList();
    }

    @Test
    void aStoreWithSlowSyncsIsNotSyncedMoreOften() {
        assertEquals(List.of(1, 4, 16, 16, 16), syncSizes(Duration.ofSeconds(3), Duration.ZERO));
        assertEquals(List.of(1, 2, 4, 8, 16), syncSizes(Duration.ofSeconds(10), Duration.ZERO));
        assertEquals(List.of(1, 4, 16, 16, 16), syncSizes(Duration.ZERO, Duration.ZERO));
    }

    @Test
    void aStoreWithLowThroughputIsSyncedBeforeItLooksHung() {
        assertEquals(List.of(1, 4, 4, 4, 4), syncSizes(Duration.ZERO, Duration.ofSeconds(5)));
        assertEquals(4 << 20, DirectoryStore.nextSyncBytes(13 << 20, Duration.ofSeconds(65)));
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void aWriteIsPrivateAndClosesTheOlderDirectoriesOfTheStore(@TempDir Path top)
            throws IOException {
        for (String name : List.of("db", "deleted", "photos")) {
            Files.setPosixFilePermissions(
                    Files.createDirectory(top.resolve(name)),
                    PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Files.createFile(top.resolve("deleted/store.json"));

        new DirectoryStore(top).write("db/packs/one", new byte[1]);

        assertEquals("rw-------", permissions(top.resolve("db/packs/one")));
        assertEquals("rwx------", permissions(top.resolve("db")));
        assertEquals("rwx------", permissions(top.resolve("deleted")));
        assertEquals("rwxr-xr-x", permissions(top.resolve("photos")));
    }

    @Test
    void whatRootWritesBelongsToTheOwnerOfTheStore(@TempDir Path top) throws IOException {
        assumeTrue(Files.getAttribute(top, "unix:uid").equals(0), "needs root");
        Files.setAttribute(top, "unix:uid", 4242);

        new DirectoryStore(top).write("db/packs/one", new byte[1]);

        for (String name : List.of("db", "db/packs", "db/packs/one")) {
            assertEquals(4242, Files.getAttribute(top.resolve(name), "unix:uid"), name);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4242})
    void rootDoesNotLockTheRunnerOutOfAWorldWritableStore(int owner, @TempDir Path top)
            throws IOException {
        assumeTrue(Files.getAttribute(top, "unix:uid").equals(0), "needs root");
        Files.setAttribute(top, "unix:uid", owner);
        Files.setAttribute(top, "unix:mode", 01777);
        Path volume = Files.createDirectory(top.resolve("db"));
        Files.setAttribute(volume, "unix:uid", 4343);
        Files.setAttribute(volume, "unix:mode", 0755);

        new DirectoryStore(top).write("db/packs/one", new byte[1]);

        for (String name : List.of("db", "db/packs", "db/packs/one")) {
            assertEquals(4343, Files.getAttribute(top.resolve(name), "unix:uid"), name);
        }
    }
}
