package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.CLUSTER;
import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static io.ashlar.dataplane.store.log.Samples.write;
import static io.ashlar.dataplane.store.log.Samples.zero;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.ZeroRule;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests snapshots on a device in a real directory, with its real threads. */
class SnapshotsTest {

    private static final long BLOCKS = 1000;

    @TempDir Path directory;
    @AutoClose private LogStore store;
    private BlockingClient client;

    @BeforeEach
    void format() {
        Samples.format(directory, "32MiB");
        open();
        client.create(M1, 5, BLOCKS);
    }

    private void open() {
        store = LogStore.open(directory, CLUSTER, LogOptions.DEFAULT);
        client = new BlockingClient(store);
    }

    private void reopen() {
        store.close();
        open();
    }

    /** Takes a snapshot as change {@code seq}. */
    private Cut cut(long snapshot, long seq) {
        SnapshotId id = new SnapshotId(snapshot);
        client.done(M1, write(1, seq, new Change.Snapshot(id), 0));
        return new Cut(id, new Position(1, seq));
    }

    private Payload read(Cut cut, BlockRange range) {
        return client.readAsOf(M1, cut, range);
    }

    private byte[] kinds(Cut cut, BlockRange range) {
        return client.kinds(M1, new RunQuery(range, Optional.of(cut), OptionalLong.empty()));
    }

    private List<Cut> cuts() {
        StoreAnswer answer = client.settle(M1, new StoreRequest.ListCuts());
        return assertInstanceOf(StoreAnswer.Cuts.class, answer).cuts();
    }

    @Test
    void aSnapshotKeepsWhatLaterChangesReplace() {
        client.done(M1, write(1, 1, 10, payload(1, 4)));
        Cut cut = cut(7, 2);
        client.done(M1, write(1, 3, 11, payload(2, 1)));
        client.done(M1, zero(1, 4, range(12, 1), true));
        client.done(M1, write(1, 5, 14, payload(3, 1)));
        client.done(M1, write(1, 6, 11, payload(4, 1)));
        for (int i = 0; i < 2; i++) {
            assertEquals(payload(1, 4), read(cut, range(10, 4)));
            assertEquals(Payload.zeros(1), read(cut, range(14, 1)));
            assertEquals(payload(4, 1), client.read(M1, range(11, 1)));
            assertArrayEquals(
                    new byte[] {PageImage.ABSENT, PageImage.DATA, PageImage.DATA, PageImage.DATA},
                    kinds(cut, range(9, 4)));
            assertEquals(List.of(cut), cuts());
            reopen();
            assertEquals(List.of(cut), store.recovered().getFirst().cuts());
        }
    }

    @Test
    void listsChangesSinceAPositionWithoutASnapshot() {
        client.done(M1, write(1, 1, 10, payload(1, 4)));
        client.done(M1, write(1, 2, 11, payload(2, 1)));
        Cut cut = cut(7, 3);
        client.done(M1, zero(1, 4, range(12, 1), true));
        client.done(M1, write(1, 5, 600, payload(3, 2)));
        Cut later = cut(8, 6);
        for (int i = 0; i < 2; i++) {
            assertEquals(List.of(11L), changed(cut, 1));
            assertEquals(List.of(), changed(cut, 3));
            assertEquals(List.of(12L, 600L, 601L), changed(later, 3));
            reopen();
        }
        client.done(
                M1, new StoreRequest.KeepSnapshots(Set.of(later.snapshot()), KnownIds.below(9)));
        assertEquals(List.of(12L, 600L, 601L), changed(later, 3));
        StoreAnswer refused =
                client.settle(
                        M1,
                        new StoreRequest.ListRuns(
                                new RunQuery(
                                        range(0, 1000), Optional.of(cut), OptionalLong.of(1))));
        assertEquals(
                ErrorCode.NOT_FOUND, assertInstanceOf(StoreAnswer.Failed.class, refused).code());
    }

    private List<Long> changed(Cut cut, long after) {
        byte[] kinds =
                client.kinds(
                        M1, new RunQuery(range(0, 1000), Optional.of(cut), OptionalLong.of(after)));
        return LongStream.range(0, kinds.length)
                .filter(block -> kinds[(int) block] != PageImage.ABSENT)
                .boxed()
                .toList();
    }

    @Test
    void aRetriedSnapshotReplacesTheFirstAttempt() {
        client.done(M1, write(1, 1, 10, payload(1, 1)));
        Cut first = cut(7, 2);
        client.done(M1, write(1, 3, 10, payload(2, 1)));
        Cut second = cut(7, 4);
        client.done(M1, write(1, 5, 10, payload(3, 1)));
        assertEquals(payload(2, 1), read(second, range(10, 1)));
        assertEquals(
                ErrorCode.NOT_FOUND,
                client.failed(M1, new StoreRequest.ReadAsOf(first, range(10, 1))).code());
    }

    @Test
    void aSnapshotIsAChangeThatCanBeAskedForAgain() {
        client.done(M1, write(1, 1, 10, payload(1, 1)));
        cut(7, 2);
        reopen();
        StoreAnswer answer = client.settle(M1, new StoreRequest.ReadTail(1, 9, 1 << 20));
        List<JournalRecord.Write> tail = assertInstanceOf(StoreAnswer.Tail.class, answer).records();
        assertEquals(2, tail.size());
        assertEquals(
                new JournalRecord.Write(
                        new Position(1, 2), new Change.Snapshot(new SnapshotId(7)), 0),
                tail.getLast());
    }

    @Test
    void aCopyBringsWhatSnapshotsNeedOfABlock() {
        client.done(M1, write(1, 1, 10, payload(1, 1)));
        Cut one = new Cut(new SnapshotId(3), new Position(1, 4));
        Cut two = new Cut(new SnapshotId(4), new Position(2, 6));
        BlockSet stale = TestValues.blocks(range(10, 2));
        client.append(
                M1, new JournalRecord.ResyncStart(new Position(2, 8), stale, List.of(one, two)));
        client.done(M1, write(2, 9, 10, payload(9, 1)));
        assertEquals(
                ErrorCode.NOT_FOUND,
                client.failed(M1, new StoreRequest.ReadAsOf(one, range(10, 1))).code());
        PageImage image =
                new PageImage(
                        0,
                        new int[] {10, 10, 10},
                        new long[] {3, 5, 9},
                        new byte[] {PageImage.DATA, PageImage.HOLE, PageImage.DATA},
                        payload(5, 2));
        client.append(M1, new JournalRecord.CopyPage(image));
        for (int i = 0; i < 2; i++) {
            assertEquals(payload(5, 2).slice(0, 1), read(one, range(10, 1)));
            assertEquals(Payload.zeros(1), read(two, range(10, 1)));
            assertEquals(payload(5, 2).slice(1, 1), client.read(M1, range(10, 1)));
            PageImage back = client.image(M1, 0, image.mask());
            assertArrayEquals(image.indexes(), back.indexes());
            assertArrayEquals(image.seqs(), back.seqs());
            assertArrayEquals(image.kinds(), back.kinds());
            assertEquals(image.data(), back.data());
            reopen();
        }
        assertEquals(1, store.recovered().getFirst().stale().size());
    }

    /** Otherwise a block would stay stale although the coordinator no longer copies it. */
    @Test
    void aResyncEndsSnapshotsThatWereDeletedWhileTheMirrorWasAway() {
        client.done(M1, write(1, 1, 10, payload(1, 2)));
        cut(7, 2);
        BlockSet stale = TestValues.blocks(range(10, 2));
        JournalRecord start = new JournalRecord.ResyncStart(new Position(2, 8), stale, List.of());
        client.append(M1, start);
        assertEquals(List.of(), cuts());
        client.done(M1, write(2, 9, 10, payload(9, 1)));
        reopen();
        assertEquals(1, store.recovered().getFirst().stale().size());
    }

    /** The source of the resync does not know of the deletion yet. */
    @Test
    void aResyncDoesNotBringBackASnapshotWhoseOldVersionsWereDropped() {
        client.done(M1, write(1, 1, 10, payload(1, 1)));
        Cut deleted = cut(7, 2);
        client.done(M1, new StoreRequest.KeepSnapshots(Set.of(), KnownIds.below(8)));
        client.done(M1, write(1, 3, 10, payload(2, 1)));
        Cut missed = new Cut(new SnapshotId(8), new Position(2, 4));

        JournalRecord start =
                new JournalRecord.ResyncStart(
                        new Position(2, 8), new BlockSet(), List.of(deleted, missed));
        client.append(M1, start);

        for (int i = 0; i < 2; i++) {
            assertEquals(
                    ErrorCode.NOT_FOUND,
                    client.failed(M1, new StoreRequest.ReadAsOf(deleted, range(10, 1))).code());
            assertEquals(payload(2, 1), read(missed, range(10, 1)));
            reopen();
        }
    }

    @Test
    void aCopyOfNothingChangesNothing() {
        PageImage image = new PageImage(0, new int[0], new long[0], new byte[0], payload(1, 0));
        client.append(M1, new JournalRecord.CopyPage(image));
        client.done(M1, write(1, 1, 10, payload(1, 1)));
        reopen();
        assertEquals(payload(1, 1), client.read(M1, range(10, 1)));
    }

    /** A later snapshot need not reserve that space again. */
    @Test
    void copiesReserveSpaceForOldVersions() {
        Cut cut = new Cut(new SnapshotId(3), new Position(1, 4));
        client.append(
                M1,
                new JournalRecord.ResyncStart(new Position(2, 8), new BlockSet(), List.of(cut)));
        PageImage image =
                new PageImage(
                        1,
                        new int[] {5},
                        new long[] {3},
                        new byte[] {PageImage.DATA},
                        payload(5, 1));
        client.append(M1, new JournalRecord.CopyPage(image));
        StoreAnswer answer = client.settle(M1, new StoreRequest.ListCuts());
        assertEquals(0, assertInstanceOf(StoreAnswer.Cuts.class, answer).nextBytes());
    }

    /** Raising the format version would needlessly lock out older software. */
    @Test
    void aSnapshotThatIsRefusedLeavesTheDeviceAsItWas() throws IOException {
        BlockSet stale = new BlockSet();
        for (long page = 0; page < 60_000; page++) {
            stale.add(range(page * 256, 1));
        }
        MirrorId large = new MirrorId(9);
        client.create(large, 6, 60_000L * 256);
        Cut cut = new Cut(new SnapshotId(3), new Position(1, 4));
        JournalRecord start =
                new JournalRecord.ResyncStart(new Position(2, 8), stale, List.of(cut));
        assertEquals(
                ErrorCode.INVALID, client.failed(large, new StoreRequest.Append(start)).code());
        byte[] table = Files.readAllBytes(directory.resolve(DeviceTable.NAME + "-a"));
        assertEquals(DeviceTable.VERSION, table[Integer.BYTES]);
    }

    @Test
    void deletesSnapshotsThatAreNotInTheKeepList() {
        client.done(M1, write(1, 1, 10, payload(1, 1)));
        Cut one = cut(1, 2);
        client.done(M1, write(1, 3, 10, payload(2, 1)));
        Cut two = cut(2, 4);
        client.done(M1, write(1, 5, 10, payload(3, 1)));
        Cut three = cut(3, 6);
        client.done(
                M1, new StoreRequest.KeepSnapshots(Set.of(new SnapshotId(2)), KnownIds.below(3)));
        for (int i = 0; i < 2; i++) {
            assertEquals(List.of(two, three), cuts());
            assertEquals(payload(2, 1), read(two, range(10, 1)));
            assertEquals(
                    ErrorCode.NOT_FOUND,
                    client.failed(M1, new StoreRequest.ReadAsOf(one, range(10, 1))).code());
            reopen();
        }
    }

    @Test
    void oneQueryCoversAnExtentWithLittleData() {
        int blocks = 1 << 22;
        int zeroed = 1 << 16;
        Cut before = new Cut(new SnapshotId(1), new Position(1, 2));
        Cut after = new Cut(new SnapshotId(2), new Position(1, 4));
        client.done(
                Samples.M2,
                new StoreRequest.Create(
                        Samples.label(6, blocks, ZeroRule.SKIP_ZEROED_AND_UNWRITTEN)));
        List<Change> changes =
                List.of(
                        new Change.Data(range(9000, 1), Payload.of(new byte[Blocks.SIZE])),
                        new Change.Snapshot(before.snapshot()),
                        new Change.Zero(range(0, zeroed), false),
                        new Change.Snapshot(after.snapshot()));
        for (int i = 0; i < changes.size(); i++) {
            client.done(Samples.M2, write(1, i + 1, changes.get(i), 0));
        }
        BlockRange all = range(0, blocks);
        BlockRuns old =
                new BlockRuns.Builder()
                        .add(PageImage.ABSENT, 9000)
                        .add(PageImage.DATA, 1)
                        .add(PageImage.ABSENT, blocks - 9001)
                        .build();
        BlockRuns now =
                new BlockRuns.Builder()
                        .add(PageImage.ZERO, zeroed)
                        .add(PageImage.ABSENT, blocks - zeroed)
                        .build();
        Map.of(
                        RunQuery.current(all),
                        now.replace(PageImage.ABSENT, PageImage.HOLE),
                        new RunQuery(all, Optional.of(before), OptionalLong.empty()),
                        old,
                        new RunQuery(all, Optional.of(before), OptionalLong.of(0)),
                        old,
                        new RunQuery(all, Optional.of(after), OptionalLong.of(2)),
                        now,
                        new RunQuery(all, Optional.of(after), OptionalLong.of(4)),
                        BlockRuns.of(PageImage.ABSENT, blocks))
                .forEach((query, runs) ->
                        assertEquals(
                                new StoreAnswer.Runs(runs),
                                client.settle(Samples.M2, new StoreRequest.ListRuns(query)),
                                query::toString));
    }
}
