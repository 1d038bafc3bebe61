package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The resyncs of large volumes take turns, so that their lists need bounded memory. */
final class ResyncMemoryTest {

    private static final int EXTENT_PAGES = 16384;
    private static final int AT_ONCE = 6;

    private final ListPermits permits = new ListPermits();
    private final List<LargeVolume> volumes = new ArrayList<>();
    private long now;

    private static BlockSet blocks(int pages, int inEach) {
        BlockSet blocks = new BlockSet();
        for (long page = 0; page < pages; page++) {
            blocks.add(new BlockRange(page * Blocks.PER_PAGE, inEach));
        }
        return blocks;
    }

    private LargeVolume volume(int targetDisk, int extents, BlockSet written) {
        volumes.add(new LargeVolume(permits, targetDisk, extents, written, new VolumePolicy(2, 1)));
        return volumes.getLast();
    }

    private LargeVolume full(int targetDisk, int extents) {
        return volume(targetDisk, extents, blocks(EXTENT_PAGES, Blocks.PER_PAGE));
    }

    private void step(int roundTrips) {
        now += 100_000_000;
        volumes.forEach(volume -> volume.step(now, roundTrips));
    }

    private void pass(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            step(3);
        }
    }

    @Test
    void aTebibyteCopiesAFewExtentsAtATimeAndReportsAllThatIsLeft() {
        LargeVolume volume = full(1, 64);
        pass(4);

        assertEquals(AT_ONCE, volume.stale.size());
        assertEquals(64 - AT_ONCE, permits.waiting());
        long started = volume.stale.values().stream().mapToLong(BlockSet::size).sum();
        assertEquals(
                started + (64L - AT_ONCE) * EXTENT_PAGES * Blocks.PER_PAGE,
                volume.coordinator.redundancy().blocksToCopy());
    }

    @Test
    void allVolumesFinishWithinOneLimit() {
        volume(1, 5, blocks(EXTENT_PAGES, 1));
        volume(2, 4, blocks(EXTENT_PAGES, 1));
        for (int i = 0; i < 500; i++) {
            step(500);
            int pages =
                    volumes.stream()
                            .flatMap(volume -> volume.stale.values().stream())
                            .mapToInt(BlockSet::pageCount)
                            .sum();
            assertTrue(pages <= AT_ONCE * EXTENT_PAGES, pages + " pages");
        }
        for (LargeVolume volume : volumes) {
            assertTrue(volume.complete());
            assertTrue(volume.stale.values().stream().allMatch(BlockSet::isEmpty));
            assertFalse(volume.coordinator.awaitsResync());
        }
    }

    @Test
    void aLongQueueIsServedToItsEnd() {
        LargeVolume volume = volume(1, 300, blocks(1, 1));
        pass(15);

        assertTrue(volume.complete());
    }

    @Test
    void aShortResyncDoesNotWaitForLongOnes() {
        full(1, 12);
        pass(1);
        LargeVolume neighbour = volume(1, 1, blocks(100, 1));
        pass(8);

        assertTrue(neighbour.complete());
    }

    @Test
    void aHungDiskHoldsUpOnlyItsOwnResyncs() {
        LargeVolume hung = full(1, 20);
        hung.hangs = MirrorRequest.ReadImage.class::isInstance;
        pass(2);
        LargeVolume other = full(2, 1);
        pass(2);
        assertTrue(other.coordinator.awaitsResync(), "it keeps its lease");
        assertFalse(other.coordinator.resyncing(), "it claims no bandwidth");

        pass(30);
        assertEquals(1, other.stale.size());
        assertEquals(AT_ONCE, hung.stale.size());
    }

    @Test
    void listingsThatHangHoldUpOnlyTheirOwnDisk() {
        full(1, 64).hangs = MirrorRequest.ListChanged.class::isInstance;
        pass(1);
        LargeVolume other = volume(2, 1, blocks(1, 1));
        pass(3);

        assertTrue(other.complete());
        assertEquals(64 - AT_ONCE, permits.waiting());
    }

    @Test
    void permitsReturnWhenTheLinkOrTheEpochEndsAndAreSharedAmongVolumes() {
        LargeVolume first = full(1, 8);
        pass(1);
        LargeVolume second = full(1, 9);
        LargeVolume third = full(1, 10);
        pass(2);
        first.coordinator.link(LargeVolume.TARGET, false);
        pass(1);
        assertEquals(
                List.of(AT_ONCE / 2, AT_ONCE / 2),
                List.of(second.stale.size(), third.stale.size()));

        second.coordinator.resign("deleted");
        pass(1);
        assertEquals(AT_ONCE, third.stale.size());
    }

    @Test
    void aBusyTargetIsAskedLessAndLessOften() {
        LargeVolume volume = volume(1, 1, blocks(100, 1));
        volume.busy = true;
        pass(20);
        assertEquals(4, volume.listings);
        assertTrue(volume.coordinator.awaitsResync());

        volume.busy = false;
        pass(20);
        assertTrue(volume.complete());
    }

    @Test
    void retirementChecksTakeTurns() {
        LargeVolume volume =
                new LargeVolume(permits, 1, 20, blocks(EXTENT_PAGES, 1), new VolumePolicy(1, 1));
        volumes.add(volume);
        pass(2);
        assertEquals(AT_ONCE, volume.listings);

        for (int i = 0; i < 100; i++) {
            step(2000);
        }
        assertFalse(volume.coordinator.resyncing());
        assertEquals(20, volume.listings);
    }

    @Test
    void resyncsForWhichWritesWaitHaveALimitOfTheirOwn() {
        full(1, 12);
        pass(1);
        volumes.add(
                new LargeVolume(
                        permits,
                        1,
                        8,
                        blocks(EXTENT_PAGES, Blocks.PER_PAGE),
                        new VolumePolicy(2, 1).withMinCopies(2)));
        pass(2);

        assertEquals(AT_ONCE, volumes.getLast().stale.size());
    }

    private LargeVolume withTwoCopies(int extents) {
        volumes.add(
                new LargeVolume(
                        permits,
                        1,
                        extents,
                        blocks(EXTENT_PAGES, Blocks.PER_PAGE),
                        new VolumePolicy(3, 1).withMinCopies(1)));
        return volumes.getLast();
    }

    @Test
    void extentsWithOneCopyGoBeforeThoseThatHaveWaitedLonger() {
        LargeVolume running = full(1, AT_ONCE);
        pass(1);
        LargeVolume safer = withTwoCopies(7);
        pass(1);
        LargeVolume endangered = full(1, 8);
        pass(1);
        running.coordinator.resign("deleted");
        pass(1);
        assertEquals(List.of(0, AT_ONCE), List.of(safer.stale.size(), endangered.stale.size()));
    }

    @Test
    void anExtentThatLosesACopyWhileItWaitsMovesForward() {
        LargeVolume running = full(1, AT_ONCE);
        pass(1);
        LargeVolume safer = withTwoCopies(7);
        LargeVolume endangered = withTwoCopies(8);
        pass(2);
        endangered.coordinator.link(LargeVolume.SECOND, false);
        pass(2);
        running.coordinator.resign("deleted");
        pass(1);
        assertEquals(List.of(0, AT_ONCE), List.of(safer.stale.size(), endangered.stale.size()));
    }

    @Test
    void holesCostNextToNothingOfTheBudget() {
        LargeVolume volume = volume(1, 1, blocks(60, Blocks.PER_PAGE));
        volume.budget.rate(1 << 20, now);
        pass(5);
        assertTrue(volume.complete());
    }

    @Test
    void anExtentWhoseReadsHangDoesNotUseUpTheBudgetOfTheNext() {
        LargeVolume volume = volume(1, 2, blocks(20, Blocks.PER_PAGE));
        volume.unreadable = new MirrorId(1)::equals;
        volume.budget.rate(1 << 20, now);
        pass(30);
        assertEquals(1, volume.coordinator.redundancy().missing());
    }

    @Test
    void retirementChecksCountAmongTheCopiesInFlight() {
        LargeVolume volume = new LargeVolume(permits, 1, 4, blocks(20, 1), new VolumePolicy(1, 1));
        volumes.add(volume);
        step(3);
        step(3);
        assertEquals(4, volume.budget.resyncs());
        pass(3);
        assertEquals(0, volume.budget.resyncs());
    }

    /** Each extent is trimmed, except for its first page. */
    private LargeVolume trimmed(int extents, int mirrors) {
        LargeVolume volume =
                new LargeVolume(
                        permits,
                        1,
                        extents,
                        blocks(EXTENT_PAGES, Blocks.PER_PAGE),
                        new VolumePolicy(mirrors, 1));
        volume.zeros =
                IntStream.range(0, 64)
                        .mapToObj(i ->
                                i == 0
                                        ? new ZeroRun(1, 255, 1, true)
                                        : new ZeroRun(256 * i, 256, 2, true))
                        .toList();
        volumes.add(volume);
        return volume;
    }

    @Test
    void zeroRunsAreNeitherReadNorReportedAsLeft() {
        LargeVolume volume = trimmed(64, 2);
        for (int i = 0; i < 200; i++) {
            step(1);
            assertTrue(volume.coordinator.redundancy().blocksToCopy() <= 64 * Blocks.PER_PAGE);
        }
        assertTrue(volume.complete());
        assertTrue(volume.stale.values().stream().allMatch(BlockSet::isEmpty));
        assertTrue(volume.pagesRead <= 3 * 64, volume.pagesRead + " reads");
    }

    @Test
    void aRetirementCheckSkipsZeroRuns() {
        LargeVolume volume = trimmed(2, 1);
        pass(2);
        assertFalse(volume.coordinator.resyncing());
        assertEquals(2, volume.pagesRead);
    }

    @Test
    void aPageThatChangesWhileTheRunsAreListedIsNotCopiedAsZeros() {
        LargeVolume volume = trimmed(1, 2);
        while (volume.listings == 0) {
            step(1);
        }
        volume.coordinator.zero(
                300L * Blocks.PER_PAGE, 1, false, false, new CoordinatorFixture.Outcome());
        pass(1);
        assertEquals(
                List.of(List.of(300)),
                volume.stale.values().stream().map(BlockSet::pages).toList());
    }
}
