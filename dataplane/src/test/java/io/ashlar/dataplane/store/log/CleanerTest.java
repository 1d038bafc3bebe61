package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.state.MapPageCache;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a cleaner step stays short, because requests wait for it. */
class CleanerTest {

    private static final int SEGMENT = 1 << 20;
    private static final int PAGES = 256;
    private static final int BLOCKS_A_PAGE = 14;
    private static final int PAGES_IN_MEMORY = 128;
    private static final int MOST_FETCHES = 8;
    private static final Payload BYTES = Samples.payload(1, 1);

    private final ForgetfulDisk disk = new ForgetfulDisk();

    private BenchDevice device(int pagesInMemory) throws IOException {
        Samples.format(disk, 32L << 20, SEGMENT);
        BenchDevice device =
                BenchDevice.firstBoot(
                        disk,
                        new LogOptions(1 << 20, 8 << 20, 16 << 20, 0, pagesInMemory, 1, true));
        device.create(Samples.M1, 1, (long) PAGES * Blocks.PER_PAGE);
        return device;
    }

    /** Returns an overwrite of a random block that has data. */
    private static StoreRequest overwrite(int seq, Random random) {
        long block = (long) random.nextInt(PAGES) * Blocks.PER_PAGE + random.nextInt(BLOCKS_A_PAGE);
        Change change = new Change.Data(Samples.range(block, 1), BYTES);
        return Samples.write(1, seq, change, seq - 1);
    }

    /**
     * Every write, and every block that the cleaner moves, needs a map page that is not in memory.
     */
    @Test
    void mapsThatDoNotFitIntoMemoryCostLittle() throws IOException {
        BenchDevice device = device(64);
        Random random = new Random(1);
        int changes = 6_000;
        for (int seq = 1; seq <= changes; seq++) {
            device.done(Samples.M1, overwrite(seq, random));
            disk.forget();
        }
        long written = device.device().segments.nextGeneration() * SEGMENT;
        double amplification = (double) written / changes / Blocks.SIZE;
        assertTrue(amplification < 2.5, amplification + " bytes written for a byte");
        device.close();
    }

    @Test
    void readsFewMapsInOneStep() throws IOException {
        BenchDevice device = device(PAGES_IN_MEMORY);
        MapPageCache cache = device.device().cache;
        Random random = new Random(1);
        long most = 0;
        for (int seq = 1; seq <= 8_000; seq++) {
            List<StoreAnswer> answers = device.ask(Samples.M1, overwrite(seq, random));
            while (answers.isEmpty()) {
                long before = cache.fetches();
                device.sync();
                most = Math.max(most, cache.fetches() - before);
                disk.forget();
            }
        }
        device.close();
        assertTrue(most > 0, "the cleaner needed maps that were not in memory");
        assertTrue(most <= MOST_FETCHES, most + " pages of maps read in one step");
    }
}
