package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.format.TwinFile;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The golden files of a device, under {@code src/test/resources}. */
record GoldenDevice(String name) {

    /**
     * Cleanly closed devices with the records that mirrors append, one per root version, oldest
     * first.
     */
    static final List<GoldenDevice> WRITTEN =
            List.of(new GoldenDevice("device-v1"), new GoldenDevice("device-v2"));

    /**
     * Devices with the store's own writes: checkpoint, cleaning, and the record of a failed sync.
     */
    static final List<GoldenDevice> KEPT =
            List.of(new GoldenDevice("device-v1-kept"), new GoldenDevice("device-v2-kept"));

    /** A device with snapshots, and with both kinds of record. */
    static final GoldenDevice SNAPSHOTS = new GoldenDevice("device-v3");

    /** A device with compressed blocks, in a checkpoint and after it. */
    static final GoldenDevice COMPRESSED = new GoldenDevice("device-v4");

    /** A device with zero runs, in a checkpoint and after it. */
    static final GoldenDevice ZERO_RUNS = new GoldenDevice("device-v5");

    /** A device whose blocks have tags. */
    static final GoldenDevice TAGS = new GoldenDevice("device-v6");

    /** A device with a reference to old versions. */
    static final GoldenDevice REFERENCES = new GoldenDevice("device-v7");

    /** The stored files. The second copy of a twin file is identical to the first. */
    static final List<String> FILES = List.of("device-a", "table-a", "map-a", "log", "synced");

    byte[] file(String file) throws IOException {
        String place = "/" + name + "/" + file;
        try (InputStream in = GoldenDevice.class.getResourceAsStream(place)) {
            if (in == null) {
                throw new IOException("no golden file " + place);
            }
            return in.readAllBytes();
        }
    }

    /** Loads the files into an in-memory disk. */
    ForgetfulDisk disk() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        for (String file : FILES) {
            disk.create(file).write(ByteBuffer.wrap(file(file)), 0);
            if (file.endsWith("-a")) {
                disk.create(file.replace("-a", "-b")).write(ByteBuffer.wrap(file(file)), 0);
            }
        }
        return disk;
    }

    /** The types of all records in its log. */
    Set<RecordType> types() throws IOException {
        ForgetfulDisk disk = disk();
        Superblock superblock = Recovery.superblock(disk);
        DeviceFile log = disk.open(LogFile.NAME).orElseThrow();
        Set<RecordType> types = EnumSet.noneOf(RecordType.class);
        new LogScan(superblock, log, null, new Segments(superblock), LogPosition.START, 0)
                .walk(LogPosition.START, (frame, at) -> types.add(frame.record().type()));
        return types;
    }

    /** Checks that a release which knows formats up to this one refuses the device. */
    void assertRefusedBy(int version) throws IOException {
        try (TwinFile table = TwinFile.open(disk(), DeviceTable.NAME, DeviceTable.MAGIC, version)) {
            assertEquals(
                    ErrorCode.WRONG_VERSION,
                    assertThrows(StorageException.class, table::read).code());
        }
    }

    /** Regenerates the golden files. Use this only for a new format version. */
    void write(Path resources, ForgetfulDisk disk) throws IOException {
        Path directory = Files.createDirectories(resources.resolve(name));
        for (String file : FILES) {
            Files.write(directory.resolve(file), disk.content(file));
        }
    }
}
