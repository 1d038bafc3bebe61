package io.ashlar.ops.source;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognises disk image formats and compressed files by their first bytes. */
public final class ImageHeader {

    /** How many bytes are examined. qemu's detection reads no more. */
    public static final int BYTES = 2048;

    /** A fixed VHD is a raw image followed by a footer of this size. */
    public static final int VHD_FOOTER_BYTES = 512;

    /** The magic numbers, by qemu-img's names of the formats. */
    private static final Map<String, String> FORMATS =
            Map.of(
                    "qcow", "QFI\\xfb\\x00{3}\\x01",
                    "qcow2", "QFI\\xfb\\x00{3}[^\\x01]",
                    "qed", "QED\\x00",
                    "vmdk", "KDMV|COWD|(?:#[^\\n]*+|\\s)*+version=",
                    "vhdx", "vhdxfile",
                    "vpc", "conectix",
                    "vdi", "(?s).{64}\\x7f\\x10\\xda\\xbe",
                    "parallels", "WithoutFreeSpace|WithouFreSpacExt");

    private static final Map<String, String> COMPRESSIONS =
            Map.of(
                    "gzip", "\\x1f\\x8b\\x08",
                    "xz", "\\xfd7zXZ\\x00",
                    "zstd", "\\x28\\xb5\\x2f\\xfd",
                    "bzip2", "BZh",
                    "zip", "PK\\x03\\x04",
                    "7z", "7z\\xbc\\xaf\\x27\\x1c");

    private static final int QCOW_VERSION = 4;
    private static final int QCOW_BACKING_FILE = 8;
    private static final int QCOW_INCOMPATIBLE_FEATURES = 72;
    private static final int QCOW_DATA_FILE = 1 << 2;
    private static final int VMDK_CAPACITY = 12;
    private static final int VHD_DISK_TYPE = 60;
    private static final int VHD_DIFFERENCING = 4;

    private final ByteBuffer bytes;
    private final String text;

    public ImageHeader(byte[] start) {
        bytes = ByteBuffer.wrap(Arrays.copyOf(start, BYTES));
        text = new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }

    /** Whether the last {@link #VHD_FOOTER_BYTES} of an image are the footer of a VHD. */
    public static boolean isVhdFooter(byte[] end) {
        return new ImageHeader(end).format().equals(Optional.of("vpc"));
    }

    /** Returns the container's format; empty for a raw disk. */
    public Optional<String> format() {
        return match(FORMATS);
    }

    public Optional<String> compression() {
        return match(COMPRESSIONS);
    }

    /**
     * Whether the header refers to other files, if it is read in this format. Covers all files that
     * {@code qemu-img info} may open, or does not report.
     */
    public boolean namesOtherFiles(String format) {
        return switch (format) {
            case "qcow2" ->
                    format().equals(Optional.of(format))
                            && (bytes.getLong(QCOW_BACKING_FILE) != 0
                                    || (bytes.getInt(QCOW_VERSION) > 2
                                            && (bytes.getLong(QCOW_INCOMPATIBLE_FEATURES)
                                                            & QCOW_DATA_FILE)
                                                    != 0));
            // Unless it has data of its own, it is read as a descriptor, which lists files.
            case "vmdk" ->
                    !text.startsWith("COWD")
                            && (!text.startsWith("KDMV") || bytes.getLong(VMDK_CAPACITY) == 0);
            // qemu-img would read the parent's blocks as zeros.
            case "vpc" ->
                    format().equals(Optional.of(format))
                            && bytes.getInt(VHD_DISK_TYPE) == VHD_DIFFERENCING;
            default -> false;
        };
    }

    private Optional<String> match(Map<String, String> magic) {
        return magic.keySet().stream()
                .sorted()
                .filter(name -> Pattern.compile(magic.get(name)).matcher(text).lookingAt())
                .findFirst();
    }
}
