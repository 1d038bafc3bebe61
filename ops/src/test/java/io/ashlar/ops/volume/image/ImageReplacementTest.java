package io.ashlar.ops.volume.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests exports that overwrite an existing image. */
class ImageReplacementTest {

    @TempDir private Path directory;
    private Path image = Path.of("");

    @BeforeEach
    void anEarlierImage() throws IOException {
        image = Files.writeString(directory.resolve("disk.img"), "earlier");
        Files.setPosixFilePermissions(image, PosixFilePermissions.fromString("rw-rw----"));
    }

    private static void put(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    @Test
    void keepsTheOldImageUntilTheNewOneIsComplete() throws IOException {
        StorageException full = new StorageException(ErrorCode.NO_SPACE, "the disk is full");
        assertThrows(
                StorageException.class,
                () ->
                        ImageReplacement.write(
                                image,
                                file -> {
                                    put(file, "ne");
                                    throw full;
                                }));
        assertEquals("earlier", Files.readString(image));
        assertEquals(List.of(image), files());

        ImageReplacement.write(image, file -> put(file, "new"));
        assertEquals("new", Files.readString(image));
        assertEquals(List.of(image), files());
        assertEquals(
                "rw-rw----", PosixFilePermissions.toString(Files.getPosixFilePermissions(image)));
    }

    @Test
    void aNewImageAppearsOnlyWhenItIsComplete() throws IOException {
        Path created = directory.resolve("new.img");
        ImageReplacement.write(
                created,
                file -> {
                    put(file, "new");
                    assertFalse(Files.exists(created));
                });
        assertEquals("new", Files.readString(created));
        assertEquals(List.of(image, created), files());
    }

    @Test
    void preservesASymbolicLink() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("latest"), image);
        ImageReplacement.write(link, file -> put(file, "new"));
        assertEquals("new", Files.readString(image));
        assertEquals(image, Files.readSymbolicLink(link));
    }

    /** Covers block devices and qemu-img's network protocols. */
    @Test
    void writesOtherTargetsInPlace() {
        for (Path place : List.of(Path.of("/dev/null"), Path.of("rbd:pool/image"))) {
            ImageReplacement.write(place, file -> assertEquals(place, file));
        }
    }

    @Test
    void aWorldReadableImageBecomesPrivate() throws IOException {
        Files.setPosixFilePermissions(image, PosixFilePermissions.fromString("rw-r--r--"));

        ImageReplacement.write(image, file -> put(file, "new"));

        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(image)));
    }
}
