package io.ashlar.dataplane.store.log;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.DirectoryFiles;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.format.SyncedMark;
import io.ashlar.dataplane.store.log.format.TwinFile;
import io.ashlar.dataplane.store.log.state.MapPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Formats a directory as an empty device, and identifies existing devices. */
public final class DeviceFormat {

    private static final Logger LOG = LoggerFactory.getLogger(DeviceFormat.class);

    /** The segment size of large devices. */
    static final int SEGMENT_BYTES = 64 << 20;

    /** The sector size that every disk writes atomically. */
    static final int UNIT = 512;

    /**
     * The target number of segments. With fewer segments, a nearly full device cannot
     * garbage-collect several segments per checkpoint. Each checkpoint would then use as much space
     * for the block maps as garbage collection frees.
     */
    private static final int WANTED_SEGMENTS = 256;

    /** Segments are not made smaller than this to reach {@link #WANTED_SEGMENTS}. */
    private static final int SMALL_SEGMENT = 8 << 20;

    /** A segment must hold the longest change: 1 MiB and its header. */
    private static final int SMALLEST_SEGMENT = 2 << 20;

    /** With fewer segments, a log can be written but not cleaned. */
    static final int MIN_SEGMENTS = 8;

    private static final Set<String> FILES =
            Set.of(
                    DirectoryFiles.LOCK,
                    LogFile.NAME,
                    SyncedMark.NAME,
                    DeviceTable.NAME + "-a",
                    DeviceTable.NAME + "-b",
                    MapRoot.NAME + "-a",
                    MapRoot.NAME + "-b",
                    Superblock.NAME + "-a",
                    Superblock.NAME + "-b",
                    DeviceFormat.REPLACES,
                    "lost+found");

    /**
     * The name of a marker file, which shows that the operator wants this directory used in place
     * of a missing device.
     */
    private static final String REPLACES = "replaces-missing-device";

    private DeviceFormat() {}

    /**
     * Returns the id of the device in a directory, if there is one. Changes nothing.
     *
     * @throws StorageException IN_USE if the device is open, IO if the disk fails
     */
    public static Optional<DeviceId> identity(Path directory) {
        try (DirectoryFiles files = DirectoryFiles.look(directory)) {
            return Optional.of(Recovery.superblock(files).device());
        } catch (StorageException e) {
            if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.CORRUPT) {
                return Optional.empty();
            }
            throw e;
        } catch (IOException e) {
            throw StorageException.io("cannot read the device directory " + directory, e);
        }
    }

    /**
     * Marks a directory as the replacement for the device that a server expects there. The server
     * will use the directory's content, or format it if it is empty.
     */
    public static void replace(Path directory) {
        try {
            PrivateFiles.ensureDirectory(directory);
            Files.write(directory.resolve(REPLACES), new byte[0]);
        } catch (IOException e) {
            throw StorageException.io("cannot use the device directory " + directory, e);
        }
    }

    /** Returns whether the directory is marked as the replacement for a missing device. */
    public static boolean replaces(Path directory) {
        return Files.exists(directory.resolve(REPLACES));
    }

    /** Removes the replacement marker, after the server has acted on it. */
    public static void replaced(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(REPLACES));
        } catch (IOException e) {
            LOG.warn(
                    "cannot delete {}; delete it by hand: {}",
                    directory.resolve(REPLACES),
                    Reason.of(e));
        }
    }

    /**
     * Returns whether {@code directory} can be formatted. It must be empty, or hold only the files
     * of a failed or interrupted {@link #format}.
     *
     * @throws StorageException IN_USE if it is an open device, IO if the disk fails
     */
    public static boolean isVacant(Path directory) {
        try {
            try (Stream<Path> entries = Files.list(directory)) {
                if (!entries.allMatch(e -> FILES.contains(e.getFileName().toString()))) {
                    return false;
                }
            }
            try (DirectoryFiles files = DirectoryFiles.hold(directory)) {
                return isVacant(files);
            }
        } catch (IOException e) {
            throw StorageException.io("cannot use the device directory " + directory, e);
        }
    }

    /**
     * Returns whether the files can be formatted. That is the case if the log is empty and there is
     * no intact superblock, because such a device has never held data.
     */
    static boolean isVacant(DeviceFiles files) throws IOException {
        Optional<DeviceFile> log = files.open(LogFile.NAME);
        if (log.isPresent() && log.get().size() > 0) {
            return false;
        }
        try {
            Superblock _ = Recovery.superblock(files);
            return false;
        } catch (StorageException e) {
            return e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.CORRUPT;
        }
    }

    /**
     * Formats an existing directory as a device of {@code cluster}. Segments are 64 MiB, or smaller
     * if {@code capacity} is below 16 GiB. Logs a warning if the file system has less free space
     * than that capacity.
     *
     * @param capacity the maximum size of the log, rounded down to whole segments
     * @throws StorageException ALREADY_EXISTS if it is already a device, INVALID if the capacity is
     *     below 16 MiB or at least 128 TiB, IO if the disk fails
     */
    public static void format(
            Path directory, DeviceId device, ClusterId cluster, ByteSize capacity) {
        int segmentBytes = SEGMENT_BYTES;
        while (segmentBytes > SMALL_SEGMENT && capacity.bytes() / segmentBytes < WANTED_SEGMENTS) {
            segmentBytes /= 2;
        }
        while (segmentBytes > SMALLEST_SEGMENT
                && capacity.bytes() / segmentBytes < 4 * MIN_SEGMENTS) {
            segmentBytes /= 2;
        }
        try (DirectoryFiles files = DirectoryFiles.hold(directory)) {
            warnIfOvercommitted(
                    Files.getFileStore(directory).getUsableSpace(), directory, capacity);
            format(files, new Superblock(device, cluster, capacity.bytes(), segmentBytes, UNIT));
        } catch (IOException e) {
            throw StorageException.io("device " + directory + " cannot be formatted", e);
        }
    }

    /**
     * Logs a warning if the capacity exceeds the free space. This is not an error, because a thinly
     * provisioned disk may grow before the space is needed.
     */
    private static void warnIfOvercommitted(long free, Path directory, ByteSize capacity) {
        if (capacity.bytes() > free) {
            LOG.warn(
                    "device {} has a capacity of {}, but its file system has only {}"
                            + " free: make sure that the file system does not fill up",
                    directory,
                    capacity,
                    new ByteSize(free));
        }
    }

    /** Writes the superblock last, so that an interrupted format leaves no valid device. */
    static void format(DeviceFiles files, Superblock wanted) throws IOException {
        long segments = wanted.capacity() / wanted.segmentBytes();
        if (segments < MIN_SEGMENTS || wanted.capacity() >= MapPage.MAX_BYTES) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "capacity "
                            + new ByteSize(wanted.capacity())
                            + " of device "
                            + files.place()
                            + " must be at least "
                            + new ByteSize((long) MIN_SEGMENTS * wanted.segmentBytes())
                            + " and below 128TiB");
        }
        if (!isVacant(files)) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "device "
                            + files.place()
                            + " is already formatted: use it as it is, or remove its files"
                            + " first if its data is no longer needed");
        }
        Superblock superblock =
                new Superblock(
                        wanted.device(),
                        wanted.cluster(),
                        segments * wanted.segmentBytes(),
                        wanted.segmentBytes(),
                        wanted.unit());
        files.create(LogFile.NAME).close();
        try (DeviceFile mark = files.create(SyncedMark.NAME)) {
            SyncedMark.UNKNOWN.write(mark); // allocate it before the log can fill the disk
        }
        TwinFile.create(
                        files,
                        DeviceTable.NAME,
                        DeviceTable.MAGIC,
                        DeviceTable.VERSION,
                        DeviceTable.EMPTY.encode())
                .close();
        TwinFile.create(
                        files,
                        MapRoot.NAME,
                        MapRoot.MAGIC,
                        MapRoot.VERSION,
                        MapRoot.EMPTY.encode(MapRoot.VERSION))
                .close();
        files.syncNames();
        TwinFile.create(
                        files,
                        Superblock.NAME,
                        Superblock.MAGIC,
                        Superblock.VERSION,
                        superblock.encode())
                .close();
        files.syncNames();
    }
}
