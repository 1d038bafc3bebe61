package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests adding and freeing old versions during a checkpoint that takes several steps. */
class SnapshotCheckpointTest {

    private static final long CAPACITY = 32L << 20;
    private static final int PAGES = 300;
    private static final int STEPS = 900;
    private static final LogOptions OPTIONS =
            new LogOptions(1 << 20, 1 << 20, 1 << 20, 0, 1 << 12, 1, true);

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final Random random = new Random(3);
    private final int[] now = new int[PAGES];
    private int[] then = {};
    private Cut cut = new Cut(new SnapshotId(1), Position.START);
    private long seq;

    @Test
    void recoveryAfterAKillRestoresExactlyTheLiveVersions() throws IOException {
        Samples.formatAtFullSize(disk, CAPACITY, 1 << 20);
        Arrays.fill(now, Checksum.ZERO_BLOCK);
        BenchDevice device = open(disk);
        device.create(M1, 1, PAGES * Blocks.PER_PAGE);
        for (int page = 0; page < PAGES; page++) {
            write(device, page);
        }
        int found = 0;
        for (int step = 0; step < STEPS; step++) {
            if (step % 300 == 0) {
                cut(device);
            } else if (step % 300 == 200) {
                Set<SnapshotId> last = Set.of(cut.snapshot());
                device.done(
                        M1, new StoreRequest.KeepSnapshots(last, KnownIds.below(Long.MAX_VALUE)));
            }
            write(device, random.nextInt(PAGES));
            device.sync();
            disk.forget();
            if (step % 60 == 59) {
                BenchDevice again = open(disk.settled());
                assertCounts(again.device());
                assertContent(again);
                found += Integer.signum(again.device().segments.mapPages() > PAGES ? 1 : 0);
            }
        }
        assertTrue(found > 5, "old versions had pages only " + found + " times");
    }

    private static BenchDevice open(ForgetfulDisk from) throws IOException {
        return BenchDevice.firstBoot(from, OPTIONS);
    }

    private void cut(BenchDevice device) {
        cut = new Cut(new SnapshotId(++seq), new Position(1, seq));
        device.change(M1, seq, new Change.Snapshot(cut.snapshot()));
        then = now.clone();
    }

    private void write(BenchDevice device, int page) {
        Payload payload = Samples.payload(++seq, 1);
        Change change = new Change.Data(range((long) page * Blocks.PER_PAGE, 1), payload);
        device.change(M1, seq, change);
        now[page] = payload.checksums()[0];
    }

    private void assertContent(BenchDevice device) {
        int[] asOf = new int[PAGES];
        for (int page = 0; page < PAGES; page++) {
            BlockRange first = range((long) page * Blocks.PER_PAGE, 1);
            asOf[page] = device.readAsOf(M1, cut, first).checksums()[0];
        }
        assertArrayEquals(then, asOf);
    }

    /** Checks each segment's live count against the map entries that point into it. */
    private static void assertCounts(Device device) {
        int[] counts = new int[device.segments.count()];
        for (MirrorState mirror : device.mirrors.values()) {
            for (BlockMap map : mirror.versions.maps()) {
                for (int p = 0; p < map.pages(); p++) {
                    for (int i = 0; i < Blocks.PER_PAGE; i++) {
                        long at = map.page(p).at(i);
                        counts[device.segments.of(at)] += at == 0 ? 0 : 1;
                    }
                }
            }
        }
        assertArrayEquals(counts, device.segments.liveBlocks());
    }
}
