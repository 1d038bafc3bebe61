package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.Change;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeviceResizeTest {
    private static final long MIB = 1 << 20;

    @Test
    void aPowerLossDuringGrowthLosesNothing() throws IOException {
        assertEquals(Optional.empty(), firstViolation(FaultyFiles.Fault.NONE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"device-a", "device-"})
    void aPlantedLackOfSyncsIsFound(String unsynced) throws IOException {
        FaultyFiles.Fault fault = FaultyFiles.Fault.withoutSync(name -> name.startsWith(unsynced));
        assertTrue(firstViolation(fault).isPresent());
    }

    /** Grows a device that has crashed, and cuts the power after each file operation. */
    private static Optional<String> firstViolation(FaultyFiles.Fault fault) throws IOException {
        CrashWorkload workload =
                new CrashWorkload(
                        1,
                        FaultyFiles.Fault.NONE,
                        CrashCheck.environment("boot-1", 1),
                        ForgetfulDisk.UNIT);
        workload.run(120);
        ForgetfulDisk.Cursor first = workload.disk.new Cursor();
        while (first.advance()) {}
        Random random = new Random(1);
        ForgetfulDisk disk = first.crashed(ForgetfulDisk.random(random));
        long grown =
                DeviceResize.grow(
                        new FaultyFiles(disk, fault), 3 * Recovery.superblock(disk).capacity());

        CrashCheck check = new CrashCheck(workload, "boot-2");
        ForgetfulDisk.Cursor growth = disk.new Cursor();
        while (growth.advance()) {
            for (int i = 0; i < 20; i++) {
                Optional<String> wrong =
                        check.violation(
                                growth.crashed(ForgetfulDisk.random(random)),
                                first.done(),
                                true,
                                random.nextLong());
                if (wrong.isPresent()) {
                    return wrong;
                }
            }
        }
        return Recovery.superblock(growth.crashed(ForgetfulDisk.NONE)).capacity() == grown
                ? Optional.empty()
                : Optional.of("the growth is not durable");
    }

    @Test
    void aFullDeviceTakesMoreDataAfterItHasGrown(@TempDir Path directory) {
        DeviceFormat.format(directory, Samples.DEVICE, Samples.CLUSTER, new ByteSize(32 * MIB));
        int before;
        try (LogStore store = LogStore.open(directory, Samples.CLUSTER, LogOptions.DEFAULT)) {
            new BlockingClient(store).create(Samples.M1, 1, 1 << 16);
            before = fill(store, 0);
            assertRefused(ErrorCode.IN_USE, directory, 96 * MIB);
        }
        assertRefused(ErrorCode.INVALID, directory, 16 * MIB);
        assertRefused(ErrorCode.NO_SPACE, directory, 1L << 60);
        assertEquals(32 * MIB, DeviceResize.grow(directory, Optional.empty(), _ -> MIB).bytes());
        assertEquals(
                96 * MIB, DeviceResize.grow(directory, Optional.empty(), _ -> 97 * MIB).bytes());

        int after;
        try (LogStore store = LogStore.open(directory, Samples.CLUSTER, LogOptions.DEFAULT)) {
            after = fill(store, before);
        }
        assertTrue(after > 3 * before, after + " writes after " + before);
        try (LogStore store = LogStore.open(directory, Samples.CLUSTER, LogOptions.DEFAULT)) {
            for (int i = 0; i < after; i++) {
                assertEquals(
                        Samples.payload(i, 64),
                        new BlockingClient(store).read(Samples.M1, Samples.range(i * 64L, 64)));
            }
        }
    }

    /** Appends numbered writes until the device is full, and returns the next number. */
    private static int fill(LogStore store, int first) {
        int next = first;
        for (; store.roomBytes() > MIB; next++) {
            Change change = Samples.data(next * 64L, Samples.payload(next, 64));
            new BlockingClient(store).change(Samples.M1, next + 1L, change);
        }
        return next;
    }

    private static void assertRefused(ErrorCode code, Path directory, long size) {
        assertEquals(
                code,
                assertThrows(
                                StorageException.class,
                                () ->
                                        DeviceResize.grow(
                                                directory,
                                                Optional.of(new ByteSize(size)),
                                                all -> all))
                        .code());
    }

    @ParameterizedTest
    @CsvSource({"ext4,64,16383", "xfs,64,131071", "ext4,32,8192", "xfs,2,512"})
    void theFileSystemAndTheSegmentSizeLimitGrowth(String type, int segmentMib, long gibibytes) {
        assertEquals(gibibytes, DeviceResize.limit(type, segmentMib << 20) >> 30);
    }
}
