package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.DeviceClient.assertFull;
import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.state.TailIndex;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the free space that a device reports, and which records it accepts when nearly full (P8).
 */
final class FullDeviceTest {

    private static final int BLOCKS = 32;
    private static final long BYTES = BLOCKS << 12;
    private static final int COPIED = 128;
    private static final long MARGIN = 1 << 20; // of 32 MiB

    private BenchDevice device;
    private long seq;

    @BeforeEach
    void open() throws IOException {
        open(1 << 20);
    }

    private void open(int segmentBytes) throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 32L << 20, segmentBytes);
        device = BenchDevice.firstBoot(disk, BenchDevice.LARGE);
        device.create(M1, 1, 1 << 16);
        device.create(M2, 2, 1 << 16);
    }

    /** Writes to the next unwritten blocks of the first mirror. */
    private StoreAnswer writeOn() {
        return writeOn(BLOCKS);
    }

    private StoreAnswer writeOn(int blocks) {
        Change change = Samples.data(seq * blocks, payload(seq, blocks));
        StoreAnswer answer = device.settle(M1, Samples.write(1, seq + 1, change, seq));
        seq += answer instanceof StoreAnswer.Done ? 1 : 0;
        return answer;
    }

    private void fill() {
        while (device.roomBytes() > 0) {
            assertInstanceOf(StoreAnswer.Done.class, writeOn());
        }
    }

    /** The reported free space includes the writes and trims of all mirrors. */
    @Test
    void freeSpaceReflectsTheWritesOfAllMirrors() {
        long empty = device.roomBytes();
        writeOn();
        long after = device.roomBytes();
        assertTrue(after <= empty - BYTES, after + " after a change, before " + empty);
        device.done(M2, Samples.copy(0, COPIED));
        assertTrue(device.roomBytes() <= after - COPIED * 4096, "the other's copy is not counted");
        device.done(M2, new StoreRequest.Drop());
        assertEquals(after, device.roomBytes());
        device.change(M1, seq + 1, new Change.Zero(range(0, BLOCKS), true));
        assertTrue(device.roomBytes() >= empty - 8192, "what was trimmed is not given back");
    }

    @Test
    void changesInFlightFitIntoTheUnreportedMargin() {
        fill();
        long untold = 0;
        StoreAnswer answer = writeOn();
        while (answer instanceof StoreAnswer.Done) {
            assertEquals(0, device.roomBytes());
            untold += BYTES;
            answer = writeOn();
        }
        assertFull(answer);
        assertTrue(untold >= MARGIN - 4 * BYTES, "only " + untold + " bytes of " + MARGIN);
    }

    /** The cleaner moves a change above the floor as a whole, which gains nothing if it is long. */
    @ParameterizedTest
    @ValueSource(ints = {100, 128})
    void changesAboveTheFloorFillADeviceAndThenAreRefused(int blocks) {
        StoreAnswer answer;
        do {
            seq++;
            Change change = Samples.data(0, payload(seq, blocks));
            answer = device.settle(M1, Samples.write(1, seq, change, 0));
        } while (answer instanceof StoreAnswer.Done);
        assertFull(answer);

        device.change(M1, seq, new Change.Zero(range(0, blocks), true));
        device.change(M1, seq + 1, Samples.data(0, payload(0, blocks)));
    }

    @Test
    void copiesLeaveTheMarginAloneButMayReplaceWhatIsThere() {
        device.done(M2, Samples.copy(0, COPIED));
        fill();
        assertFull(device.settle(M2, Samples.copy(1, COPIED)));
        device.done(M2, Samples.copy(0, COPIED));
        device.done(M2, Samples.copy(0, COPIED));
        assertEquals(0, device.roomBytes());
        assertInstanceOf(StoreAnswer.Done.class, writeOn());
    }

    @Test
    void aFullDeviceAcceptsTrimsAndRegainsFreeSpace() {
        fill();
        long given = 2 * MARGIN;
        for (long first = 0; first < given >> 12; first += BLOCKS) {
            Change trim = new Change.Zero(range(first, BLOCKS), true);
            device.change(M1, ++seq, trim);
        }
        assertTrue(device.roomBytes() > given - BYTES, "only " + device.roomBytes());
    }

    /** Only one maximum-size change fits into a segment, and half of the segment stays unused. */
    @Test
    void longChangesFillADeviceOfSmallSegments() throws IOException {
        open(2 << 20);
        while (device.roomBytes() > 1 << 20) {
            assertInstanceOf(StoreAnswer.Done.class, writeOn(256));
        }
        assertTrue(seq > 14, "full after " + seq + " changes of 1 MiB on 32 MiB");
    }

    /** A mirror's last change is retained for a takeover, in whichever segment it lies. */
    @Test
    void theLastTrimOfAnIdleVolumeKeepsNoSegmentFromBeingUsedAgain() {
        device.done(M2, Samples.write(1, 1, new Change.Zero(range(0, 1), true), 0));
        TailIndex tail = Objects.requireNonNull(device.device().mirrors.get(M2)).tail;
        long before = tail.at(1);
        for (int i = 0; i < 4 * 1024; i++) {
            Change change = Samples.data(0, payload(i, BLOCKS));
            device.change(M1, ++seq, change);
        }
        assertNotEquals(before, tail.at(1));
    }

    /** Even a tiny change may need a map page of its own. */
    @Test
    void mapPagesCountAsUsedSpace() {
        long empty = device.roomBytes();
        long changes = 100;
        for (int i = 0; i < changes; i++) {
            Change change = Samples.data(i * 256L, payload(i, 1));
            device.change(M1, ++seq, change);
        }
        assertTrue(device.roomBytes() <= empty - 2 * changes * 4096L);
    }
}
