package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.objects.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A drill reads a directory store from its disk. */
class PageCacheTest {
    private static boolean isCached(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
            return mapped.isLoaded();
        }
    }

    @Test
    void aFileLeavesTheCacheBeforeEachRead(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("pack");
        List<Boolean> cached = new CopyOnWriteArrayList<>();
        Consumer<Path> evict =
                read -> {
                    PageCache.evict(read);
                    try {
                        cached.add(isCached(read));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                };
        try (ObjectStore store =
                DirectoryStore.open(directory, FileRequests.Limits.DEFAULT, evict)) {
            store.write("pack", new byte[1 << 20]);
            assertTrue(isCached(file));
            store.read("pack");
            store.read("pack", 40, 100);
        }
        boolean inMemory =
                Files.getFileStore(directory).type().equals("tmpfs"); // it has no other copy
        assertEquals(List.of(inMemory, inMemory), cached);
        PageCache.evict(directory.resolve("missing"));
    }
}
