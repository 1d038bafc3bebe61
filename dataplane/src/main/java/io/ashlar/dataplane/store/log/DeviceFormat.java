package io.ashlar.dataplane.store.log;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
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

/** Makes an empty device. */
public final class DeviceFormat {

    private static final Logger LOG = LoggerFactory.getLogger(DeviceFormat.class);

    /** Length of a segment unless a test wants another. */
    static final int SEGMENT_BYTES = 64 << 20;

    /** What every disk writes as one. */
    static final int UNIT = 512;

    /**
     * With fewer a nearly full device has no room to empty several segments for one checkpoint, and
     * the maps that it stores cost what they gain.
     */
    private static final int WANTED_SEGMENTS = 256;

    /** Not smaller for that. */
    private static final int SMALL_SEGMENT = 8 << 20;

    /** The longest change, 1 MiB and its header, has to fit. */
    private static final int SMALLEST_SEGMENT = 2 << 20;

    /** Below this a log can be written but not cleaned. */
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

    /** Beside whatever is there: an operator wants it in place of a device that is missing. */
    private static final String REPLACES = "replaces-missing-device";

    private DeviceFormat() {}

    /**
     * Which device is in a directory; changes nothing.
     *
     * @throws StorageException IN_USE if it is open, IO if the disk fails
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
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot read the device directory " + directory + ": " + Reason.of(e),
                    e);
        }
    }

    /**
     * Gives up a device that a server misses there: the server uses what the directory holds, and
     * formats it if that is nothing.
     */
    public static void replace(Path directory) {
        try {
            Files.createDirectories(directory);
            Files.write(directory.resolve(REPLACES), new byte[0]);
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot use the device directory " + directory + ": " + Reason.of(e),
                    e);
        }
    }

    /** Whether what the directory holds is wanted in place of a missing device. */
    public static boolean replaces(Path directory) {
        return Files.exists(directory.resolve(REPLACES));
    }

    /** The server has taken note. */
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
     * Whether {@code directory} is free to become a device: it is empty, or holds only what {@link
     * #format} leaves behind when it is refused or its process ends.
     *
     * @throws StorageException IN_USE if it is a device that is open, IO if the disk fails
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
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot use the device directory " + directory + ": " + Reason.of(e),
                    e);
        }
    }

    /** Without a log and a whole superblock nothing was ever on it. */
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
     * Makes {@code directory}, which must exist, a device of {@code cluster}. Segments are 64 MiB,
     * smaller where {@code capacity} is below 16 GiB.
     *
     * @param capacity what the log may take of the disk; rounded down to whole segments
     * @throws StorageException ALREADY_EXISTS if it is a device, INVALID if capacity is below 8 MiB
     *     or more than the file system has free, IO if the disk fails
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
            throw new StorageException(
                    ErrorCode.IO,
                    "device " + directory + " cannot be formatted: " + Reason.of(e),
                    e);
        }
    }

    /** Thin disks grow; on others a file system that is full before the device makes it fail. */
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

    /** Crash order: everything else first, the superblock last: with it the device is one. */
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
            SyncedMark.UNKNOWN.write(mark); // has its space before the log takes the rest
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
