package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.Change;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the smaller pools and the higher fill limit of large devices. */
class LargeDeviceSpaceTest {

    private static final int RUN = 4;
    private final Random random = new Random(1);
    private final Payload data = Samples.payload(1, RUN);
    private ForgetfulDisk disk = new ForgetfulDisk();
    private long seq;

    private BenchDevice open(long capacity, int segmentBytes, LogOptions options)
            throws IOException {
        disk = new ForgetfulDisk();
        Samples.format(disk, capacity, segmentBytes);
        return new BenchDevice(disk, Samples.environment("boot-1", random::nextLong), options);
    }

    @ParameterizedTest
    @CsvSource({"256,77.3", "512,80.6", "1024,82.3", "2048,83.1", "16384,83.2"})
    void theFreeShareOfAnEmptyDeviceGrowsWithItsSize(long gibibytes, double percent)
            throws IOException {
        long capacity = gibibytes << 30;
        assertEquals(
                percent,
                100.0
                        * open(capacity, DeviceFormat.SEGMENT_BYTES, LogOptions.DEFAULT).roomBytes()
                        / capacity,
                0.1);
    }

    /** Small segments and frequent checkpoints give this device the proportions of one of 2 TiB. */
    @Test
    void aFullDeviceCanBeOverwrittenAndTrimmed() throws IOException {
        int segment = 64 << 10;
        BenchDevice device =
                open(
                        4096L * segment,
                        segment,
                        new LogOptions(1 << 20, 8 << 20, segment, 0, 1 << 10, 1, true));
        long room = device.roomBytes();
        device.create(Samples.M1, 1, 1 << 16);
        int runs = 0;
        while (device.roomBytes() > 0) {
            apply(device, new Change.Data(range(runs++), data));
        }
        for (int i = 0; i < runs / 2; i++) {
            apply(device, new Change.Data(range(random.nextInt(runs)), data));
        }
        assertTrue(device.cleanedBytes() > 0);
        for (int run = 0; run < runs; run++) {
            apply(device, new Change.Zero(range(run), true));
        }
        assertTrue(device.roomBytes() > room * 0.99);
    }

    private static BlockRange range(long run) {
        return Samples.range(run * RUN, RUN);
    }

    private void apply(BenchDevice device, Change change) {
        seq++;
        device.change(Samples.M1, seq, change);
        device.sync();
        disk.forget();
    }
}
