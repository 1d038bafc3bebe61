package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreRequest;
import java.io.IOException;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the cleaner's work is spread evenly over the clients' writes. */
class PacedCleaningTest {

    private static final int SEGMENT = 256 << 10;
    private static final int SEGMENTS = 256;
    private static final int SEGMENT_BLOCKS = SEGMENT / Blocks.SIZE;
    private static final int BATCH = 2;
    private static final Payload BYTES = Samples.payload(1, 1);

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final Random random = new Random(1);
    private BenchDevice device;
    private int blocks;
    private long seq;

    @BeforeEach
    void open() throws IOException {
        Samples.format(disk, (long) SEGMENTS * SEGMENT, SEGMENT);
        device =
                new BenchDevice(
                        disk, Samples.environment("boot-1", random::nextLong), BenchDevice.LARGE);
        device.create(Samples.M1, 1, 1 << 14);
    }

    private void fill(int percent) {
        blocks = (int) (device.roomBytes() / Blocks.SIZE * percent / 100);
        for (int block = 0; block < blocks; block++) {
            device.done(Samples.M1, write(block));
            device.sync();
            disk.forget();
        }
    }

    private StoreRequest write(int block) {
        seq++;
        return Samples.write(1, seq, new Change.Data(Samples.range(block, 1), BYTES), seq - 1);
    }

    /** Overwrites random blocks, and returns the bytes that the cleaner copied meanwhile. */
    private long overwrite(int count) {
        long before = device.cleanedBytes();
        for (int done = 0; done < count; done += BATCH) {
            for (int i = 0; i < BATCH; i++) {
                device.ask(Samples.M1, write(random.nextInt(blocks)));
            }
            assertFalse(device.parked(), "a write waits for space");
            device.sync();
            disk.forget();
        }
        return device.cleanedBytes() - before;
    }

    @ParameterizedTest
    @ValueSource(ints = {80, 96})
    void equalAmountsOfWritesCauseSimilarAmountsOfCopying(int percent) {
        fill(percent);
        overwrite(2 * blocks);
        LongSummaryStatistics copied = new LongSummaryStatistics();
        for (int i = 0; i < 50; i++) {
            copied.accept(overwrite(2 * SEGMENT_BLOCKS));
        }
        assertTrue(copied.getMin() > copied.getAverage() * 0.5, copied.toString());
        assertTrue(copied.getMax() < copied.getAverage() * 1.5, copied.toString());
    }

    @Test
    void aDeviceWithEnoughFreeSegmentsDoesNotClean() {
        fill(20);
        assertEquals(0, overwrite(SEGMENTS / 2 * SEGMENT_BLOCKS));
    }

    @Test
    void anEventLoopDoesNotClean() {
        fill(80);
        overwrite(blocks);
        device.runInline();
        assertEquals(0, overwrite(SEGMENT_BLOCKS));
    }

    @Test
    void cleaningStopsWhenTheWritesStop() {
        fill(80);
        overwrite(blocks);
        device.pass(1);
        long before = device.cleanedBytes();
        device.pass(10);
        assertEquals(before, device.cleanedBytes());
    }

    @Test
    void theCleanerWaitsForASlowReadUntilItFallsBehind() {
        fill(80);
        overwrite(blocks);
        device.holdBackgroundTasks();
        overwrite(2 * SEGMENT_BLOCKS);
        assertEquals(0, overwrite(SEGMENT_BLOCKS));
        device.pass(1); // would not return if the device polled for the read
        for (int i = 0; i < blocks; i++) {
            StoreRequest write = write(random.nextInt(blocks));
            device.done(Samples.M1, write);
            disk.forget();
        }
        assertEquals(1, device.heldBackgroundTasks());
    }

    /** Reads in advance never arrive, and a sync takes as long as a segment of writes. */
    @ParameterizedTest
    @ValueSource(ints = {83, 96})
    void aSlowDiskMakesNoWriteWaitForSpace(int percent) {
        fill(percent);
        overwrite(2 * blocks);
        device.holdBackgroundTasks();
        long most = 0;
        for (int i = 0; i < blocks; i++) {
            long before = device.cleanedBytes();
            device.done(Samples.M1, write(random.nextInt(blocks)));
            most = Math.max(most, device.cleanedBytes() - before);
            if (i % (SEGMENT_BLOCKS / 4) == 0) {
                device.sync();
                disk.forget();
            }
        }
        assertTrue(most <= SEGMENT / 2, "one write waited for " + most + " bytes of cleaning");
    }

    @Test
    void writesGetTheLastFreeSegmentsWhileACheckpointWaitsForTheDisk() {
        fill(96);
        overwrite(2 * blocks);
        while (!device.parked()) {
            device.ask(Samples.M1, write(random.nextInt(blocks)));
            device.flush();
        }
        long cleaned = device.cleanedBytes();
        IntStream.range(0, 100).forEach(_ -> device.flush());
        assertEquals(cleaned, device.cleanedBytes());
        assertFalse(device.busy(), "the device polls for the checkpoint");

        device.sync();
        device.sync();
        overwrite(blocks);
    }
}
