package io.ashlar.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest {
    @TempDir private Path directory;

    private static List<String> names(List<ObjectStore.Entry> entries) {
        return entries.stream().map(ObjectStore.Entry::name).toList();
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
            assertEquals(
                    ErrorCode.UNAVAILABLE,
                    assertThrows(StorageException.class, () -> store.list(prefix)).code());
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
            assertEquals(
                    ErrorCode.UNAVAILABLE, assertThrows(StorageException.class, request).code());
        }
        assertFalse(Files.exists(root));
    }
}
