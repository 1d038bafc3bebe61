package io.ashlar.ops.host;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tool.Tool;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Creates a file system on a volume, if the user has asked for one and the volume is blank.
 *
 * @param exclusive whether the cluster keeps other machines from the volume
 * @param hasData asks the cluster whether any block of the volume is allocated
 */
public record Formatting(Optional<Type> wanted, boolean exclusive, BooleanSupplier hasData) {

    /** The file systems that can be created. */
    public enum Type {
        EXT4("e2fsprogs"),
        XFS("xfsprogs");

        private final String debianPackage;

        Type(String debianPackage) {
            this.debianPackage = debianPackage;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Returns the type of the disk's file system, which it creates if necessary.
     *
     * @throws StorageException {@code INVALID} if it refuses; the disk is then unchanged
     */
    String prepare(Path disk) {
        // The mkfs of an interrupted command may still be running.
        new Tool("flock", "util-linux").run(disk.toString(), "true");
        String found = DiskContent.type(disk);
        if (found.isEmpty()) {
            return create(disk);
        }
        if (!DiskContent.isFileSystem(disk)) {
            throw refusal("holds " + found + ", which cannot be mounted");
        }
        if (wanted.isPresent() && !wanted.get().toString().equals(found)) {
            throw refusal("already holds " + found + ": leave out --format to mount it");
        }
        return found;
    }

    private String create(Path disk) {
        if (hasData.getAsBoolean() || !DiskContent.isBlank(disk)) {
            throw refusal(
                    "holds data but no known file system, and is not formatted. If the data is not needed, delete the volume and create it again");
        }
        Type type =
                wanted.orElseThrow(() -> refusal("is blank: add --format ext4 or --format xfs"));
        new Tool("mkfs." + type, type.debianPackage).run("-V"); // names a missing package
        // In its own session, mkfs survives Ctrl-C and a logout. Half a file system is not blank.
        List<String> words =
                new ArrayList<>(List.of("--wait", "flock", disk.toString(), "mkfs." + type, "-q"));
        if (type == Type.EXT4 && !exclusive) { // only the kernel can then refuse a second mount
            words.addAll(List.of("-O", "mmp"));
        }
        words.add(disk.toString());
        new Tool("setsid", "util-linux").run(words.toArray(String[]::new));
        return type.toString();
    }

    private static StorageException refusal(String reason) {
        return new StorageException(ErrorCode.INVALID, "the volume " + reason);
    }
}
