package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.StoredPage;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what is stored and read of block maps that are far larger than their memory. */
final class MapIndexTest {

    /** Enough pages for three index parts. */
    private static final int PAGES = 300;

    private static final LogOptions OPTIONS =
            new LogOptions(1 << 20, 8 << 20, 4 << 20, 0, 16, 1, true);

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private BenchDevice device;
    private long seq;

    /** Writes one block in each page, and checkpoints. */
    @BeforeEach
    void fill() throws IOException {
        Samples.format(disk, 32L << 20, 1 << 20);
        open();
        device.create(Samples.M1, 1, (long) PAGES * Blocks.PER_PAGE);
        for (int page = 0; page < PAGES; page++) {
            write(page, 7);
        }
        checkpoint();
        reopen();
    }

    private void open() throws IOException {
        device = new BenchDevice(disk, CrashCheck.environment("boot-1", 5), OPTIONS);
    }

    private void reopen() throws IOException {
        device.close();
        open();
    }

    private void write(int page, int index) {
        seq++;
        Change change =
                Samples.data((long) page * Blocks.PER_PAGE + index, Samples.payload(seq, 1));
        device.change(Samples.M1, seq, change);
    }

    /** Writes to one page until a new checkpoint has started and finished. */
    private void checkpoint() {
        for (int i = 0; i < 1200; i++) {
            write(0, 9);
        }
        device.settle(Samples.M1, new StoreRequest.Sync());
        device.sync();
    }

    private BlockMap map() {
        return Objects.requireNonNull(device.device().mirrors.get(Samples.M1)).map;
    }

    private StoredPage stored(int page) {
        return Objects.requireNonNull(map().index().get(page));
    }

    /** P7: the blocks that a mirror missed are found without reading its entire map. */
    @Test
    void readsOnlyPagesThatMayHaveChanged() throws IOException {
        long before = seq;
        write(130, 3);
        write(290, 4);
        checkpoint();
        reopen();
        long fetches = device.device().cache.fetches();
        StoreAnswer answer = device.settle(Samples.M1, new StoreRequest.ListChanged(before));
        BlockSet changed =
                TestValues.blocks(
                        Samples.range(9, 1),
                        Samples.range(130 * 256 + 3, 1),
                        Samples.range(290 * 256 + 4, 1));
        assertEquals(new StoreAnswer.Changed(changed), answer);
        long read = device.device().cache.fetches() - fetches;
        assertTrue(read <= 6, read + " pages and parts of the index read");
    }

    @Test
    void storesDeltasOfAPageUntilTheyGrowLarge() throws IOException {
        StoredPage whole = stored(200);
        assertEquals(0, whole.changed());
        write(200, 100);
        checkpoint();
        assertEquals(whole.at(), stored(200).at());
        assertEquals(1, stored(200).changed());
        write(200, 7);
        write(200, 255);
        checkpoint();
        assertEquals(whole.at(), stored(200).at());
        assertEquals(3, stored(200).changed());
        reopen();
        assertEquals(whole.at(), stored(200).at());
        assertEquals(stored(200).newest(), map().page(200).newest());
        for (int i = 0; i < 40; i++) {
            write(200, i);
        }
        long last = seq;
        checkpoint();
        assertFalse(whole.at() == stored(200).at());
        assertEquals(0, stored(200).changed());
        assertEquals(last, stored(200).newest());
        reopen();
        assertEquals(last, map().page(200).seq(39));
        assertEquals(BlockEntry.DATA, map().page(200).kind(255));
        assertEquals(BlockEntry.HOLE, map().page(200).kind(254));
    }

    /**
     * Otherwise other mirrors' writes would wait for map memory until a large mirror is reclaimed.
     */
    @Test
    void checkpointsRunWhileADroppedMirrorIsReclaimed() throws IOException {
        device.create(Samples.M2, 2, 32L * Blocks.PER_PAGE);
        reopen();
        device.settle(Samples.M1, new StoreRequest.Drop());
        List<StoreAnswer> last = List.of();
        for (int page = 0; page < 32; page++) {
            Change change = Samples.data(page * 256L, Samples.payload(page, 1));
            last = device.ask(Samples.M2, Samples.write(1, page + 1, change, page));
        }
        while (last.isEmpty()) {
            device.sync();
        }
        assertEquals(List.of(new StoreAnswer.Done()), last);
        assertFalse(device.device().dropped.isEmpty(), "it was over before");
        device.close();
        assertTrue(device.device().dropped.isEmpty());
        open();
        assertEquals(32, device.recovered().getFirst().last().seq());
        device.close();
    }

    /** If the process died while reclaiming a mirror, reclaiming continues in the background. */
    @Test
    void aDroppedMirrorIsForgottenAfterTheDeviceIsOpened() throws IOException {
        long room = device.roomBytes();
        device.settle(Samples.M1, new StoreRequest.Drop());
        open(); // the process was killed
        assertEquals(0, device.device().cache.fetches());
        assertTrue(device.device().segments.keptBlocks() > 2 * PAGES);
        device.flush();
        long read = device.device().cache.fetches();
        assertTrue(read > 0 && read < 20, read + " pages and parts of the index read in one step");
        device.close(); // waits for the background work
        assertEquals(0, device.device().segments.keptBlocks());
        assertTrue(device.roomBytes() > room + 2L * PAGES * Blocks.SIZE);
    }
}
