package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.DirectoryFiles;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.gc.LogShrinker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a device returns unused space to its file system. */
class LogShrinkerTest {

    private static final int SEGMENT = 64 << 10;
    private static final long CAPACITY = 128L * SEGMENT;
    private static final int WRITES = 900;
    private static final int LONG = 3 * LogShrinker.DELAY_SECONDS;

    private final Random random = new Random(3);

    private BenchDevice open(DeviceFiles files, String boot) throws IOException {
        return new BenchDevice(files, Samples.environment(boot, random::nextLong));
    }

    private static StoreRequest write(int block) {
        return write(block, block);
    }

    private static StoreRequest write(long last, int block) {
        return Samples.write(1, last + 1, Samples.data(block, payload(block, 1)), last);
    }

    private BenchDevice withTwoMirrors(DeviceFiles files) throws IOException {
        Samples.format(files, CAPACITY, SEGMENT);
        BenchDevice device = open(files, "boot-1");
        device.create(M1, 1, WRITES);
        device.create(M2, 2, WRITES);
        return device;
    }

    /** Interleaves two mirrors and drops one, so that one block in {@code spread} stays live. */
    private BenchDevice thinnedOut(DeviceFiles files, int spread) throws IOException {
        BenchDevice device = withTwoMirrors(files);
        for (int i = 0; i < WRITES; i++) {
            device.done(M1, write(i));
            if (i % spread == spread - 1) {
                device.done(M2, write(i / spread));
            }
        }
        device.done(M1, new StoreRequest.Drop());
        return device;
    }

    private static void assertHolds(BenchDevice device, int blocks) {
        for (int block = 0; block < blocks; block++) {
            assertEquals(payload(block, 1), device.read(M2, range(block, 1)));
        }
    }

    @Test
    void theLogShrinksAfterTheDelayAndCanGrowAgain(@TempDir Path directory) throws IOException {
        BenchDevice device = thinnedOut(DirectoryFiles.hold(directory), 60);
        DeviceFile log = device.device().log;
        long before = log.size();

        device.pass(LogShrinker.DELAY_SECONDS - 1);
        assertTrue(log.size() >= before);
        device.pass(LONG);

        assertTrue(log.reserved() < before / 3, log.reserved() + " of " + before);
        int setAside = (int) (log.reserved() / SEGMENT) - device.device().segments.usedUpTo();
        assertTrue(setAside >= 10, setAside + " segments are left for a full file system");
        for (int block = WRITES / 60; block < WRITES; block++) {
            device.done(M2, write(block));
        }
        device.close();
        BenchDevice again = open(DirectoryFiles.hold(directory), "boot-1");
        assertHolds(again, WRITES);
        again.close();
    }

    /** With a spread of 6, every segment holds live data, including those in the front. */
    @ParameterizedTest
    @ValueSource(ints = {6, 20, WRITES + 1})
    void shrinkingEndsAlsoAfterARestart(int spread) throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        thinnedOut(disk, spread).close();
        BenchDevice device = open(disk, "boot-1");

        device.pass(LONG);
        int operations = disk.operations();
        device.pass(LONG);

        assertEquals(operations, disk.operations());
        assertShort(device, WRITES / spread);
        assertHolds(device, WRITES / spread);
    }

    /** With some seeds, every front segment holds some data, and only the log tail lies beyond. */
    @ParameterizedTest
    @ValueSource(ints = {3, 60, 123})
    void blocksThatWereOverwrittenAtRandomEndUpInFront(int seed) throws IOException {
        random.setSeed(seed);
        BenchDevice device = withTwoMirrors(new ForgetfulDisk());
        int blocks = 1 + random.nextInt(150);
        int until = random.nextInt(WRITES);
        int spread = 1 + random.nextInt(12);
        long last = 0;
        for (int i = 0; i < WRITES; i++) {
            device.done(M1, write(i));
            if (i < until && random.nextInt(spread) == 0) {
                device.done(M2, write(last++, random.nextInt(blocks)));
            }
        }
        device.done(M1, new StoreRequest.Drop());

        device.pass(LONG);

        assertShort(device, blocks);
    }

    private static void assertShort(BenchDevice device, int blocks) throws IOException {
        long most = 2L * blocks * 4400 + 16L * SEGMENT;
        assertTrue(device.device().log.size() <= most, device.device().log.size() + " > " + most);
    }

    @Test
    void aBusyDeviceIsLeftAlone() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        BenchDevice device = thinnedOut(disk, WRITES + 1);
        device.pass(LogShrinker.DELAY_SECONDS - 1);
        for (long last = 0; last <= LogShrinker.BUSY_BYTES / 4096; last++) {
            device.done(M2, write(last, 0));
        }
        long before = device.device().log.size();

        device.pass(LogShrinker.DELAY_SECONDS - 1);

        assertEquals(before, device.device().log.size());
    }

    @Test
    void aPowerCutAfterAnyOperationLosesNothing() throws IOException {
        ForgetfulDisk first = new ForgetfulDisk();
        thinnedOut(first, 60).close();
        ForgetfulDisk disk = first.settled();
        open(disk, "boot-1").pass(LONG);
        assertTrue(disk.content(LogFile.NAME).length < first.content(LogFile.NAME).length / 3);

        ForgetfulDisk.Cursor cursor = disk.new Cursor();
        while (cursor.advance()) {
            for (ForgetfulDisk.Fate fate :
                    List.of(ForgetfulDisk.NONE, ForgetfulDisk.random(random))) {
                assertHolds(open(cursor.crashed(fate), "boot-2"), WRITES / 60);
            }
        }
    }
}
