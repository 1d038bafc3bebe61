package io.ashlar.ops.volume.image;

import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests format detection with the installed qemu-img. */
class DiskImageTest {

    private static final long MIB = 1 << 20;
    private static final Tool QEMU_IMG = new Tool("qemu-img", "qemu-utils");

    @TempDir private Path directory;

    @BeforeEach
    void needsTheTool() {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/qemu-img"))
                        || "true".equals(System.getenv("CI")),
                "install the package qemu-utils");
    }

    private Path made(String name, String... options) {
        Path file = directory.resolve(name);
        String[] all = new String[options.length + 3];
        all[0] = "create";
        System.arraycopy(options, 0, all, 1, options.length);
        all[all.length - 2] = file.toString();
        all[all.length - 1] = "4M";
        QEMU_IMG.run(_ -> {}, all);
        return file;
    }

    private static DiskImage look(Path file) {
        return DiskImage.of(QEMU_IMG, file, Optional.empty());
    }

    private static String refusal(Path file) {
        return failureMessage(() -> look(file));
    }

    @ParameterizedTest
    @CsvSource({
        "qcow2, compat=1.1",
        "qcow2, compat=0.10",
        "vmdk, subformat=monolithicSparse",
        "qed, table_size=4",
        "vmdk, subformat=streamOptimized",
        "vhdx, subformat=dynamic",
        "vdi, static=off",
        "vpc, 'subformat=dynamic,force_size=on'",
        "vpc, 'subformat=fixed,force_size=on'"
    })
    void detectsTheFormatRegardlessOfTheFileName(String format, String option) {
        Path file = made("image.img", "-f", format, "-o", option);
        assertEquals(new DiskImage(file, format, 4 * MIB), look(file));
    }

    @Test
    void isRawIfNothingElseFitsAndOfAnyLength() throws IOException {
        Path file = directory.resolve("odd:name");
        Files.write(file, new byte[1_000_001]);
        assertEquals("raw", look(file).format());
        assertEquals(1_000_448, look(file).bytes());
    }

    @Test
    void aGivenFormatOverridesDetection() {
        Path file = made("a.qcow2", "-f", "qcow2");
        assertEquals("raw", DiskImage.of(QEMU_IMG, file, Optional.of("raw")).format());
    }

    private static void assertRefused(Path file, String format) {
        for (Optional<String> given : List.of(Optional.<String>empty(), Optional.of(format))) {
            String why = failureMessage(() -> DiskImage.of(QEMU_IMG, file, given));
            assertTrue(why.contains("needs other files"), why);
        }
        assertEquals("raw", DiskImage.of(QEMU_IMG, file, Optional.of("raw")).format());
    }

    @ParameterizedTest
    @CsvSource({
        "qcow2, 'backing_fmt=vmdk,backing_file=OTHER'",
        "qcow, 'backing_fmt=vmdk,backing_file=OTHER'",
        "qed, 'backing_fmt=vmdk,backing_file=OTHER'",
        "vmdk, 'backing_fmt=vmdk,backing_file=OTHER'",
        "qcow2, data_file=OTHER",
        "vmdk, subformat=monolithicFlat",
        "vmdk, subformat=twoGbMaxExtentSparse"
    })
    void refusesAnImageThatNamesAnotherFile(String format, String options) {
        Path other = made("other", "-f", "vmdk");
        assertRefused(
                made("a.img", "-f", format, "-o", options.replace("OTHER", other.toString())),
                format);
    }

    /** A sparse VMDK without a capacity stands for its descriptor. Type 4 is a differencing VHD. */
    @ParameterizedTest
    @CsvSource({"vmdk, 12, 0", "vpc, 60, 4"})
    void refusesAHeaderThatRefersToOtherFiles(String format, int offset, int value)
            throws IOException {
        Path file = made("a.img", "-f", format);
        Files.write(file, ByteBuffer.wrap(Files.readAllBytes(file)).putInt(offset, value).array());
        assertRefused(file, format);
    }

    @Test
    void aJsonDescriptionIsOnlyAFileName() {
        Path name = Path.of("json:{\"file.filename\":\"" + made("other", "-f", "raw") + "\"}");
        assertTrue(refusal(name).contains("there is no file"));
    }

    @Test
    void refusesCompressedFiles() throws IOException {
        Path file = directory.resolve("disk.img");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(new byte[4096]);
        }
        assertTrue(refusal(file).contains("compressed with gzip"), refusal(file));
    }

    @Test
    void namesTheFileThatIsNotThere() {
        assertTrue(refusal(directory.resolve("none")).contains("there is no file"));
    }

    /** The image comes from a 4 MiB volume, which is not a whole number of cylinders. */
    @Test
    void aVhdFitsWhereItsLastCylinderIsNotFull() {
        Path disk = made("disk, raw", "-f", "raw");
        Path file = directory.resolve("disk, 1.vhd");
        QEMU_IMG.run(_ -> {}, "convert", "-O", "vpc", disk.toString(), file.toString());
        DiskImage image = look(file);
        assertTrue(image.bytes() > 4 * MIB, image::toString);
        assertTrue(image.fits(QEMU_IMG, 4 * MIB));
        List<String> back = new ArrayList<>(List.of("convert", "-O", "raw"));
        back.addAll(image.upTo(4 * MIB));
        back.add(directory.resolve("back").toString());
        QEMU_IMG.run(_ -> {}, back.toArray(String[]::new));
        assertEquals(4 * MIB, look(directory.resolve("back")).bytes());

        Path full = directory.resolve("full.vhd");
        QEMU_IMG.run(_ -> {}, "create", "-f", "vpc", full.toString(), "4M");
        write(full, 4 * MIB);
        assertFalse(look(full).fits(QEMU_IMG, 4 * MIB));
        assertFalse(look(made("large", "-f", "qcow2")).fits(QEMU_IMG, 4 * MIB - 512));
    }

    /** Writes one sector of a VHD's virtual disk. */
    private static void write(Path file, long at) {
        new Tool("qemu-io", "qemu-utils")
                .run(_ -> {}, "-f", "vpc", "-c", "write -P 7 " + at + " 512", file.toString());
    }
}
