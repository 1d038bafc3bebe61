package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.DeviceClient.assertFull;
import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests snapshots on a device that fills up (P8). Writes are sparse, so map pages take as much
 * space as data.
 */
class SnapshotSpaceTest {

    private static final long CAPACITY = 32L << 20;
    private static final int PAGES = 1 << 12;
    private static final int BLOCKS_A_PAGE = 1;

    /** A number of changes that fits into the margin, each with its own map page. */
    private static final int MARGIN_CHANGES = 80;

    private BenchDevice device;
    private final ForgetfulDisk disk = new ForgetfulDisk();
    private long seq;
    private int written;

    @BeforeEach
    void open() throws IOException {
        Samples.formatAtFullSize(disk, CAPACITY, 1 << 20);
        device = BenchDevice.firstBoot(disk, BenchDevice.LARGE);
        device.create(M1, 1, (long) PAGES * Blocks.PER_PAGE);
    }

    private StoreAnswer change(Change change) {
        StoreAnswer answer = device.settle(M1, Samples.write(1, seq + 1, change, seq));
        seq += answer instanceof StoreAnswer.Done ? 1 : 0;
        disk.forget();
        return answer;
    }

    private static void assertDone(StoreAnswer answer) {
        assertEquals(new StoreAnswer.Done(), answer);
    }

    private StoreAnswer writeTo(int page) {
        return change(Samples.data((long) page * Blocks.PER_PAGE, payload(page, BLOCKS_A_PAGE)));
    }

    /** Writes to new pages until there are this many or the device is full. */
    private void fill(int pages) {
        while (written < pages && writeTo(written) instanceof StoreAnswer.Done) {
            written++;
        }
    }

    private StoreAnswer snapshot(long id) {
        return change(new Change.Snapshot(new SnapshotId(id)));
    }

    private StoreAnswer trim(int page) {
        return change(new Change.Zero(range((long) page * Blocks.PER_PAGE, BLOCKS_A_PAGE), true));
    }

    /**
     * The coordinator checks the space before a snapshot gets its seq. The device never refuses it.
     */
    @Test
    void aSnapshotOfAFullDeviceLeavesTheMarginToChangesInFlight() {
        while (device.roomBytes() > 0 && writeTo(written) instanceof StoreAnswer.Done) {
            written++;
        }
        assertTrue(nextBytes() > 4L * MARGIN_CHANGES * Blocks.SIZE, "it takes little");
        assertDone(snapshot(1));
        for (int more = 0; more < MARGIN_CHANGES; more++) {
            assertDone(writeTo(written + more));
        }
    }

    private long nextBytes() {
        StoreAnswer answer = device.settle(M1, new StoreRequest.ListCuts());
        return assertInstanceOf(StoreAnswer.Cuts.class, answer).nextBytes();
    }

    @Test
    void aSnapshotIsTakenWhileTheSpaceOfAnotherIsGivenBack() {
        fill(600);
        assertDone(snapshot(1));
        for (int page = 0; page < written; page++) {
            assertDone(writeTo(page));
        }
        fill(PAGES);
        device.done(M1, new StoreRequest.KeepSnapshots(Set.of(), KnownIds.below(100)));
        assertDone(snapshot(2));
        assertDone(writeTo(0));
    }

    /** Zeros take space only for map pages, and their old versions take as much again. */
    @Test
    void trimsGoOnAfterASnapshotOfADeviceThatIsFullThen() {
        int zeroed = 1900;
        for (int page = 0; page < zeroed; page++) {
            assertDone(change(new Change.Zero(all(page), false)));
        }
        assertDone(snapshot(1));
        written = zeroed;
        fill(PAGES);
        assertTrue(written > zeroed + 100 && written < PAGES, written + " pages written");
        for (int page = 0; page < zeroed; page++) {
            assertDone(change(new Change.Zero(all(page), true)));
        }
    }

    private static BlockRange all(int page) {
        return range((long) page * Blocks.PER_PAGE, Blocks.PER_PAGE);
    }

    @Test
    void theSpaceOfASnapshotIsBackForTheNextChange() {
        fill(600);
        for (int id = 1; id <= 2; id++) {
            assertDone(snapshot(id));
            for (int page = 0; page < written; page++) {
                assertDone(trim(page));
            }
            int again = 0;
            while (again < written && writeTo(again) instanceof StoreAnswer.Done) {
                again++;
            }
        }
        fill(PAGES);
        assertFull(writeTo(written));
        device.done(M1, new StoreRequest.KeepSnapshots(Set.of(), KnownIds.below(100)));
        assertDone(writeTo(written));
    }
}
