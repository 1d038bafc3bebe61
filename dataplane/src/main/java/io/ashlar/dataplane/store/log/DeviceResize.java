package io.ashlar.dataplane.store.log;

import io.ashlar.common.api.Internal;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.DirectoryFiles;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.format.TwinFile;
import io.ashlar.dataplane.store.log.state.MapPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * Raises the capacity of a device that is not in use. Only the superblock changes, atomically, and
 * every release reads the result.
 */
@Internal
public final class DeviceResize {
    /**
     * The number of segments of the largest device. It bounds the memory and the checkpoint root.
     */
    private static final long MAX_SEGMENTS = MapPage.MAX_BYTES / DeviceFormat.SEGMENT_BYTES;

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
        if (DeviceFormat.identity(directory).isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    directory + " is not an Ashlar device: is its disk mounted?");
        }
        try (DirectoryFiles files = DirectoryFiles.hold(directory)) {
            long before = Recovery.superblock(files).capacity();
            long available =
                    Files.getFileStore(directory).getUsableSpace()
                            + files.open(LogFile.NAME).map(DeviceFile::reserved).orElse(0L);
            long wanted =
                    size.map(ByteSize::bytes)
                            .orElseGet(() -> Math.max(before, share.applyAsLong(available)));
            if (wanted > Math.max(before, available)) {
                throw new StorageException(
                        ErrorCode.NO_SPACE,
                        "device %s cannot grow to %s, because its file system has room for only %s: enlarge that first"
                                .formatted(
                                        directory, new ByteSize(wanted), new ByteSize(available)));
            }
            return new ByteSize(grow(files, wanted));
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO, "device " + directory + " cannot grow: " + Reason.of(e), e);
        }
    }

    static long grow(DeviceFiles files, long wanted) throws IOException {
        try (TwinFile twin =
                TwinFile.open(files, Superblock.NAME, Superblock.MAGIC, Superblock.VERSION)) {
            Superblock before = Superblock.decode(twin.read());
            long limit = MAX_SEGMENTS * before.segmentBytes();
            if (wanted < before.capacity()) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "device %s has %s, and cannot shrink: drain it, and create a smaller one"
                                .formatted(files.place(), new ByteSize(before.capacity())));
            }
            if (wanted >= limit) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "device %s has segments of %s, and must stay below %s: add another device"
                                .formatted(
                                        files.place(),
                                        new ByteSize(before.segmentBytes()),
                                        new ByteSize(limit)));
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
