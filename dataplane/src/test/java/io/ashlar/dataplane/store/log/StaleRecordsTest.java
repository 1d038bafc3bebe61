package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.journal.Position;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/**
 * Tests that the salt identifies a record left over from a segment's earlier use, even if its
 * offset and number are the expected ones.
 */
class StaleRecordsTest {

    private static final int SEGMENT = 64 << 10;
    private long salt;

    @Test
    void aRecordOfAnEarlierUseOfTheSegmentIsNotReplayed() throws IOException {
        assertEquals(new Position(1, 1), lastAfterTwoCrashes(() -> ++salt));
    }

    /** The control case: with a constant salt, the leftover record is replayed. */
    @Test
    void withoutSaltsItWouldBe() throws IOException {
        assertEquals(new Position(1, 2), lastAfterTwoCrashes(() -> 7));
    }

    /**
     * Simulates two power losses. In the first, one change and the segment header are lost, but a
     * second change reaches the disk. Then a new first change is written to the same segment and
     * survives the second power loss, with the old second change directly behind it.
     */
    private Position lastAfterTwoCrashes(LongSupplier salts) throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 8L * SEGMENT, SEGMENT);
        BenchDevice device = new BenchDevice(disk, Samples.environment("boot-1", salts));
        device.create(Samples.M1, 5, 600);
        disk = disk.settled();
        device = new BenchDevice(disk, Samples.environment("boot-1", salts));
        device.done(Samples.M1, Samples.write(1, 1, 3, Samples.payload(1, 1)));
        device.done(Samples.M1, Samples.write(1, 2, 4, Samples.payload(2, 1)));

        disk = crashed(disk, (write, units) -> write == 0 ? 0 : units);
        device = new BenchDevice(disk, Samples.environment("boot-2", salts));
        assertEquals(Position.START, device.recovered().getFirst().last());
        device.done(Samples.M1, Samples.write(1, 1, 3, Samples.payload(3, 1)));

        disk = crashed(disk, ForgetfulDisk.ALL);
        device = new BenchDevice(disk, Samples.environment("boot-3", salts));
        return device.recovered().getFirst().last();
    }

    private static ForgetfulDisk crashed(ForgetfulDisk disk, ForgetfulDisk.Fate fate) {
        ForgetfulDisk.Cursor cursor = disk.new Cursor();
        boolean more = cursor.advance();
        while (more) {
            more = cursor.advance();
        }
        return cursor.crashed(fate);
    }
}
