package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.ZeroRule;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.state.MapIndex;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.SpaceCensus;
import io.ashlar.dataplane.store.log.write.AppendRules;
import io.ashlar.metadata.model.MirrorSpace;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts what long trims and zeroings cost, and the memory of pruning and of the map index. */
class ZeroRangesTest {

    private static final int PAGE = Blocks.PER_PAGE;
    private static final int RECORD = 256 * PAGE;
    private static final long EXTENT = 64L * RECORD;

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private LogOptions options = new LogOptions(1 << 20, 8 << 20, 1 << 20, 0, 1024, 1, true);
    private BenchDevice device;
    private long seq;

    @BeforeEach
    void format() throws IOException {
        Samples.format(disk, 64 << 20, 2 << 20);
        device = BenchDevice.firstBoot(disk, options);
    }

    @Test
    void discardOf16TiBStoresNoMap() throws IOException {
        label(ZeroRule.SKIP_ZEROED_AND_UNWRITTEN, 1024 * EXTENT);
        for (long first = 0; first < 1024 * EXTENT; first += EXTENT) {
            device.change(M1, ++seq, new Change.Zero(Samples.range(first, (int) EXTENT), true));
        }
        reopen();

        assertEquals(0, mapPages());
        assertEquals(0, changedAfter(0));
        assertEquals(DeviceTable.VERSION, device.device().version);
    }

    @ParameterizedTest
    @EnumSource(names = {"SKIP_ZEROED", "SKIP_ZEROED_AND_UNWRITTEN"})
    void repeatedTrimAfterASnapshotChangesNothing(ZeroRule rule) throws IOException {
        label(rule, EXTENT);
        write(3);
        write(RECORD);
        zero(4, EXTENT, true);
        Cut cut = snapshot();
        zero(4, EXTENT, true);
        reopen();

        assertEquals(2, mapPages());
        assertEquals(1, mirror().versions.maps().size());
        assertEquals(0, changedAfter(cut.at().seq()));
        assertEquals(Samples.payload(3, 1), device.read(M1, Samples.range(3, 1)));
        assertEquals(Payload.zeros(1), device.read(M1, Samples.range(RECORD, 1)));
    }

    @Test
    void cloneOwnsWhatItTrims() throws IOException {
        label(ZeroRule.SKIP_ZEROED, EXTENT);
        Cut before = snapshot();
        zero(RECORD, EXTENT, true);
        Cut after = snapshot();
        reopen();

        assertEquals(0, mapPages());
        assertEquals(EXTENT - RECORD, changedAfter(0));
        assertEquals(PageImage.ABSENT, kind(before, RECORD));
        assertEquals(PageImage.ABSENT, kind(after, RECORD - 1));
        assertEquals(PageImage.HOLE, kind(after, RECORD));
    }

    @Test
    void snapshotKeepsAZeroedRangeWithoutPages() {
        label(ZeroRule.SKIP_ZEROED_AND_UNWRITTEN, EXTENT);
        zero(0, EXTENT, false);
        Cut zeroed = snapshot();
        zero(0, EXTENT, true);
        Cut trimmed = snapshot();
        assertEquals(0, mapPages());
        assertEquals(PageImage.ZERO, kind(zeroed, 70_000));
        assertEquals(PageImage.HOLE, kind(trimmed, 70_000));

        keepOnly(trimmed);
        for (int step = 0; step < EXTENT / RECORD; step++) {
            device.flush();
        }
        assertEquals(1, mirror().versions.maps().size());
    }

    @Test
    void onlyZerosWithoutOldVersionsAreListedAsRuns() {
        label(ZeroRule.SKIP_ZEROED, EXTENT);
        zero(0, 2 * RECORD, false);
        snapshot();
        zero(0, RECORD, true);
        write(300 * PAGE);
        assertEquals(
                new StoreAnswer.Zeros(
                        List.of(new ZeroRun(256, 44, 2, false), new ZeroRun(301, 211, 2, false))),
                device.settle(M1, new StoreRequest.ListZeros()));
        BlockSet changed = new BlockSet();
        mirror().map.changedAfter(0, 0, 4, changed);
        assertEquals(2 * RECORD, changed.size(), "three runs and a page take four steps");
    }

    @Test
    void copiedRunReplacesAllVersionsAndAddsNoPage() throws IOException {
        label(ZeroRule.SKIP_ZEROED, EXTENT);
        write(3);
        Cut cut = snapshot();
        write(3);
        ZeroRun run = new ZeroRun(0, 256, 9, true);
        device.append(
                M1,
                new JournalRecord.ResyncStart(
                        new Position(2, 9), TestValues.blocks(run.range()), List.of(cut)));
        device.append(M1, new JournalRecord.CopyZeros(run));
        assertEquals(1, mapPages());
        reopen();
        assertEquals(RECORD, changedAfter(8));
        assertEquals(Payload.zeros(1), device.read(M1, Samples.range(3, 1)));
        assertEquals(PageImage.ABSENT, kind(cut, 3));
    }

    @Test
    void copiedRunRemovesOldPagesOnceTheCheckpointHasStoredThem() throws IOException {
        options = new LogOptions(1 << 20, 8 << 20, 16 << 20, 0, 600, 1, true);
        reopen();
        label(ZeroRule.SKIP_ZEROED, EXTENT);
        writeEach(100, PAGE);
        for (int layer = 0; layer < 2; layer++) {
            snapshot();
            writeEach(100, PAGE);
        }
        write(100 * PAGE); // over half of the cache is dirty, so a checkpoint begins

        JournalRecord copy = new JournalRecord.CopyZeros(new ZeroRun(0, 256, seq, true));
        List<StoreAnswer> answers = device.ask(M1, new StoreRequest.Append(copy));
        assertTrue(device.parked());
        reopen();

        assertEquals(List.of(new StoreAnswer.Done()), answers);
        assertEquals(101, device.device().cache.dirty());
        assertEquals(101, mapPages());
    }

    @Test
    void copyIntoARunCountsThePageThatItReserves() {
        label(ZeroRule.SKIP_ZEROED, EXTENT);
        zero(0, RECORD, true);
        snapshot();
        PageImage image =
                new PageImage(
                        0,
                        new int[] {3},
                        new long[] {1},
                        new byte[] {PageImage.DATA},
                        Samples.payload(3, 1));

        assertEquals(
                2 * Blocks.SIZE,
                AppendRules.liveBytesAdded(mirror(), new JournalRecord.CopyPage(image), 0, false));
    }

    @Test
    void scrubVisitsOnlyMapPagesAndStoredIndexParts() {
        label(ZeroRule.SKIP_ZEROED, EXTENT);
        zero(0, EXTENT, true);
        write(5 * PAGE);
        write(1000 * PAGE);
        assertEquals(List.of(5, 1000), scrubbedPages());
        while (mirror().map.index().part(7) == null) {
            write(5 * PAGE);
        }
        assertEquals(List.of(0, 5, 896, 1000), scrubbedPages());
    }

    @Test
    void compressionSkipsAbsentPages() {
        label(ZeroRule.SKIP_ZEROED, EXTENT);
        write(5 * PAGE);
        mirror().plain.add(0, MapIndex.PAGES); // as after a restart
        assertEquals(List.of(), mirror().plain.take(0));
        assertEquals(5, mirror().plain.next(0));
        assertEquals(1, mirror().plain.take(5).size());
        assertEquals(-1, mirror().plain.next(0));
    }

    private List<Integer> scrubbedPages() {
        return Stream.iterate(
                        ScrubPage.next(device.device(), 0, 0),
                        Optional::isPresent,
                        last ->
                                ScrubPage.next(
                                        device.device(), M1.value(), last.orElseThrow().page() + 1))
                .map(next -> next.orElseThrow().page())
                .toList();
    }

    /** A third mirror may still hold data there, and must learn of the trim from this one. */
    @Test
    void staleBlocksAreNeverSkipped() {
        label(ZeroRule.SKIP_ZEROED_AND_UNWRITTEN, EXTENT);
        BlockSet stale = new BlockSet();
        stale.add(Samples.range(5000, 3));
        seq = 8;
        device.append(M1, new JournalRecord.ResyncStart(new Position(1, seq), stale, List.of()));
        zero(0, EXTENT, true);

        assertEquals(3, changedAfter(8));
    }

    @Test
    void mapsOfEarlierReleasesGiveTheirSpaceBack() throws IOException {
        label(ZeroRule.SKIP_NONE, EXTENT);
        long room = device.roomBytes();
        zero(0, 2 * RECORD, true);
        write(100 * PAGE);
        Cut cut = snapshot();
        zero(0, 2 * RECORD, true);
        snapshot();
        reopen();
        assertEquals(1024, mapPages());
        String content = CrashCheck.text(device, mirror().stored(), 2 * RECORD);

        device.pass(3);
        reopen();

        assertEquals(1, mapPages());
        assertTrue(room - device.roomBytes() <= 16 << 10, device.roomBytes() + " of " + room);
        assertEquals(content, CrashCheck.text(device, mirror().stored(), 2 * RECORD));
        assertEquals(2 * RECORD, changedAfter(cut.at().seq()));
        assertEquals(
                List.of(new MirrorSpace.Span(0, 0, Blocks.SIZE)),
                SpaceCensus.step(device.device()).getFirst().spans());
    }

    @Test
    void trimsThatOnlyReadPagesCountTowardsACheckpoint() throws IOException {
        label(ZeroRule.SKIP_ZEROED_AND_UNWRITTEN, EXTENT);
        writeEach(10, PAGE);
        for (int i = 0; i < 30; i++) {
            zero(0, RECORD, true);
        }
        device.pass(1);

        assertTrue(MapRoot.decode(device.device().root).position().number() > 10);
    }

    @Test
    void indexPartsAreEvictedAndLoadedAgain() throws IOException {
        options = new LogOptions(1 << 20, 8 << 20, 1 << 20, 0, 32, 1, true);
        reopen();
        label(ZeroRule.SKIP_ZEROED_AND_UNWRITTEN, 4 * EXTENT);
        long part = (long) MapIndex.PAGES * PAGE;
        writeEach(400, part);

        for (long block = 0; block < 400 * part; block += part) {
            assertEquals(Samples.payload(block, 1), device.read(M1, Samples.range(block, 1)));
            device.flush();
        }
        assertEquals(256, device.device().cache.indexParts());
    }

    @Test
    void pruningEvictsNoPageThatClientsUse() throws IOException {
        options = new LogOptions(1 << 20, 8 << 20, 1 << 20, 0, 32, 1, true);
        reopen();
        label(ZeroRule.SKIP_ZEROED_AND_UNWRITTEN, EXTENT);
        writeEach(100, PAGE);
        snapshot();
        Cut second = snapshot();
        writeEach(100, PAGE);
        reopen();
        device.read(M1, Samples.range(0, 1));

        keepOnly(second);
        device.pass(1);

        assertNotNull(mirror().map.loaded(0));
        assertNull(mirror().map.loaded(80));
    }

    @Test
    void pruningWaitsWhileTheCacheIsDirty() throws IOException {
        options = new LogOptions(1 << 20, 8 << 20, 1 << 20, 0, 8, 1, true);
        reopen();
        label(ZeroRule.SKIP_ZEROED_AND_UNWRITTEN, EXTENT);
        writeEach(100, PAGE / 2);
        snapshot();
        writeEach(50, PAGE);
        Cut second = snapshot();
        for (int page = 0; page < 50; page++) {
            Payload _ =
                    device.readAsOf(
                            M1,
                            mirror().versions.cuts().getFirst(),
                            Samples.range((long) page * PAGE, 1));
            write((long) page * PAGE + PAGE / 2); // its old version joins the page just read
        }

        keepOnly(second);
        for (int step = 0; step < 100; step++) {
            device.flush(); // no sync completes
        }

        assertEquals(9, device.device().cache.dirty());
        assertEquals(0, UnneededVersions.on(device));
    }

    private void label(ZeroRule rule, long blocks) {
        device.done(M1, new StoreRequest.Create(Samples.label(1, blocks, rule)));
    }

    private void write(long block) {
        device.change(M1, ++seq, Samples.data(block, Samples.payload(block, 1)));
    }

    private void writeEach(int count, long stride) {
        for (int i = 0; i < count; i++) {
            write(i * stride);
        }
    }

    /** Zeroes in records as long as a coordinator's, up to a multiple of their length. */
    private void zero(long from, long end, boolean trim) {
        for (long first = from; first < end; first += RECORD - first % RECORD) {
            BlockRange range = Samples.range(first, (int) (RECORD - first % RECORD));
            device.change(M1, ++seq, new Change.Zero(range, trim));
        }
    }

    private Cut snapshot() {
        SnapshotId id = new SnapshotId(++seq);
        device.change(M1, seq, new Change.Snapshot(id));
        return new Cut(id, new Position(1, seq));
    }

    private void keepOnly(Cut cut) {
        device.done(
                M1,
                new StoreRequest.KeepSnapshots(Set.of(cut.snapshot()), KnownIds.below(seq + 1)));
    }

    private byte kind(Cut cut, long block) {
        return device.kinds(
                        M1,
                        new RunQuery(
                                Samples.range(block, 1), Optional.of(cut), OptionalLong.empty()))[
                0];
    }

    private long changedAfter(long after) {
        StoreAnswer answer = device.settle(M1, new StoreRequest.ListChanged(after));
        return assertInstanceOf(StoreAnswer.Changed.class, answer).blocks().size();
    }

    private long mapPages() {
        return device.device().segments.mapPages();
    }

    private MirrorState mirror() {
        return Objects.requireNonNull(device.device().mirrors.get(M1));
    }

    private void reopen() throws IOException {
        device.close();
        device = BenchDevice.firstBoot(disk, options);
    }
}
