package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A snapshot is read from whichever mirror has it. */
final class SnapshotReaderTest implements SnapshotReader.Port {

    private static final long NUMBER = 17;
    private static final ExtentId EXTENT = new ExtentId(1);
    private static final MirrorId AWAY = new MirrorId(1);
    private static final MirrorId LOCAL = new MirrorId(2);
    private static final MirrorId STALE = new MirrorId(3);
    private static final ServerId SELF = server(LOCAL);

    private static final SnapshotRow SNAPSHOT =
            new SnapshotRow(
                    new SnapshotId(9),
                    new VolumeId(1),
                    "monday",
                    1 << 20,
                    0,
                    List.of(new ExtentCut(EXTENT, 2, 40)));

    private final List<ToMirror> sent = new ArrayList<>();
    private final Set<ServerId> down = new HashSet<>();
    private final Set<DeviceId> slow = new HashSet<>();
    private final SnapshotReader reader =
            new SnapshotReader(view(List.of(SNAPSHOT)), SNAPSHOT, SELF, NUMBER, this);
    private byte @Nullable [] read;
    private @Nullable ErrorCode failure;
    private int refreshed;
    private long now;

    private static ServerId server(MirrorId mirror) {
        return new ServerId("s" + mirror);
    }

    private static VolumeView view(List<SnapshotRow> snapshots) {
        return view(snapshots, 0, List.of(new EpochStart(1, 1)));
    }

    private static VolumeView view(
            List<SnapshotRow> snapshots, long lossy, List<EpochStart> history) {
        ExtentRow extent =
                new ExtentRow(
                        EXTENT,
                        new VolumeId(1),
                        0,
                        List.of(AWAY, LOCAL, STALE),
                        List.of(AWAY, LOCAL),
                        1,
                        history,
                        lossy,
                        0,
                        List.of(),
                        0,
                        List.of(),
                        FlushedPosition.NONE,
                        List.of(),
                        LossHistory.NONE,
                        Optional.empty());
        Map<MirrorId, LocationRow> locations = new HashMap<>();
        for (MirrorId mirror : extent.mirrors()) {
            DeviceId device = new DeviceId(new UUID(0, mirror.value()));
            locations.put(mirror, new LocationRow(mirror, EXTENT, server(mirror), device));
        }
        VolumeRow volume = TestValues.volume(extent, 1 << 20, new VolumePolicy(3, 1));
        return new VolumeView(
                volume, List.of(extent), locations, Map.of(), snapshots, List.of(), false);
    }

    private void read(long offset, int length) {
        new SnapshotAccess(reader, BlockCipher.NONE)
                .read(offset, length, Reply.of(bytes -> read = bytes, (code, _) -> failure = code));
    }

    private ToMirror last() {
        return sent.getLast();
    }

    private void answer(MirrorReply reply) {
        reader.received(new FromMirror(last().mirror(), 0, NUMBER, reply));
    }

    private long id() {
        return ((MirrorRequest.ReadAsOf) last().request()).id();
    }

    private void absent() {
        answer(new MirrorReply.Absent(id(), ErrorCode.NOT_FOUND, "no such cut"));
    }

    private void pass(Duration time) {
        now += time.toNanos();
        reader.tick();
    }

    @Test
    void prefersTheLocalMirrorAndReturnsTheRequestedBytes() {
        read(Blocks.SIZE - 2, 4);
        assertEquals(LOCAL, last().mirror());
        assertEquals(0, last().epoch());
        byte[] two = new byte[2 * Blocks.SIZE];
        two[Blocks.SIZE - 2] = 1;
        two[Blocks.SIZE - 1] = 2;
        two[Blocks.SIZE] = 3;
        two[Blocks.SIZE + 1] = 4;
        answer(new MirrorReply.Blocks(id(), Payload.of(two)));
        assertArrayEquals(new byte[] {1, 2, 3, 4}, read);
    }

    @Test
    void isIdleOnlyWithoutQueriesInFlightOrWaiting() {
        assertTrue(reader.idle());
        read(0, 1);
        assertFalse(reader.idle());
        absent();
        absent();
        absent();
        assertFalse(reader.idle(), "the query waits for its retry");
        pass(Duration.ofMillis(100));
        answer(new MirrorReply.Blocks(id(), Payload.zeros(1)));
        assertTrue(reader.idle());
    }

    @Test
    void aSlowDeviceIsTheLastOfTheInSyncMirrors() {
        slow.add(new DeviceId(new UUID(0, LOCAL.value())));
        read(0, 1);
        assertEquals(AWAY, last().mirror());
        absent();
        assertEquals(LOCAL, last().mirror());
    }

    @Test
    void fallsBackToAMirrorThatIsOutOfSync() {
        read(0, 1);
        absent();
        assertEquals(AWAY, last().mirror());
        absent();
        assertEquals(STALE, last().mirror());
        answer(new MirrorReply.Blocks(id(), Payload.zeros(1)));
        assertArrayEquals(new byte[1], read);
    }

    @Test
    void aRangeThatIsDamagedInDifferentBlocksOnEachMirrorIsAssembled() {
        down.add(server(STALE));
        Payload content = DamagedReadsTest.numbered(5);
        read(0, content.bytes().length);
        answerWithDamage(content, Map.of(LOCAL, 3L, AWAY, 4L));
        assertArrayEquals(content.bytes(), read);
    }

    @Test
    void aRangeWithABlockThatIsDamagedOnAllMirrorsFails() {
        Payload content = DamagedReadsTest.numbered(5);
        read(0, content.bytes().length);
        answerWithDamage(content, Map.of(LOCAL, 3L, AWAY, 3L, STALE, 3L));
        assertEquals(ErrorCode.CORRUPT, failure);
        assertTrue(reader.idle());
    }

    private void answerWithDamage(Payload content, Map<MirrorId, Long> damaged) {
        for (int answered = 0; answered < sent.size(); answered++) {
            BlockRange range = ((MirrorRequest.ReadAsOf) last().request()).range();
            answer(
                    range.overlaps(new BlockRange(damaged.getOrDefault(last().mirror(), 99L), 1))
                            ? new MirrorReply.Absent(id(), ErrorCode.CORRUPT, "damaged")
                            : new MirrorReply.Blocks(
                                    id(), content.slice((int) range.first(), range.count())));
        }
    }

    @Test
    void aSecondMirrorIsQueriedWhenTheFirstHangs() {
        read(0, 1);
        pass(Duration.ofMillis(1100));
        assertEquals(AWAY, last().mirror());
    }

    @Test
    void aReadThatHasTimedOutIsNotAnsweredWhenTheMirrorResumes() {
        down.addAll(List.of(server(AWAY), server(STALE)));
        read(0, 1);
        pass(Duration.ofSeconds(21));
        assertEquals(ErrorCode.UNAVAILABLE, failure);

        answer(new MirrorReply.Blocks(id(), Payload.zeros(1)));

        assertArrayEquals(null, read);
    }

    @Test
    void aReadOfADeletedSnapshotIsNotAnsweredAgainEither() {
        down.addAll(List.of(server(AWAY), server(STALE)));
        read(0, 1);
        reader.view(Optional.empty());
        pass(Duration.ofMillis(1100));
        assertEquals(ErrorCode.NOT_FOUND, failure);

        answer(new MirrorReply.Blocks(id(), Payload.zeros(1)));

        assertArrayEquals(null, read);
    }

    private static final int PAGES = 12;

    /** Returns a reader on a server without a mirror, for a snapshot with three in-sync mirrors. */
    private SnapshotReader remoteReader() {
        SnapshotRow large = SNAPSHOT.withSize(PAGES << 20);
        VolumeView small = view(List.of(large));
        ExtentRow extent = small.extents().getFirst();
        VolumeRow volume = TestValues.volume(extent, PAGES << 20, new VolumePolicy(3, 1));
        VolumeView view =
                new VolumeView(
                        volume,
                        List.of(extent.withInSync(extent.mirrors())),
                        small.locations(),
                        Map.of(),
                        List.of(large),
                        List.of(),
                        false);
        return new SnapshotReader(view, large, new ServerId("other"), NUMBER, this);
    }

    private void readPage(SnapshotReader from, int page) {
        from.read(
                (long) page * Blocks.PER_PAGE,
                1,
                Reply.then(_ -> {}, new CoordinatorFixture.Outcome()));
    }

    private void answerLast(SnapshotReader to) {
        to.received(
                new FromMirror(
                        last().mirror(),
                        0,
                        NUMBER,
                        new MirrorReply.Blocks(id(), Payload.zeros(1))));
    }

    private List<Long> readsPerMirror() {
        return List.of(AWAY, LOCAL, STALE).stream()
                .map(mirror -> sent.stream().filter(to -> to.mirror().equals(mirror)).count())
                .toList();
    }

    @Test
    void sequentialReadsSpreadOverRemoteMirrors() {
        SnapshotReader remote = remoteReader();
        for (int page = 0; page < PAGES; page++) {
            readPage(remote, page);
            answerLast(remote);
        }
        assertEquals(List.of(4L, 4L, 4L), readsPerMirror());
    }

    @Test
    void concurrentReadsOfOnePageGoToTheLeastBusyMirror() {
        SnapshotReader remote = remoteReader();
        for (int i = 0; i < 6; i++) {
            readPage(remote, 0);
        }
        assertEquals(List.of(2L, 2L, 2L), readsPerMirror());
    }

    @Test
    void aMirrorThatHungIsAvoidedForAWhile() {
        SnapshotReader remote = remoteReader();
        readPage(remote, 0);
        MirrorId hung = last().mirror();
        now += Duration.ofMillis(1100).toNanos();
        remote.tick();
        answerLast(remote);
        assertEquals(1, refreshed, "it may have been moved");

        readPage(remote, 0);
        assertNotEquals(hung, last().mirror());
        answerLast(remote);

        now += Duration.ofSeconds(10).toNanos();
        remote.tick();
        readPage(remote, 0);
        assertEquals(hung, last().mirror());
    }

    @Test
    void brokenLinkSendsReadsElsewhere() {
        read(0, 1);
        down.add(SELF);
        reader.linked(SELF, false);
        assertEquals(AWAY, last().mirror());
    }

    @Test
    void aReadIsRetriedUntilTheSnapshotIsKnownToBeDeleted() {
        read(0, 1);
        absent();
        absent();
        absent();
        assertEquals(3, sent.size());
        refreshed = 0;
        pass(Duration.ofMillis(100));
        assertEquals(1, refreshed);
        assertEquals(4, sent.size());
        reader.view(Optional.of(view(List.of())));
        absent();
        absent();
        absent();
        pass(Duration.ofMillis(100));
        assertEquals(ErrorCode.NOT_FOUND, failure);
        assertTrue(reader.gone());
    }

    /** This happens after an override. A reader of a clone must not wait for ever. */
    @Test
    void dataMissingOnAllMirrorsIsReportedAsLost() {
        read(0, 1);
        for (int i = 0; i < 3; i++) {
            absent();
        }
        pass(Duration.ofSeconds(19));
        for (int i = 0; i < 3; i++) {
            absent();
        }
        assertEquals(null, failure);
        pass(Duration.ofSeconds(2));
        assertEquals(ErrorCode.CORRUPT, failure);
    }

    @Test
    void dataOnAnUnreachableMirrorIsNotReportedAsLost() {
        down.add(server(STALE));
        read(0, 1);
        absent();
        absent();
        pass(Duration.ofSeconds(21));
        assertEquals(ErrorCode.UNAVAILABLE, failure);
    }

    private List<Allocation> changes(long epoch, long seq) {
        List<Allocation> found = new ArrayList<>();
        reader.changes(
                new SnapshotMark(new VolumeId(1), 0, List.of(new SnapshotMark.Place(epoch, seq))),
                reader,
                0,
                4 * Blocks.SIZE,
                Reply.of(found::addAll, (code, _) -> failure = code));
        if (!sent.isEmpty()
                && last().request() instanceof MirrorRequest.ListRuns list
                && list.query().after().isPresent()) {
            assertEquals(seq, list.query().after().getAsLong());
            answer(
                    new MirrorReply.Runs(
                            list.id(),
                            BlockRuns.of(
                                    new byte[] {
                                        PageImage.ABSENT,
                                        PageImage.DATA,
                                        PageImage.HOLE,
                                        PageImage.ABSENT
                                    })));
        } else if (!sent.isEmpty() && last().request() instanceof MirrorRequest.ListRuns all) {
            answer(
                    new MirrorReply.Runs(
                            all.id(),
                            BlockRuns.of(
                                    new byte[] {
                                        PageImage.DATA,
                                        PageImage.DATA,
                                        PageImage.ABSENT,
                                        PageImage.ZERO
                                    })));
        }
        return found;
    }

    @Test
    void listsChangesSinceAMarkWithoutReadingBlocks() {
        assertEquals(
                List.of(
                        new Allocation(Blocks.SIZE, Allocation.Kind.HOLE),
                        new Allocation(Blocks.SIZE, Allocation.Kind.DATA),
                        new Allocation(Blocks.SIZE, Allocation.Kind.ZERO),
                        new Allocation(Blocks.SIZE, Allocation.Kind.HOLE)),
                changes(1, 30));
    }

    /** An override continued from change 20, so the mark's later changes are unknown. */
    @Test
    void whereAPartOfTheHistoryWasLostAllCountsAsChanged() {
        List<EpochStart> history = List.of(new EpochStart(1, 1), new EpochStart(2, 21));
        reader.view(Optional.of(view(List.of(SNAPSHOT), 1, history)));
        read(0, 1);
        List<Allocation> all =
                List.of(
                        new Allocation(2 * Blocks.SIZE, Allocation.Kind.DATA),
                        new Allocation(2 * Blocks.SIZE, Allocation.Kind.ZERO));
        assertEquals(all, changes(1, 30));
        assertEquals(4, changes(1, 20).size());
        assertEquals(4, changes(2, 30).size());
    }

    /** Old epochs are merged in the history. That matters only if writes were lost. */
    @Test
    void theFirstEpochsMayBeForgotten() {
        reader.view(Optional.of(view(List.of(SNAPSHOT), 0, List.of(new EpochStart(9, 1)))));
        assertEquals(4, changes(1, 30).size());
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public boolean linked(ServerId server) {
        return !down.contains(server);
    }

    @Override
    public void send(ServerId server, ToMirror message) {
        sent.add(message);
    }

    @Override
    public void refresh() {
        refreshed++;
    }

    @Override
    public boolean slow(DeviceId device) {
        return slow.contains(device);
    }
}
