package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.DeviceClient.assertFull;
import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.TwinFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a device whose shared file system fills up before the device does (P8). */
@Tag("long")
final class FullFileSystemTest {

    private static final int BLOCKS = 32;
    private static final long BYTES = BLOCKS << 12;
    private static final long MARGIN = 1 << 20; // of 32 MiB

    private long left = 12 << 20;
    private long taken;
    private BenchDevice device;
    private long seq;

    /** Allows writes to the log only in preallocated space. */
    private final FaultyFiles.Fault tight =
            new FaultyFiles.Fault() {
                @Override
                public boolean reserve(String name, DeviceFile file, long at, long length) {
                    long more = Math.max(0, at + length - taken);
                    if (more > left) {
                        return false;
                    }
                    left -= more;
                    taken += more;
                    return true;
                }

                @Override
                public void write(String name, DeviceFile file, ByteBuffer source, long at)
                        throws IOException {
                    if (name.equals(LogFile.NAME) && at + source.remaining() > taken) {
                        throw new IOException("No space left on device");
                    }
                    file.write(source, at);
                }
            };

    @BeforeEach
    void open() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 32L << 20, 1 << 20);
        device = BenchDevice.firstBoot(new FaultyFiles(disk, tight), BenchDevice.LARGE);
        device.create(M1, 1, 1 << 16);
    }

    private StoreAnswer write(long first) {
        Change change = Samples.data(first, payload(seq, BLOCKS));
        StoreAnswer answer = device.settle(M1, Samples.write(1, seq + 1, change, seq));
        seq += answer instanceof StoreAnswer.Done ? 1 : 0;
        return answer;
    }

    private void trim(long first, int blocks) {
        Change trim = new Change.Zero(range(first, blocks), true);
        device.change(M1, ++seq, trim);
    }

    private void fill() {
        while (device.roomBytes() > 0) {
            assertInstanceOf(StoreAnswer.Done.class, write(seq * BLOCKS));
        }
    }

    @Test
    void aCheckpointRootIsPreallocatedOnceThereIsSpace() throws IOException {
        left = 0;
        taken = 0;
        FaultyFiles files = new FaultyFiles(new ForgetfulDisk(), tight);
        try (TwinFile root = TwinFile.create(files, "root", 1, 1, new byte[8])) {
            left = 12 << 20;
            root.replace(new byte[8], 1);
        }
        assertEquals(1 << 20, taken);
    }

    @Test
    void makesTheDeviceFullAndNotBroken() {
        fill();
        assertTrue(seq * BYTES >= 4 << 20, "full after " + seq * BYTES + " bytes of 12 MiB");
        long untold = 0;
        StoreAnswer answer = write(seq * BLOCKS);
        while (answer instanceof StoreAnswer.Done) {
            untold += BYTES;
            answer = write(seq * BLOCKS);
        }
        assertFull(answer);
        assertTrue(untold >= MARGIN, "only " + untold + " bytes of what was on its way");
        StoreAnswer read = device.settle(M1, new StoreRequest.Read(range(0, BLOCKS)));
        assertEquals(payload(0, BLOCKS), ((StoreAnswer.Blocks) read).payload());
        trim(0, (int) (seq * BLOCKS));
        assertTrue(device.roomBytes() > 0, "nothing was given back");
        assertInstanceOf(StoreAnswer.Done.class, write(0));
    }

    @Test
    void endsWhenThereIsSpaceAgain() {
        fill();
        assertTrue(device.admission().isFileSystemFull());
        left = 64 << 20;
        device.done(M1, new StoreRequest.Persist(Standing.NEW));
        assertTrue(device.roomBytes() > 8 << 20, "only " + device.roomBytes());
        fill();
        assertTrue(seq * BYTES > 16 << 20, "full after " + seq * BYTES + " bytes of 32 MiB");
        assertFalse(device.admission().isFileSystemFull());
    }

    @Test
    void leavesTheCleanerWhatItNeeds() {
        Random random = new Random(4);
        int refused = 0;
        for (int i = 0; i < 3000; i++) {
            long first = random.nextInt(80) * (long) BLOCKS;
            if (random.nextInt(3) == 0) {
                trim(first, BLOCKS);
            } else if (device.roomBytes() > 0) {
                StoreAnswer answer = write(first);
                refused += answer instanceof StoreAnswer.Done ? 0 : 1;
            }
        }
        assertTrue(seq > 2000, "only " + seq + " changes, " + refused + " refused");
        assertEquals(0, refused);
        assertTrue(left < 1 << 20, "there was always space: " + left);
    }
}
