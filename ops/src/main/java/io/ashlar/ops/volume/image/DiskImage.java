package io.ashlar.ops.volume.image;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.source.ImageHeader;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * A disk image, as inspected by qemu-img.
 *
 * @param file an absolute path, because qemu-img reads a relative name with a colon as a protocol
 * @param format qemu-img's name for the format
 * @param bytes the virtual disk's size
 */
record DiskImage(Path file, String format, long bytes) {

    private static final String RAW = "raw";
    static final int SECTOR = 512;

    /** An exit code of {@code qemu-img check}. */
    private static final int CHECK_FOUND_CORRUPTION = 2;

    /** qemu-img's prefixes for remote images, as in {@code rbd:pool/image}. */
    private static final Set<String> PROTOCOLS =
            Set.of("rbd", "nbd", "nfs", "ssh", "iscsi", "gluster");

    /** A VHD is padded to whole cylinders, so it may be larger than its source disk. */
    private static final long VHD_CYLINDER = 16 * 255 * 512;

    /**
     * Inspects an image.
     *
     * @param givenFormat the image's format; if empty, it is detected, with raw as the fallback
     * @throws StorageException {@code INVALID} if the image refers to other files, because its
     *     author could name any file of this machine; or if it is compressed, and no format is
     *     given
     */
    static DiskImage of(Tool qemuImg, Path name, Optional<String> givenFormat) {
        Path file = located(name);
        if (file.isAbsolute() && !Files.exists(file)) {
            throw new StorageException(ErrorCode.NOT_FOUND, "there is no file " + name);
        }
        ImageHeader header =
                new ImageHeader(
                        file.isAbsolute()
                                ? bytes(file, 0, ImageHeader.BYTES)
                                : remoteStart(qemuImg, file));
        if (givenFormat.isEmpty() && header.compression().isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s is compressed with %s: unpack it first, or add --format raw to import its bytes unchanged"
                            .formatted(name, header.compression().get()));
        }
        Optional<String> known =
                givenFormat
                        .or(header::format)
                        .or(() -> Optional.of("vpc").filter(_ -> endsAsVhd(file)));
        if (known.filter(header::namesOtherFiles).isPresent()) {
            throw namesOtherFiles(name, known.get());
        }
        JsonNode info =
                known.map(format -> info(qemuImg, file, "-f", format))
                        .orElseGet(() -> info(qemuImg, file));
        String format = info.get("format").asString();
        if (info.has("backing-filename")) {
            throw namesOtherFiles(name, format);
        }
        return new DiskImage(file, format, info.get("virtual-size").asLong());
    }

    /**
     * Returns the name to pass to qemu-img: an absolute path, unless the name has a protocol prefix
     * and no such file exists.
     */
    static Path located(Path name) {
        boolean remote =
                PROTOCOLS.contains(name.toString().split(":", 2)[0])
                        && name.toString().contains(":")
                        && !Files.exists(name);
        return remote ? name : name.toAbsolutePath();
    }

    /**
     * Returns whether the image fits in {@code capacity} bytes. Zero padding in a VHD's last
     * cylinder does not count.
     */
    boolean fits(Tool qemuImg, long capacity) {
        long excess = bytes - capacity;
        return excess <= 0
                || (format.equals("vpc")
                        && excess < VHD_CYLINDER
                        && qemuImg.says(
                                "compare",
                                "--image-opts",
                                part(capacity, excess),
                                "driver=null-co,read-zeroes=on,size=" + excess));
    }

    /** Checks the image's structure, if its format has a check, and reads all of its data. */
    void check(Tool qemuImg) {
        Tool.Ended checked = qemuImg.end("check", "-f", format, file.toString());
        if (checked.code() == CHECK_FOUND_CORRUPTION) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "%s is damaged or truncated, see 'qemu-img check'".formatted(file));
        }
        qemuImg.run(
                "convert",
                "-n",
                "--target-is-zero",
                "-f",
                format,
                file.toString(),
                "--target-image-opts",
                "driver=null-co,size=" + Math.ceilDiv(bytes, SECTOR) * SECTOR);
    }

    /** Reports the ranges that the image's format does not know to be zeros. */
    void allocated(Tool qemuImg, Consumer<SnapshotSource.Changed> use) {
        qemuImg.jsonLines(
                range ->
                        use.accept(
                                new SnapshotSource.Changed(
                                        range.get("start").asLong(),
                                        range.get("length").asLong(),
                                        !range.get("zero").asBoolean())),
                "map",
                "--output=json",
                "-f",
                format,
                file.toString());
    }

    boolean isRawFile() {
        return format.equals(RAW) && file.isAbsolute();
    }

    /**
     * Returns the source arguments for {@code qemu-img convert} that read at most {@code capacity}
     * bytes.
     */
    List<String> upTo(long capacity) {
        return bytes <= capacity
                ? List.of("-f", format, file.toString())
                : List.of("--image-opts", part(0, capacity));
    }

    /** Returns the options with which qemu-img opens a range of an image file. */
    String part(long at, long length) {
        return "driver=raw,offset=%d,size=%d,file.driver=%s,file.file.driver=file,file.file.filename=%s"
                .formatted(at, length, format, file.toString().replace(",", ",,"));
    }

    private static JsonNode info(Tool qemuImg, Path file, String... format) {
        List<String> arguments = new ArrayList<>(List.of("info", "--output=json"));
        arguments.addAll(List.of(format));
        arguments.add(file.toString());
        return qemuImg.json(arguments.toArray(String[]::new));
    }

    private static StorageException namesOtherFiles(Path name, String format) {
        return new StorageException(
                ErrorCode.INVALID,
                "as a %s image, %s needs other files, which an import does not read: if you trust it, merge them with 'qemu-img convert -O qcow2' first; if it is a raw disk, add --format raw"
                        .formatted(format, name));
    }

    /** qemu-img's format detection misses a fixed VHD. */
    private static boolean endsAsVhd(Path file) {
        return file.isAbsolute()
                && ImageHeader.isVhdFooter(
                        bytes(file, -ImageHeader.VHD_FOOTER_BYTES, ImageHeader.VHD_FOOTER_BYTES));
    }

    private static byte[] remoteStart(Tool qemuImg, Path image) {
        try {
            Path copy = Files.createTempFile("ashlar-import-", ".raw").toAbsolutePath();
            try {
                qemuImg.run(
                        "dd",
                        "-f",
                        RAW,
                        "-O",
                        RAW,
                        "count=1",
                        "bs=" + ImageHeader.BYTES,
                        "if=" + image,
                        "of=" + copy);
                return Files.readAllBytes(copy);
            } finally {
                Files.delete(copy);
            }
        } catch (IOException e) {
            throw StorageException.io("cannot use a file in TMPDIR", e);
        }
    }

    /** Reads up to {@code count} bytes. A negative {@code at} counts from the end of the file. */
    private static byte[] bytes(Path file, long at, int count) {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(Math.max(0, at < 0 ? in.length() + at : at));
            byte[] found = new byte[count];
            int read = Math.max(0, in.read(found));
            return read == count ? found : Arrays.copyOf(found, read);
        } catch (IOException e) {
            throw StorageException.io("cannot read " + file, e);
        }
    }
}
