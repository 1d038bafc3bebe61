package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** Tests the memory and I/O cost of having many snapshots. */
class ManySnapshotsTest {

    private static final long CAPACITY = 32L << 20;
    private static final int SNAPSHOTS = 24;

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private long seq;

    private BenchDevice device(long pages, int pagesInMemory) throws IOException {
        Samples.formatAtFullSize(disk, CAPACITY, 1 << 20);
        BenchDevice device =
                BenchDevice.firstBoot(
                        disk, new LogOptions(1 << 20, 1 << 20, 1 << 20, 0, pagesInMemory, 1, true));
        device.create(M1, 1, pages * Blocks.PER_PAGE);
        return device;
    }

    private void change(BenchDevice device, Change change) {
        seq++;
        device.change(M1, seq, change);
        disk.forget();
    }

    private void overwrite(BenchDevice device, long page) {
        change(device, Samples.data(page * Blocks.PER_PAGE, payload(seq, 1)));
    }

    private void snapshot(BenchDevice device) {
        change(device, new Change.Snapshot(new SnapshotId(seq + 1)));
    }

    /** Each map of a 1 TiB mirror has a million pages. */
    @Test
    void oldVersionsTakeMemoryForWhatTheyAre() throws IOException {
        BenchDevice device = device(1 << 20, 1 << 10);
        overwrite(device, 0);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < SNAPSHOTS; i++) {
            snapshot(device);
            overwrite(device, 0);
        }
        long each = (threads.getCurrentThreadAllocatedBytes() - before) / SNAPSHOTS;
        assertTrue(each < 1 << 20, each + " bytes a snapshot");
    }

    /** Evicted pages of old versions need not be loaded to preserve another version. */
    @Test
    void aChangeReadsAsFewMapsWithManySnapshots() throws IOException {
        int pages = 40;
        BenchDevice device = device(pages, 16);
        for (int i = 0; i <= SNAPSHOTS; i++) {
            for (int page = 0; page < pages; page++) {
                overwrite(device, page);
            }
            snapshot(device);
        }
        long before = device.device().cache.fetches();
        for (int page = 0; page < pages; page++) {
            overwrite(device, page);
        }
        long each = (device.device().cache.fetches() - before) / pages;
        assertTrue(each <= 2, each + " pages were read for a change");
    }
}
