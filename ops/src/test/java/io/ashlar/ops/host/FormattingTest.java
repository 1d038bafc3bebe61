package io.ashlar.ops.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with a file as the disk that only a blank volume is formatted, and only on request. */
class FormattingTest {

    private static final Formatting EXT4 =
            new Formatting(Optional.of(Formatting.Type.EXT4), false, () -> false);
    private static final Formatting NONE = new Formatting(Optional.empty(), false, () -> false);

    private Path disk;

    @BeforeEach
    void createDisk(@TempDir Path directory) throws IOException {
        disk = Files.write(directory.resolve("disk"), new byte[8 << 20]);
    }

    private void refused(String reason, Formatting formatting) throws IOException {
        byte[] before = Files.readAllBytes(disk);
        String message =
                String.valueOf(
                        assertThrows(StorageException.class, () -> formatting.prepare(disk))
                                .getMessage());
        assertTrue(message.contains(reason), message);
        assertArrayEquals(before, Files.readAllBytes(disk));
    }

    @Test
    void formatsOnceAndOnlyOnRequest() throws IOException {
        refused("add --format", NONE);
        assertEquals("ext4", EXT4.prepare(disk));
        byte[] formatted = Files.readAllBytes(disk);

        assertEquals("ext4", EXT4.prepare(disk));
        assertEquals("ext4", NONE.prepare(disk));
        assertArrayEquals(formatted, Files.readAllBytes(disk));
        refused(
                "already holds ext4",
                new Formatting(Optional.of(Formatting.Type.XFS), false, () -> false));
    }

    @Test
    void refusesDataThatTheClusterOrTheDiskShows() throws IOException {
        refused("holds data", new Formatting(Optional.of(Formatting.Type.EXT4), false, () -> true));
        Files.write(disk, new byte[] {1}, StandardOpenOption.WRITE);
        refused("holds data", EXT4);
        new Tool("mkswap", "util-linux").run(disk.toString());
        refused("holds swap", NONE);
    }

    @Test
    void ext4GetsMultipleMountProtection() {
        EXT4.prepare(disk);

        String superblock = new Tool("dumpe2fs", "e2fsprogs").run("-h", disk.toString());
        assertTrue(superblock.contains("MMP block number"), superblock);
    }
}
