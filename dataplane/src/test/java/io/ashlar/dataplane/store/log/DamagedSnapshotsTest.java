package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static io.ashlar.dataplane.store.log.Samples.write;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.StoredPage;
import io.ashlar.metadata.model.DamagedPage;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests flipped bits in old block versions, and in the map pages that locate them. */
class DamagedSnapshotsTest {

    private static final Cut CUT = new Cut(new SnapshotId(7), new Position(1, 3));

    /** Written before the snapshot, and again after it. */
    private static final int REWRITTEN = 10;

    /** Written only before the snapshot. */
    private static final int KEPT = 20;

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private BenchDevice device;
    private long seq;

    @BeforeEach
    void fill() throws IOException {
        Samples.format(disk, 4L << 20, 256 << 10);
        open();
        device.create(M1, 5, 600);
        change(REWRITTEN);
        change(KEPT);
        device.done(M1, write(1, ++seq, new Change.Snapshot(CUT.snapshot()), 2));
        change(REWRITTEN);
        while (mirror().versions.maps().getLast().index().get(0) == null) {
            change(300); // until a checkpoint has stored the maps
        }
        device.close();
        open();
    }

    private void open() throws IOException {
        device = new BenchDevice(disk, CrashCheck.environment("boot-1", 9));
    }

    private void change(int block) {
        seq++;
        device.change(M1, seq, Samples.data(block, payload(seq, 1)));
        device.sync();
    }

    private MirrorState mirror() {
        return Objects.requireNonNull(device.device().mirrors.get(M1));
    }

    private void assertReads(Payload wanted, int block) {
        StoreAnswer answer = device.settle(M1, new StoreRequest.Read(range(block, 1)));
        assertEquals(wanted, assertInstanceOf(StoreAnswer.Blocks.class, answer).payload());
    }

    private StoreAnswer asOf(int block) {
        return device.settle(M1, new StoreRequest.ReadAsOf(CUT, range(block, 1)));
    }

    private void assertBadAsOf(int block) {
        StoreAnswer.Corrupt bad = assertInstanceOf(StoreAnswer.Corrupt.class, asOf(block));
        assertArrayEquals(new long[] {block}, bad.bad());
    }

    private void assertGoodAsOf(int block, Payload wanted) {
        StoreAnswer answer = asOf(block);
        assertEquals(wanted, assertInstanceOf(StoreAnswer.Blocks.class, answer).payload());
    }

    @Test
    void aBadOldVersionHarmsOnlyTheSnapshot() {
        long at = mirror().versions.asOf(REWRITTEN, CUT.at().seq()).at(REWRITTEN);
        disk.flip("log", at * Byte.SIZE);
        assertBadAsOf(REWRITTEN);
        assertGoodAsOf(KEPT, payload(2, 1));
        assertReads(payload(4, 1), REWRITTEN);
    }

    @Test
    void theScrubReportsABadOldVersionUntilACopyReplacesIt() {
        PageImage good = image(M1);
        long at = mirror().versions.asOf(REWRITTEN, CUT.at().seq()).at(REWRITTEN);
        disk.flip("log", at * Byte.SIZE);

        StoreAnswer.Corrupt bad = assertInstanceOf(StoreAnswer.Corrupt.class, scrub());
        assertArrayEquals(new long[] {REWRITTEN}, bad.bad());
        assertArrayEquals(new long[] {1}, bad.seqs());

        device.append(M1, new JournalRecord.CopyPage(good));
        assertInstanceOf(StoreAnswer.Verified.class, scrub());
        assertGoodAsOf(REWRITTEN, payload(1, 1));
    }

    @Test
    void theScrubReportsTheVersionsOfADamagedLayerPageUntilACopyReplacesThem() throws IOException {
        PageImage good = image(M1);
        StoredPage page = Objects.requireNonNull(mirror().versions.maps().getLast().index().get(0));
        disk.flip("log", page.changesAt() * Byte.SIZE);
        open();

        StoreAnswer.Corrupt bad = assertInstanceOf(StoreAnswer.Corrupt.class, scrub());
        assertArrayEquals(new long[] {REWRITTEN}, bad.bad());

        device.append(M1, new JournalRecord.CopyPage(good));
        assertInstanceOf(StoreAnswer.Verified.class, scrub());
        assertGoodAsOf(REWRITTEN, payload(1, 1));
    }

    private StoreAnswer scrub() {
        return device.settle(M1, new StoreRequest.Verify(0));
    }

    @Test
    void aBadPageOfOldVersionsHarmsThemAlone() throws IOException {
        StoredPage page = Objects.requireNonNull(mirror().versions.maps().getLast().index().get(0));
        assertEquals(0, page.at(), "few old versions take a whole page");
        disk.flip("log", page.changesAt() * Byte.SIZE);
        open();
        assertBadAsOf(REWRITTEN);
        assertGoodAsOf(KEPT, payload(2, 1));
        assertReads(payload(4, 1), REWRITTEN);
        device.done(M1, new StoreRequest.KeepSnapshots(Set.of(), KnownIds.below(100)));
        for (int i = 0; i < 10; i++) {
            device.flush();
        }
        assertEquals(1, mirror().versions.maps().size());
    }

    /** A lost block's seq is unknown, so its repair must not appear newer than the snapshot. */
    @Test
    void aRepairedBlockOfABadPageIsNotTakenForAHoleInASnapshot() throws IOException {
        StoredPage page = Objects.requireNonNull(mirror().map.index().get(0));
        disk.flip("log", Math.max(page.at(), page.changesAt()) * Byte.SIZE);
        open();
        StoreAnswer.Corrupt lost = device.readDamaged(M1, range(KEPT, 1));
        assertBadAsOf(KEPT);
        JournalRecord repair = new JournalRecord.Repair(KEPT, lost.seqs()[0], payload(2, 1));
        device.append(M1, repair);
        assertReads(payload(2, 1), KEPT);
        assertBadAsOf(KEPT);
        PageImage image =
                new PageImage(
                        0,
                        new int[] {KEPT},
                        new long[] {2},
                        new byte[] {PageImage.DATA},
                        payload(2, 1));
        device.append(M1, new JournalRecord.CopyPage(image));
        assertGoodAsOf(KEPT, payload(2, 1));
    }

    private PageImage image(MirrorId mirror) {
        long[] mask = new long[Blocks.PER_PAGE / Long.SIZE];
        mask[0] = 1L << REWRITTEN | 1L << KEPT;
        return device.image(mirror, 0, mask);
    }

    /**
     * Applies the image to another mirror, which must then agree on both blocks and the snapshot.
     */
    private void assertCopies(byte kind) {
        PageImage image = image(M1);
        assertEquals(kind, image.kinds()[0]);
        device.create(M2, 6, 600);
        JournalRecord start =
                new JournalRecord.ResyncStart(new Position(1, seq), new BlockSet(), List.of(CUT));
        for (JournalRecord record : List.of(start, new JournalRecord.CopyPage(image))) {
            device.append(M2, record);
        }
        PageImage copy = image(M2);
        assertArrayEquals(image.kinds(), copy.kinds());
        assertArrayEquals(image.seqs(), copy.seqs());
        assertEquals(image.data(), copy.data());
        StoreRequest asOf = new StoreRequest.ReadAsOf(CUT, range(REWRITTEN, 1));
        assertInstanceOf(StoreAnswer.Corrupt.class, device.settle(M2, asOf));
    }

    @Test
    void aBadOldVersionIsCopiedAsLostAndTheBlockAsItIs() {
        long at = mirror().versions.asOf(REWRITTEN, CUT.at().seq()).at(REWRITTEN);
        disk.flip("log", at * Byte.SIZE);
        assertCopies(PageImage.LOST);
    }

    @Test
    void theVersionsOfADamagedLayerPageAreCopiedAsUnsure() throws IOException {
        StoredPage page = Objects.requireNonNull(mirror().versions.maps().getLast().index().get(0));
        disk.flip("log", page.changesAt() * Byte.SIZE);
        open();
        assertCopies(PageImage.UNSURE);
    }

    @Test
    void knownDamageFollowsWritesWithoutAnotherScrub() {
        for (int block : new int[] {REWRITTEN, KEPT}) {
            disk.flip("log", mirror().map.pageOf(block).at(block) * Byte.SIZE);
        }
        scrub();
        assertEquals(
                List.of(
                        damaged(REWRITTEN, 3, DamagedPage.CURRENT),
                        damaged(KEPT, 0, DamagedPage.CURRENT)),
                device.knownDamage());

        change(REWRITTEN);
        change(KEPT);
        assertEquals(List.of(damaged(KEPT, 0, 3)), device.knownDamage());

        device.done(M1, new StoreRequest.Drop());
        assertEquals(List.of(), device.knownDamage());
    }

    private static DamagedPage damaged(int block, long afterSeq, long throughSeq) {
        return new DamagedPage(M1, 0, List.of(1L << block), afterSeq, throughSeq);
    }
}
