package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreRequest;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that deleting a snapshot visits only pages that changed after it, and frees all its
 * versions.
 */
class SnapshotDeletionTest {

    private static final long CAPACITY = 8L << 20;
    private static final int SEGMENT = 256 << 10;

    private final Map<Cut, int[]> contents = new HashMap<>();
    private ForgetfulDisk disk = new ForgetfulDisk();
    private BenchDevice device;
    private int[] now = {};
    private long seq;

    @BeforeEach
    void format() throws IOException {
        Samples.format(disk, CAPACITY, SEGMENT);
        device = open(disk, "boot-1");
    }

    /** Creates a mirror, and writes the first block of each page. */
    private void create(int pages) {
        device.create(M1, 1, (long) pages * Blocks.PER_PAGE);
        now = new int[pages];
        overwrite(0, pages);
    }

    private static BenchDevice open(ForgetfulDisk from, String boot) throws IOException {
        return new BenchDevice(
                from,
                CrashCheck.environment(boot, 5),
                new LogOptions(32 << 10, 64 << 10, 128 << 10, 0, 16, 1, true));
    }

    private void overwrite(int from, int to) {
        for (int page = from; page < to; page++) {
            Payload payload = Samples.payload(++seq, 1);
            Change change = new Change.Data(range((long) page * Blocks.PER_PAGE, 1), payload);
            device.change(M1, seq, change);
            now[page] = payload.checksums()[0];
        }
    }

    private Cut snapshot() {
        Cut cut = new Cut(new SnapshotId(++seq), new Position(1, seq));
        device.change(M1, seq, new Change.Snapshot(cut.snapshot()));
        contents.put(cut, now.clone());
        return cut;
    }

    private void delete(Cut cut) {
        device.done(
                M1,
                new StoreRequest.KeepSnapshots(
                        Set.of(), KnownIds.only(List.of(cut.snapshot().value()))));
    }

    private void assertSound(BenchDevice of) {
        assertEquals(0, UnneededVersions.on(of));
        for (Cut cut : of.device().mirrors.values().iterator().next().versions.cuts()) {
            int[] found = new int[now.length];
            for (int page = 0; page < found.length; page++) {
                found[page] =
                        of.readAsOf(M1, cut, range((long) page * Blocks.PER_PAGE, 1))
                                .checksums()[0];
            }
            assertArrayEquals(contents.get(cut), found);
        }
    }

    @Test
    void besideADailySnapshotOnlyPagesThatChangedAreRead() throws IOException {
        create(200);
        snapshot();
        overwrite(0, 200);
        Cut brief = snapshot();
        overwrite(150, 153);
        device.close();
        device = open(disk, "boot-1");
        long before = device.device().cache.fetches();

        delete(brief);
        device.pass(1);

        // Three pages in each of three maps, and parts of their indexes.
        long read = device.device().cache.fetches() - before;
        assertTrue(read <= 15, read + " pages were read");
        assertSound(device);
    }

    @Test
    void frequentDeletionsDoNotKeepAPassFromEnding() {
        create(100);
        Cut oldest = snapshot();
        overwrite(99, 100);
        snapshot();
        overwrite(0, 99);
        long live = device.device().segments.liveBytes();

        delete(oldest);
        for (int i = 0; i < 100; i++) {
            delete(snapshot());
        }

        assertEquals(live - Blocks.SIZE, device.device().segments.liveBytes());
    }

    @Test
    void aPassContinuesAfterThousandsOfSkippedPages() {
        device.create(M1, 1, 3000L * Blocks.PER_PAGE);
        now = new int[3000];
        Arrays.fill(now, Checksum.ZERO_BLOCK);
        snapshot();
        overwrite(2998, 3000);
        Cut brief = snapshot();
        overwrite(2999, 3000);
        long live = device.device().segments.liveBytes();

        delete(brief);

        assertSound(device);
        assertEquals(live - Blocks.SIZE, device.device().segments.liveBytes());
    }

    /** The second and third deletions arrive after the first prune pass has passed their pages. */
    @Test
    void noCrashDuringDeletionsLosesAVersionOrKeepsOneTooMany() throws IOException {
        create(24);
        snapshot();
        overwrite(0, 24);
        Cut first = snapshot();
        overwrite(0, 2);
        Cut second = snapshot();
        overwrite(0, 3);
        Cut third = snapshot();
        overwrite(1, 24);
        device.close();
        disk = disk.settled();
        device = open(disk, "boot-1");

        delete(third);
        overwrite(5, 7);
        delete(first);
        delete(second);
        overwrite(0, 12);
        assertSound(device);
        overwrite(0, 12);

        int states = 0;
        Random random = new Random(1);
        ForgetfulDisk.Cursor cursor = disk.new Cursor();
        do {
            assertSound(open(cursor.crashed(ForgetfulDisk.ALL), "boot-1"));
            assertSound(open(cursor.crashed(ForgetfulDisk.NONE), "boot-2"));
            assertSound(open(cursor.crashed(ForgetfulDisk.random(random)), "boot-2"));
            states++;
        } while (cursor.advance());
        assertTrue(states > 30, states + " crash points");
    }
}
