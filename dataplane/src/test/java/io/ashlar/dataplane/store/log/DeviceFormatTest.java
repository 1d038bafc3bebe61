package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.store.log.format.Superblock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests formatting, and that an interrupted format leaves no device and can be repeated. */
class DeviceFormatTest {

    private static final Superblock WANTED =
            new Superblock(Samples.DEVICE, Samples.CLUSTER, 8L << 20, 1 << 20, 512);

    @Test
    void anInterruptedFormatCanBeRepeated() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        DeviceFormat.format(disk, WANTED);
        Random random = new Random(1);
        ForgetfulDisk.Cursor cursor = disk.new Cursor();
        int again = 0;
        while (cursor.advance()) {
            for (ForgetfulDisk.Fate fate :
                    List.of(
                            ForgetfulDisk.ALL,
                            ForgetfulDisk.NONE,
                            ForgetfulDisk.random(random),
                            ForgetfulDisk.random(random))) {
                ForgetfulDisk left = cursor.crashed(fate);
                if (DeviceFormat.isVacant(left)) {
                    DeviceFormat.format(left, WANTED);
                    again++;
                }
                assertEquals(List.of(), new BenchDevice(left, environment()).recovered());
            }
        }
        assertTrue(again > 40, again + " times");
    }

    private static DeviceEnvironment environment() {
        return Samples.environment("boot-1", () -> 5);
    }

    @Test
    void aSizeThatIsRefusedLeavesTheDirectoryFree(@TempDir Path directory) throws IOException {
        StorageException refused =
                assertThrows(StorageException.class, () -> Samples.format(directory, "1MiB"));
        assertEquals(ErrorCode.INVALID, refused.code());
        assertTrue(DeviceFormat.isVacant(directory));
    }

    /** A coordinator sends changes of up to 1 MiB, whatever the device's size. */
    @Test
    void theLongestChangeFitsIntoTheSmallestDevice(@TempDir Path directory) {
        Samples.format(directory, "16MiB");
        try (LogStore store = LogStore.open(directory, Samples.CLUSTER, LogOptions.DEFAULT)) {
            BlockingClient client = new BlockingClient(store);
            client.create(Samples.M1, 1, 1000);
            client.done(Samples.M1, Samples.write(1, 1, 0, Samples.payload(1, 256)));
        }
    }
}
