package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.SpaceDemand.RefusedCopy;
import io.ashlar.metadata.model.SpaceLimits;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a device limits resyncs, and how it keeps the space that rewrites have reserved. */
final class SpaceAdmissionTest {

    private static final int BLOCKS = 32;
    private static final long BYTES = BLOCKS << 12;
    private static final long MIB = 1 << 20;

    /** The margin of a device of 32 MiB. */
    private static final long MARGIN = MIB;

    private final Map<MirrorId, Long> seqs = new HashMap<>();
    private final Map<MirrorId, Long> ends = new HashMap<>();
    private BenchDevice device;
    private int copiedPages;

    @BeforeEach
    void open() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 32 * MIB, 1 << 20);
        device = BenchDevice.firstBoot(disk, BenchDevice.LARGE);
        device.create(M1, 1, 1 << 16);
        device.create(M2, 2, 1 << 16);
    }

    /** Returns false if the device has no space for the request. */
    private boolean stored(MirrorId mirror, StoreRequest request) {
        if (device.settle(mirror, request) instanceof StoreAnswer.Failed failed) {
            assertEquals(ErrorCode.NO_SPACE, failed.code());
            return false;
        }
        return true;
    }

    private boolean change(MirrorId mirror, Change change) {
        long seq = seqs.getOrDefault(mirror, 0L);
        boolean stored = stored(mirror, Samples.write(1, seq + 1, change, seq));
        seqs.put(mirror, stored ? seq + 1 : seq);
        return stored;
    }

    /** Writes to a mirror's next unwritten blocks. */
    private boolean write(MirrorId mirror) {
        long end = ends.getOrDefault(mirror, 0L);
        boolean stored = change(mirror, Samples.data(end, payload(end, BLOCKS)));
        ends.put(mirror, stored ? end + BLOCKS : end);
        return stored;
    }

    /** Writes as a coordinator does, which checks the reported space, and returns the bytes. */
    private long writeUpTo(MirrorId mirror, long bytes) {
        long written = 0;
        for (; written < bytes && room(mirror) >= BYTES + 4096; written += BYTES) {
            assertTrue(write(mirror));
        }
        return written;
    }

    private void discardAll(MirrorId mirror) {
        int blocks = Math.toIntExact(ends.getOrDefault(mirror, 0L));
        assertTrue(change(mirror, new Change.Zero(range(0, blocks), true)));
        assertTrue(change(mirror, new Change.Zero(range(0, 1), true))); // commits the discard
        ends.remove(mirror);
    }

    private long room(MirrorId mirror) {
        return device.admission().roomBytes(mirror);
    }

    private static MirrorReservation reservation(MirrorId mirror, long total, long remaining) {
        return new MirrorReservation(Samples.DEVICE, mirror, total, remaining);
    }

    private void reserve(long total, long remaining) {
        device.admission().reserve(List.of(reservation(M2, total, remaining)));
    }

    private void startResync() {
        startResync(range(0, 1 << 16));
    }

    private void startResync(BlockRange missed) {
        Position start = new Position(1, seqs.getOrDefault(M2, 0L));
        BlockSet stale = TestValues.blocks(missed);
        device.append(M2, new JournalRecord.ResyncStart(start, stale, List.of()));
    }

    private boolean copy(int page) {
        return stored(M2, Samples.copy(page, BLOCKS));
    }

    /** Copies pages until one is refused, and returns the free space that is left. */
    private long copyUntilRefused() {
        while (copy(copiedPages)) {
            copiedPages++;
        }
        return device.roomBytes();
    }

    private SpaceLimits limits() {
        return new SpaceLimits(device.device().segments.liveBytes() + device.roomBytes());
    }

    private static void assertNear(long expected, long actual) {
        assertTrue(Math.abs(expected - actual) <= 2 * BYTES, actual + " is not near " + expected);
    }

    @Test
    void aFirstCopyStopsAtTheHeadroomAndResumesWhenThereIsSpace() {
        writeUpTo(M1, 12 * MIB);
        startResync();

        assertNear(limits().headroomBytes() + BYTES, copyUntilRefused());
        assertEquals(List.of(new RefusedCopy(M2, true)), device.admission().refusedCopies());
        assertTrue(copy(0), "a page that replaces another needs no space");
        startResync();
        assertFalse(copy(copiedPages), "a resync that starts again is still the first copy");

        discardAll(M1);
        assertTrue(copy(copiedPages));
        assertEquals(List.of(), device.admission().refusedCopies());
    }

    @Test
    void aReturningMirrorMayUseTheHeadroomOnlyWhileWritesWaitForIt() {
        writeUpTo(M1, 12 * MIB);
        assertTrue(write(M2));
        startResync();
        assertNear(limits().headroomBytes() + BYTES, copyUntilRefused());

        device.admission().exempt(M2::equals);

        assertTrue(copyUntilRefused() < BYTES);
        assertEquals(List.of(new RefusedCopy(M2, false)), device.admission().refusedCopies());
    }

    @Test
    void anAwaitedMirrorCatchesUpOnANearlyFullDeviceWithSnapshots() {
        device.admission().exempt(M2::equals);
        writeUpTo(M1, 12 * MIB);
        assertTrue(change(M1, new Change.Snapshot(new SnapshotId(1))));
        assertTrue(write(M2));
        startResync();

        assertTrue(copyUntilRefused() < BYTES);
    }

    @Test
    void aMirrorThatMissedLittleReturnsToADeviceThatClientsHaveNearlyFilled() {
        assertTrue(write(M2));
        writeUpTo(M1, device.roomBytes() - limits().headroomBytes() * 3 / 4);
        startResync();

        assertTrue(copy(1));
    }

    @Test
    void aMirrorThatMissedLittleReturnsToADeviceThatIsFilledUpToItsHeadroom() {
        assertTrue(write(M2));
        startResync(range(256, BLOCKS));
        while (device.roomBytes() >= limits().headroomBytes() + BYTES * 3 / 4) {
            assertTrue(write(M1));
        }

        assertTrue(copy(1));
    }

    @Test
    void aCopyLeavesTheReservedSpace() {
        device.admission().reserve(List.of(reservation(M1, 12 * MIB, 12 * MIB)));
        startResync();

        assertNear(12 * MIB + limits().headroomBytes() + BYTES, copyUntilRefused());
    }

    @Test
    void aRewriteGetsItsSpaceWhateverOthersWrite() {
        reserve(8 * MIB, 8 * MIB);
        writeUpTo(M1, Long.MAX_VALUE);
        assertTrue(write(M1), "a write that was in flight uses the margin");

        assertEquals(8 * MIB, writeUpTo(M2, 8 * MIB));
    }

    @Test
    void aWriterThatIgnoresItsFreeSpaceIsRefusedAfterTheMargin() {
        reserve(100 * MIB, 100 * MIB);
        assertEquals(0, room(M1));

        long written = 0;
        while (write(M1)) {
            written += BYTES;
        }
        assertNear(MARGIN, written);
        discardAll(M1);

        device.admission().reserve(List.of());
        assertTrue(write(M1));
    }

    @Test
    void whatARewriteHasWrittenDoesNotCountTwice() {
        reserve(8 * MIB, 8 * MIB);
        long others = room(M1);

        writeUpTo(M2, 4 * MIB);
        reserve(8 * MIB, 7 * MIB); // the rewrite reports its progress late

        assertNear(others, room(M1));
    }

    @Test
    void whatARewriteDiscardsStaysReserved() {
        reserve(8 * MIB, 8 * MIB);
        writeUpTo(M2, 6 * MIB);
        writeUpTo(M1, Long.MAX_VALUE);

        discardAll(M2);
        writeUpTo(M1, Long.MAX_VALUE);

        assertEquals(8 * MIB, writeUpTo(M2, 8 * MIB));
    }

    @Test
    void replacedDataStaysReservedBeforeTheRewriteReportsItsDiscard() {
        writeUpTo(M2, 8 * MIB);
        reserve(8 * MIB, 0);
        long others = room(M1);

        discardAll(M2);
        reserve(8 * MIB, 0);

        assertNear(others, room(M1));
    }

    /** Event loops read the free space at any time, also in the middle of a batch. */
    @Test
    void aDiscardInProgressTakesNoSpaceFromOthers() {
        writeUpTo(M2, 12 * MIB);
        reserve(12 * MIB, 0);
        long others = room(M1);
        long seq = seqs.getOrDefault(M2, 0L);
        Change discard = new Change.Zero(range(0, 12 * Blocks.PER_PAGE), true);

        device.ask(M2, Samples.write(1, seq + 1, discard, seq));
        assertNear(others, room(M1));
        device.flush();
        assertNear(others, room(M1));
    }

    @Test
    void reservationsBeyondTheFreeSpaceDoNotBlockEachOther() {
        device.admission()
                .reserve(List.of(reservation(M1, 100 * MIB, 100 * MIB), reservation(M2, MIB, MIB)));

        assertEquals(MIB - BYTES, writeUpTo(M2, MIB - BYTES));
        assertEquals(MIB, writeUpTo(M1, MIB));
    }

    @Test
    void devicesThatOvercommitOneFileSystemAreNotOtherFiles() throws IOException {
        Optional<FileStore> disk = Optional.of(Files.getFileStore(Path.of(".")));
        FileSystemShare first = new FileSystemShare(disk, 900, 500);

        assertTrue(
                first.isOvercommitted(List.of(first, new FileSystemShare(disk, 900, 480)), 1000));
        assertFalse(
                first.isOvercommitted(List.of(first, new FileSystemShare(disk, 900, 300)), 1000));
        assertFalse(
                first.isOvercommitted(
                        List.of(first, new FileSystemShare(Optional.empty(), 900, 480)), 1000));
        FileSystemShare fitting = new FileSystemShare(disk, 990, 970);
        assertFalse(fitting.isOvercommitted(List.of(fitting), 1000));
    }
}
