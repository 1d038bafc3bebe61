package io.ashlar.dataplane.store.log;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a device may take of its file system, and what it has taken. */
record FileSystemShare(Optional<FileStore> fileSystem, long capacityBytes, long allocatedBytes) {

    /**
     * These overwrite in place, so a device can reuse the space of deleted data while they are
     * full.
     */
    private static final Set<String> TYPES = Set.of("ext4", "xfs", "tmpfs");

    /** Metadata and small files may account for the used space divided by this. */
    private static final int OVERHEAD_DIVISOR = 16;

    /** Returns a directory's file system, if it has one of the {@link #TYPES}. */
    static Optional<FileStore> find(Path directory) {
        try {
            return Optional.of(Files.getFileStore(directory))
                    .filter(found -> TYPES.contains(found.type()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * Whether this full file system is known to be too small for its devices, and to hold little
     * else.
     */
    boolean isOvercommitted(List<FileSystemShare> devices) {
        try {
            return fileSystem.isPresent()
                    && isOvercommitted(
                            devices,
                            fileSystem.get().getTotalSpace()
                                    - fileSystem.get().getUnallocatedSpace());
        } catch (IOException _) {
            return false;
        }
    }

    boolean isOvercommitted(List<FileSystemShare> devices, long usedBytes) {
        List<FileSystemShare> sharing =
                devices.stream().filter(device -> device.fileSystem.equals(fileSystem)).toList();
        long otherBytes =
                usedBytes - sharing.stream().mapToLong(FileSystemShare::allocatedBytes).sum();
        return sharing.stream().mapToLong(FileSystemShare::capacityBytes).sum() > usedBytes
                && otherBytes < usedBytes / OVERHEAD_DIVISOR;
    }
}
