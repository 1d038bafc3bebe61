package io.ashlar.ops.cli.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A disk image in a file.
 *
 * @param file absolute; a relative name with a colon means another place to qemu-img
 * @param format as qemu-img names it
 * @param bytes what the disk in it has
 */
record DiskImage(Path file, String format, long bytes) {

    private static final String RAW = "raw";
    private static final int SECTOR = 512;

    /** An exit code of {@code qemu-img check}. */
    private static final int CHECK_FOUND_CORRUPTION = 2;

    /** What qemu-img reaches without a file, as {@code rbd:pool/image}. */
    private static final Set<String> PROTOCOLS =
            Set.of("rbd", "nbd", "nfs", "ssh", "iscsi", "gluster", "json");

    /** A fixed VHD is a raw image with a footer; qemu-img looks only at the start. */
    private static final String VHD_FOOTER = "conectix";

    private static final int VHD_FOOTER_BYTES = 512;

    /** A VHD ends with a whole cylinder, and so may be larger than the disk that it was made of. */
    private static final long VHD_CYLINDER = 16 * 255 * 512;

    /** How files begin that hold an image in a form that no disk has. */
    private static final Map<String, String> COMPRESSION_MAGIC =
            Map.of(
                    "1f8b08", "gzip",
                    "fd377a585a00", "xz",
                    "28b52ffd", "zstd",
                    "425a68", "bzip2",
                    "504b0304", "zip",
                    "377abcaf271c", "7z");

    /**
     * Looks at an image.
     *
     * @param givenFormat its format; else the one that fits, and raw only if no other does
     * @throws StorageException {@code INVALID} if nobody told the format and the file is packed, or
     *     would have other files read: the content of a disk may look like such an image
     */
    static DiskImage of(Tool qemuImg, Path name, Optional<String> givenFormat) {
        Path file = located(name);
        if (file.isAbsolute() && !Files.exists(file)) {
            throw new StorageException(ErrorCode.NOT_FOUND, "there is no file " + name);
        }
        if (givenFormat.isPresent()) {
            return as(givenFormat.get(), file, info(qemuImg, file, "-f", givenFormat.get()));
        }
        JsonNode info = info(qemuImg, file);
        String format = info.get("format").asText();
        if (!format.equals(RAW)) {
            refuseExternalFiles(name, file, format, info);
            return as(format, file, info);
        }
        if (!file.isAbsolute()) {
            return as(RAW, file, info);
        }
        if (endsAsVhd(file)) {
            return as("vpc", file, info(qemuImg, file, "-f", "vpc"));
        }
        compression(file)
                .ifPresent(compression -> {
                    throw new StorageException(
                            ErrorCode.INVALID,
                            "%s is compressed with %s: unpack it first, or add --format raw to import its bytes unchanged"
                                    .formatted(name, compression));
                });
        return as(RAW, file, info);
    }

    /** As qemu-img is to be told: a file, unless there is none and the name means another place. */
    static Path located(Path name) {
        boolean remote =
                PROTOCOLS.contains(name.toString().split(":", 2)[0])
                        && name.toString().contains(":")
                        && !Files.exists(name);
        return remote ? name : name.toAbsolutePath();
    }

    private static DiskImage as(String format, Path file, JsonNode info) {
        return new DiskImage(file, format, info.get("virtual-size").asLong());
    }

    /**
     * Whether a disk of so many bytes can hold it: what a VHD has beyond, to fill its last
     * cylinder, is no content.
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
                    "%s is damaged or truncated, and the volume is unchanged: see 'qemu-img check'"
                            .formatted(file));
        }
        qemuImg.run(
                "convert",
                "-n",
                "-f",
                format,
                file.toString(),
                "--target-image-opts",
                "driver=null-co,size=" + Math.ceilDiv(bytes, SECTOR) * SECTOR);
    }

    /** Names its first so many bytes, or all if it has fewer, as a source for {@code convert}. */
    List<String> upTo(long capacity) {
        return bytes <= capacity
                ? List.of("-f", format, file.toString())
                : List.of("--image-opts", part(0, capacity));
    }

    private String part(long at, long length) {
        return "driver=raw,offset=%d,size=%d,file.driver=%s,file.file.driver=file,file.file.filename=%s"
                .formatted(at, length, format, file.toString().replace(",", ",,"));
    }

    private static JsonNode info(Tool qemuImg, Path file, String... format) {
        List<String> arguments = new ArrayList<>(List.of("info", "--output=json"));
        arguments.addAll(List.of(format));
        arguments.add(file.toString());
        return qemuImg.json(arguments.toArray(String[]::new));
    }

    private static void refuseExternalFiles(Path name, Path file, String format, JsonNode info) {
        List<String> others = new ArrayList<>();
        info.findValuesAsText("full-backing-filename").forEach(others::add);
        info.findValuesAsText("data-file").forEach(others::add);
        for (JsonNode extent : info.at("/format-specific/data/extents")) {
            // A disk of several files keeps them together.
            Path part = file.resolveSibling(extent.path("filename").asText()).normalize();
            if (!file.resolveSibling("").normalize().equals(part.getParent())) {
                others.add(part.toString());
            }
        }
        if (!others.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s looks like %s and also reads data from %s: add --format %s if that is intended, or --format raw if it is a raw image"
                            .formatted(name, format, String.join(", ", others), format));
        }
    }

    private static boolean endsAsVhd(Path file) {
        return new String(bytes(file, -VHD_FOOTER_BYTES, 8), StandardCharsets.ISO_8859_1)
                .equals(VHD_FOOTER);
    }

    private static Optional<String> compression(Path file) {
        String start = HexFormat.of().formatHex(bytes(file, 0, 8));
        return COMPRESSION_MAGIC.entrySet().stream()
                .filter(one -> start.startsWith(one.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** So many bytes, or fewer; from the end if {@code at} is negative. */
    private static byte[] bytes(Path file, long at, int count) {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            in.seek(Math.max(0, at < 0 ? in.length() + at : at));
            byte[] found = new byte[count];
            int read = Math.max(0, in.read(found));
            return read == count ? found : Arrays.copyOf(found, read);
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO, "cannot read " + file + ": " + Reason.of(e), e);
        }
    }
}
