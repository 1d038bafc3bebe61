package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the resync of a mirror that was offline while snapshots were taken. */
class ReturningMirrorTest {

    private static final long CAPACITY = 32L << 20;
    private static final int SNAPSHOTS = 24;
    private static final int BLOCKS = 300;

    /** The blocks that change between two snapshots. They span two pages. */
    private static final BlockRange BUSY = range(230, 50);

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final List<Cut> cuts = new ArrayList<>();
    private BenchDevice device;
    private long seq;

    @BeforeEach
    void open() throws IOException {
        Samples.formatAtFullSize(disk, CAPACITY, 1 << 20);
        device = new BenchDevice(disk, Samples.environment("boot-1", () -> 5));
        for (MirrorId mirror : List.of(M1, M2)) {
            device.create(mirror, mirror.value(), BLOCKS);
        }
    }

    private void change(Change change, List<MirrorId> mirrors) {
        seq++;
        mirrors.forEach(mirror -> device.change(mirror, seq, change));
        disk.forget();
    }

    private static Change data(BlockRange range, long seed) {
        return new Change.Data(range, payload(seed, range.count()));
    }

    private StoreAnswer read(MirrorId mirror, Cut cut) {
        StoreRequest all = new StoreRequest.ReadAsOf(cut, range(0, BLOCKS));
        return assertInstanceOf(StoreAnswer.Blocks.class, device.settle(mirror, all));
    }

    @Test
    void comesBackWithAllSnapshotsAndIsSentLittleThatItHad() {
        change(data(range(0, 200), 1), List.of(M1, M2));
        change(data(BUSY, 2), List.of(M1, M2));
        long left = seq;
        for (int i = 1; i <= SNAPSHOTS; i++) {
            change(new Change.Snapshot(new SnapshotId(i)), List.of(M1));
            cuts.add(new Cut(new SnapshotId(i), new Position(1, seq)));
            change(data(BUSY, 2 + i), List.of(M1));
        }

        double copied = copyWhatChangedSince(left);
        double lacked = (double) SNAPSHOTS * BUSY.count();
        assertTrue(copied <= 1.1 * lacked, copied + " blocks were copied, " + lacked + " lacked");
        cuts.forEach(cut -> assertEquals(read(M1, cut), read(M2, cut), cut.toString()));
        StoreRequest now = new StoreRequest.Read(range(0, BLOCKS));
        assertEquals(device.settle(M1, now), device.settle(M2, now));
    }

    /** Copies like the coordinator's resync, and returns the number of data blocks copied. */
    private long copyWhatChangedSince(long left) {
        StoreAnswer answer = device.settle(M1, new StoreRequest.ListChanged(left));
        BlockSet stale = new BlockSet(assertInstanceOf(StoreAnswer.Changed.class, answer).blocks());
        Position start = new Position(2, seq);
        append(new JournalRecord.ResyncStart(start, new BlockSet(stale), cuts));
        long copied = 0;
        while (!stale.isEmpty()) {
            int page = stale.pages().getFirst();
            PageImage image = device.image(M1, page, stale.mask(page));
            append(new JournalRecord.CopyPage(image));
            stale.removePage(page, image.mask());
            copied += image.data().blocks();
        }
        return copied;
    }

    private void append(JournalRecord record) {
        device.append(M2, record);
        disk.forget();
    }
}
