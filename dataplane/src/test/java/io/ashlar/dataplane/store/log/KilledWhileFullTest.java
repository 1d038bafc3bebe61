package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Repeatedly kills the process shortly after it opens a full device. Each run uses some log space
 * and has little time to clean, but the device must never run out of segments (P8).
 */
class KilledWhileFullTest {

    private static final int SEGMENT = 256 << 10;
    private static final int SEGMENTS = 32;
    private static final int BLOCKS = 2 * SEGMENTS * SEGMENT / 4096;
    private static final int MOST = 16;
    private static final int LIVES = 40;
    private static final LogOptions OPTIONS =
            new LogOptions(64 << 10, 256 << 10, SEGMENTS * SEGMENT / 8, 0, 64, 1, true);

    private final Random random = new Random(4);
    private ForgetfulDisk disk = new ForgetfulDisk();
    private BenchDevice device;
    private long seq;

    @BeforeEach
    void fill() throws IOException {
        Samples.format(disk, (long) SEGMENTS * SEGMENT, SEGMENT);
        open(0);
        device.create(Samples.M1, 1, BLOCKS);
        while (write((int) (seq * MOST % BLOCKS), MOST)) {}
    }

    @Test
    void aFullDeviceTakesTrimsHoweverOftenItsProcessIsKilled() throws IOException {
        for (int cacheIdentity = 1; cacheIdentity <= LIVES; cacheIdentity++) {
            kill();
            open(cacheIdentity);
            int steps = random.nextInt(20);
            for (int i = 0; i < steps; i++) {
                write(random.nextInt(BLOCKS - MOST), 1 + random.nextInt(MOST));
            }
            trim(random.nextInt(BLOCKS - MOST), MOST);
        }
        for (int block = 0; block < BLOCKS; block += 64) {
            trim(block, 64);
        }
        assertTrue(device.roomBytes() > SEGMENTS * SEGMENT / 2, device.roomBytes() + " bytes");
        assertTrue(write(0, MOST));
    }

    /** A large hard disk has 100,000 segments, and each header takes 10 ms to read. */
    @Test
    void headersOfSegmentsThatTheCheckpointNeedsAreNotRead() throws IOException {
        AtomicInteger headers = new AtomicInteger();
        FaultyFiles.Fault count =
                new FaultyFiles.Fault() {
                    @Override
                    public int read(String name, DeviceFile file, ByteBuffer target, long at)
                            throws IOException {
                        boolean header = target.remaining() == SegmentHeader.BYTES;
                        headers.addAndGet(header && name.equals(LogFile.NAME) ? 1 : 0);
                        return file.read(target, at);
                    }
                };
        disk = disk.settled();
        device =
                new BenchDevice(
                        new FaultyFiles(disk, count), CrashCheck.environment("boot-1", 1), OPTIONS);
        assertEquals(seq, device.recovered().getFirst().last().seq());
        assertTrue(headers.get() > 0 && headers.get() < SEGMENTS * 3 / 4, headers + " headers");
    }

    private void open(int cacheIdentity) throws IOException {
        device = new BenchDevice(disk, CrashCheck.environment("boot-1", cacheIdentity), OPTIONS);
        seq = cacheIdentity == 0 ? 0 : device.recovered().getFirst().last().seq();
    }

    /** Simulates a kill after one of the most recent operations. */
    private void kill() {
        int last = disk.operations() - random.nextInt(Math.min(30, disk.operations()));
        ForgetfulDisk.Cursor cursor = disk.new Cursor();
        while (cursor.done() < last) {
            cursor.advance();
        }
        disk = cursor.crashed(ForgetfulDisk.ALL);
    }

    private boolean write(int first, int count) {
        Change change = Samples.data(first, Samples.payload(random.nextLong(), count));
        boolean taken =
                device.settle(Samples.M1, Samples.write(1, seq + 1, change, seq))
                        instanceof StoreAnswer.Done;
        seq += taken ? 1 : 0;
        return taken;
    }

    private void trim(int first, int count) {
        Change change = new Change.Zero(Samples.range(first, count), true);
        device.change(Samples.M1, seq + 1, change);
        seq++;
    }
}
