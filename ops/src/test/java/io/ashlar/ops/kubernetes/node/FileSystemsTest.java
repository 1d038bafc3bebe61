package io.ashlar.ops.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.host.DiskContent;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests formatting and repair on image files, which the tools treat like disks. */
class FileSystemsTest {

    private static final long SIZE = 32 << 20;

    @TempDir private Path directory;
    private Path disk = Path.of("");

    private final MetadataClient metadata = MemoryCluster.withTwoVolumes();
    private boolean allocated;
    private final FirstFormat first =
            new FirstFormat(metadata, metadata.volume("data").volume(), () -> allocated);

    private void prepare(String type) {
        FileSystems.prepare(disk, type, first);
    }

    private void assertRefused(String type) {
        assertEquals(
                ErrorCode.IN_USE, assertThrows(StorageException.class, () -> prepare(type)).code());
    }

    @BeforeEach
    void make() throws IOException {
        disk = directory.resolve("disk");
        write(SIZE - 1, 0);
    }

    private void write(long at, int value) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
            file.seek(at);
            file.write(value);
        }
    }

    private String outputOf(String program, String... arguments) {
        return new Tool(program, "e2fsprogs").run(arguments);
    }

    @Test
    void onlyABlankDiskIsFormatted() throws IOException {
        for (long at : new long[] {100, SIZE - 100}) {
            write(at, 1);
            byte[] before = Files.readAllBytes(disk);
            StorageException refusal = assertThrows(StorageException.class, () -> prepare("ext4"));
            assertEquals(ErrorCode.IN_USE, refusal.code());
            assertEquals(-1, Arrays.mismatch(before, Files.readAllBytes(disk)));
            write(at, 0);
        }
        prepare("ext4");
        assertTrue(outputOf("dumpe2fs", "-h", disk.toString()).contains("clean"));
        assertFalse(DiskContent.isBlank(disk));
    }

    @Test
    void aDiskWithDataOnlyInItsMiddleIsNotFormatted() throws IOException {
        write(SIZE / 2, 1);
        allocated = true;
        assertRefused("ext4");
        assertTrue(DiskContent.isBlank(disk));
        assertFalse(first.wasInterrupted());
    }

    /** Erases the magic number of ext4, or sets the flag with which mkfs.xfs begins. */
    @ParameterizedTest
    @CsvSource({"ext4, 1080, 0", "xfs, 126, 1"})
    void aFormatIsRepeatedOnlyUntilTheVolumeIsStaged(String type, long at, int unfinished)
            throws IOException {
        write((300 << 20) - 1, 0);
        prepare(type);
        allocated = true;
        write(at, unfinished);

        prepare(type);
        first.end();
        prepare(type);
        assertEquals(type, DiskContent.type(disk));

        write(at, unfinished);
        assertRefused(type);
    }

    @Test
    void anUnreadableDiskIsNotBlank() {
        assertEquals(
                ErrorCode.IO,
                assertThrows(StorageException.class, () -> DiskContent.isBlank(directory)).code());
    }

    @Test
    void errorsAreRepairedBeforeMounting() {
        prepare("ext4");
        outputOf("debugfs", "-w", "-R", "set_super_value state 2", disk.toString());
        assertTrue(outputOf("dumpe2fs", "-h", disk.toString()).contains("with errors"));
        prepare("ext4");
        assertFalse(outputOf("dumpe2fs", "-h", disk.toString()).contains("with errors"));
    }
}
