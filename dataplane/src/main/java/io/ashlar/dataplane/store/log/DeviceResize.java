package io.ashlar.dataplane.store.log;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.DirectoryFiles;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.format.TwinFile;
import io.ashlar.dataplane.store.log.state.MapPage;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * Raises the capacity of a device that is not in use. Only the superblock changes, atomically, and
 * every release reads the result.
 */
public final class DeviceResize {
    /** Checkpoints and the cleaner visit every segment, which is costly if these are small. */
    private static final long MAX_SMALL_SEGMENTS = 1 << 18;

    private static final long MAX_EXT4_BYTES = (16L << 40) - DeviceFormat.SEGMENT_BYTES;

    private DeviceResize() {}

    /**
     * Grows a device, and returns its capacity, which is a whole number of segments.
     *
     * @param size the new capacity
     * @param share without a size, computes it from the space that the log has and could still get.
     *     A result below the present capacity changes nothing
     * @throws StorageException {@code IN_USE} if the device is open, {@code INVALID} if it would
     *     shrink or be too large, {@code NO_SPACE} if its file system is too small
     */
    public static ByteSize grow(Path directory, Optional<ByteSize> size, LongUnaryOperator share) {
        if (!Files.exists(directory.resolve(LogFile.NAME))) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    directory + " is not an Ashlar device: is its disk mounted?");
        }
        try (DirectoryFiles files = DirectoryFiles.hold(directory)) {
            Superblock superblock = Recovery.superblock(files);
            long before = superblock.capacity();
            FileStore fileSystem = Files.getFileStore(directory);
            long available =
                    fileSystem.getUsableSpace()
                            + files.open(LogFile.NAME).map(DeviceFile::reserved).orElse(0L);
            long limit = Math.max(before, limit(fileSystem.type(), superblock.segmentBytes()));
            long wanted =
                    size.map(ByteSize::bytes)
                            .orElseGet(
                                    () -> Math.clamp(share.applyAsLong(available), before, limit));
            if (wanted > Math.max(before, available)) {
                throw new StorageException(
                        ErrorCode.NO_SPACE,
                        "device %s cannot grow to %s, because its file system has room for only %s: enlarge that first"
                                .formatted(
                                        directory, new ByteSize(wanted), new ByteSize(available)));
            }
            if (wanted > limit) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "device %s has segments of %s on %s, which limits it to %s: add another device"
                                .formatted(
                                        directory,
                                        new ByteSize(superblock.segmentBytes()),
                                        fileSystem.type(),
                                        new ByteSize(limit)));
            }
            return new ByteSize(grow(files, wanted));
        } catch (IOException e) {
            throw StorageException.io("device " + directory + " cannot grow", e);
        }
    }

    /** Returns the largest capacity on a type of file system. The log is one file. */
    public static long limit(String fileSystemType) {
        return fileSystemType.equals("ext4")
                ? MAX_EXT4_BYTES
                : MapPage.MAX_BYTES - DeviceFormat.SEGMENT_BYTES;
    }

    static long limit(String fileSystemType, int segmentBytes) {
        return segmentBytes < DeviceFormat.SEGMENT_BYTES
                ? MAX_SMALL_SEGMENTS * segmentBytes
                : limit(fileSystemType);
    }

    static long grow(DeviceFiles files, long wanted) throws IOException {
        try (TwinFile twin =
                TwinFile.open(files, Superblock.NAME, Superblock.MAGIC, Superblock.VERSION)) {
            Superblock before = Superblock.decode(twin.read());

            if (wanted < before.capacity()) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "device %s has %s, and cannot shrink: drain it, and create a smaller one"
                                .formatted(files.place(), new ByteSize(before.capacity())));
            }

            long capacity = wanted - wanted % before.segmentBytes();
            twin.replace(
                    new Superblock(
                                    before.device(),
                                    before.cluster(),
                                    capacity,
                                    before.segmentBytes(),
                                    before.unit())
                            .encode(),
                    Superblock.VERSION);
            return capacity;
        }
    }
}
