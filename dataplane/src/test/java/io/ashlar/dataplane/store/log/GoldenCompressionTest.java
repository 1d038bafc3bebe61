package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.MapRoot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Reads a stored device of format 4. Its bytes are not compared, because zstd's output may change
 * with its version.
 */
class GoldenCompressionTest {

    private static final int BLOCKS = 16;

    @Test
    void readsCompressedBlocks() throws IOException {
        BenchDevice device =
                new BenchDevice(
                        GoldenDevice.COMPRESSED.disk(), CrashCheck.environment("boot-1", 1));
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    Samples.compressible(i, BLOCKS),
                    device.read(Samples.M1, Samples.range(i * 256L, BLOCKS)));
        }
        long checkpointed =
                MapRoot.decode(device.device().root).segments().stream()
                        .mapToLong(MapRoot.SegmentUse::saved)
                        .sum();
        assertTrue(0 < checkpointed && checkpointed < device.device().segments.savedBytes());
        assertEquals(Optional.empty(), CrashCheck.compression(device.device()));
    }

    @Test
    void earlierReleasesRefuseIt() throws IOException {
        GoldenDevice.COMPRESSED.assertRefusedBy(DeviceTable.SNAPSHOTS);
    }

    /**
     * Regenerates the golden files in the given directory. Use this only for a new format version.
     */
    public static void main(String[] args) throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 4 << 20, 256 << 10);
        BenchDevice device =
                new BenchDevice(
                                disk,
                                CrashCheck.environment("boot-1", 1),
                                new LogOptions(1 << 20, 1 << 20, 120 << 10, 0, 16, 1, true))
                        .compressing();
        device.create(Samples.M1, 1, 600);
        for (int i = 0; i < 2; i++) {
            device.done(
                    Samples.M1,
                    Samples.write(1, i + 1L, i * 256L, Samples.compressible(i, BLOCKS)));
            device.pass(1);
        }
        device.close();
        GoldenDevice.COMPRESSED.write(Path.of(args[0]), disk);
    }
}
