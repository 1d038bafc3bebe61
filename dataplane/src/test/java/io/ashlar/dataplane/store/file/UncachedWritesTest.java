package io.ashlar.dataplane.store.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.common.file.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mixed buffered and direct writes to a real file. */
final class UncachedWritesTest {
    private static final int SIZE = 8 << 20;
    private static final int UNIT = 512;
    private static final int MOST = 256 << 10;

    @TempDir private Path directory;
    private final byte[] model = new byte[SIZE];
    private final Random random = new Random(1);
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(2 * MOST).alignedSlice(4096);
    @AutoClose private DirectoryFiles files;
    private DeviceFile file;
    private WriteBehind uncached;

    @BeforeEach
    void create() throws IOException {
        files = DirectoryFiles.hold(directory);
        file = files.create("log");
        uncached = file.uncached();
    }

    private ByteBuffer fresh(int at, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        System.arraycopy(bytes, 0, model, at, length);
        return buffer.clear().put(bytes).flip();
    }

    private void check(ByteSource source, int from, int to) throws IOException {
        ByteBuffer found = ByteBuffer.allocate(to - from);
        assertEquals(to - from, source.read(found, from));
        assertArrayEquals(Arrays.copyOfRange(model, from, to), found.array());
    }

    /**
     * Later rounds resemble a reused segment: a reader keeps caching data that is about to be
     * replaced.
     */
    @Test
    void readersSeeTheLastWriteWhicheverWayItWent() throws IOException {
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> readWhile(writing));
        int at = 0;
        try {
            for (int round = 0; round < 4; round++) {
                for (at = 0; at < SIZE - MOST; ) {
                    at = append(at, UNIT * (1 + random.nextInt(MOST / UNIT)));
                }
            }
        } finally {
            writing.set(false);
            reader.join();
        }
        file.sync();
        check(file, 0, at);
        check(file.onDisk(), 0, at);
    }

    private int append(int at, int length) throws IOException {
        long size = Math.max(file.size(), at + length);
        ByteBuffer bytes = fresh(at, length);
        if (random.nextBoolean()) {
            uncached.write(bytes, at);
        } else {
            file.write(bytes, at);
        }
        assertFalse(bytes.hasRemaining());
        assertEquals(size, file.size());
        check(file, Math.max(0, at - 4096), at + length);
        return at + length;
    }

    private void readWhile(AtomicBoolean writing) {
        ByteBuffer all = ByteBuffer.allocateDirect(SIZE);
        try {
            while (writing.get()) {
                file.read(all.clear(), 0);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Loads the old data into the page cache while the direct write is in flight. */
    @Test
    void theCacheNeverShowsWhatAQueuedWriteReplaces() throws IOException {
        CachedBytes cache = file.cached(SIZE).orElseThrow();
        for (int round = 0; round < 200; round++) {
            uncached.reclaim(buffer.clear());
            uncached.write(fresh(0, MOST), 0);
            for (int look = 0; look < 20; look++) {
                boolean _ = cache.fetch(CachedBytes.MOST, MOST / 2, this::checkMiddle);
            }
            check(round % 2 == 0 ? file : file.onDisk(), 0, MOST);
        }
    }

    private void checkMiddle(byte[] found) {
        assertArrayEquals(Arrays.copyOfRange(model, MOST / 2, MOST / 2 + found.length), found);
    }

    /** Simulates a disk with larger sectors. */
    @Test
    void whatDirectIoRefusesGoesThroughTheCacheAndFreesNoSpace() throws IOException {
        assertTrue(file.reserve(0, SIZE));
        long reserved = file.reserved();
        uncached.write(fresh(7, 100_001), 7);
        check(file, 0, 100_008);
        assertTrue(file.reserved() >= reserved, file.reserved() + " of " + reserved);
    }

    /** This happens when a disk is mounted over the directory. */
    @Test
    void aNewFileAtTheSamePathIsNotWritten() throws IOException {
        Files.move(directory.resolve("log"), directory.resolve("moved"));
        Path other = Files.createFile(directory.resolve("log"));
        uncached.write(fresh(0, MOST), 0);
        check(file, 0, MOST);
        assertEquals(0, Files.size(other));
    }

    @Test
    void aClosedFileIsNeitherReadNorWritten() throws IOException {
        ByteSource disk = file.onDisk();
        file.close();
        assertThrows(ClosedChannelException.class, () -> disk.read(ByteBuffer.allocate(1), 0));
        assertThrows(ClosedChannelException.class, () -> uncached.write(fresh(0, MOST), 0));
    }

    /** Recent kernels allow direct I/O on tmpfs, too. */
    @Test
    void anUnsupportedFileSystemGetsNoDirectWrites() throws IOException {
        Path memory = Path.of("/dev/shm");
        assumeTrue(Files.isWritable(memory) && Files.getFileStore(memory).type().equals("tmpfs"));
        Path elsewhere = Files.createTempDirectory(memory, "ashlar-");
        try (DirectoryFiles others = DirectoryFiles.hold(elsewhere)) {
            DeviceFile other = others.create("log");
            assertFalse(other.uncached().write(fresh(0, MOST), 0));
            check(other, 0, MOST);
        } finally {
            FileTree.delete(elsewhere);
        }
    }
}
