package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.state.MapPage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rewriting of scattered pages in volume order. */
class DefragmentationTest {

    private static final int MIB = 1 << 20;
    private static final int PAGE = Blocks.PER_PAGE;
    private static final int PAGES = 64;
    private static final int IDLE = 12;
    private static final LogOptions OPTIONS =
            new LogOptions(MIB, 4 * MIB, 8 * MIB, 0, 1024, 1, true);

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private BenchDevice device;
    private long seq;

    DefragmentationTest() throws IOException {
        Samples.format(disk, 64L * MIB, 2 * MIB);
        device = open();
        device.create(Samples.M1, 1, (long) PAGES * PAGE);
    }

    private BenchDevice open() throws IOException {
        return new BenchDevice(disk, CrashCheck.environment("boot-1", 1), OPTIONS);
    }

    private void change(Change change) {
        device.change(Samples.M1, ++seq, change);
        disk.forget();
    }

    private static Payload content(int page) {
        return Samples.payload(page, PAGE);
    }

    /** Writes the first pages backwards, in pieces of this many blocks. */
    private void scatter(int pages, int blocks) {
        for (int page = 0; page < pages; page++) {
            Payload data = content(page);
            for (int i = PAGE - blocks; i >= 0; i -= blocks) {
                change(Samples.data((long) page * PAGE + i, data.slice(i, blocks)));
            }
        }
    }

    private Payload read(int page) {
        return device.read(Samples.M1, Samples.range((long) page * PAGE, PAGE));
    }

    private void scan(int pages) {
        for (int page = 0; page < pages; page++) {
            assertEquals(content(page), read(page));
        }
    }

    private boolean isInOrder(int number) {
        return isInOrder(Samples.M1, number);
    }

    private boolean isInOrder(MirrorId mirror, int number) {
        MapPage page = Objects.requireNonNull(device.device().mirrors.get(mirror)).map.page(number);
        return IntStream.range(1, PAGE)
                        .filter(i -> page.at(i) != page.at(i - 1) + Blocks.SIZE)
                        .count()
                <= 1;
    }

    @Test
    void onlyThePagesThatAClientScansAreRewrittenAndOnlyOnce() throws IOException {
        scatter(3, 1);
        device.pass(IDLE);
        assertEquals(0, device.defragmentedBytes());

        scan(2);
        var _ = device.read(Samples.M1, Samples.range(2 * PAGE, 16));
        device.pass(2);
        assertEquals(List.of(true, true, false), List.of(isInOrder(0), isInOrder(1), isInOrder(2)));

        int operations = disk.operations();
        scan(2);
        device.pass(IDLE);
        assertEquals(operations, disk.operations());
        assertEquals(2 * MIB, device.defragmentedBytes());
        device.close();
        device = open();
        scan(3);
    }

    @Test
    void longRunsAreLeftAlone() {
        scatter(2, 8);
        scan(2);
        device.pass(IDLE);
        assertEquals(0, device.defragmentedBytes());
    }

    @Test
    void snapshotsKeepSharingTheirBlocks() {
        scatter(1, 1);
        change(new Change.Snapshot(new SnapshotId(1)));
        Cut cut = new Cut(new SnapshotId(1), new Position(1, seq));
        change(Samples.data(7, Samples.payload(99, 1)));
        long live = device.device().segments.liveBytes();
        Payload current = read(0);

        device.pass(IDLE);

        assertTrue(isInOrder(0));
        assertEquals(live, device.device().segments.liveBytes());
        assertEquals(current, read(0));
        assertEquals(content(0), device.readAsOf(Samples.M1, cut, Samples.range(0, PAGE)));
    }

    @Test
    void aBackupLeavesTheVolumeInOrderForTheNext() {
        scatter(1, 1);
        change(new Change.Snapshot(new SnapshotId(1)));
        Cut cut = new Cut(new SnapshotId(1), new Position(1, seq));
        assertEquals(content(0), device.readAsOf(Samples.M1, cut, Samples.range(0, PAGE)));

        device.pass(IDLE);

        assertTrue(isInOrder(0));
        assertEquals(MIB, device.device().segments.liveBytes());
    }

    @Test
    void aScrubReadsInTheOrderOfTheLogAndJoinsNeighbours() throws IOException {
        scatter(1, 1);
        device.close();
        List<Long> reads = new ArrayList<>();
        FaultyFiles.Fault record =
                new FaultyFiles.Fault() {
                    @Override
                    public int read(String name, DeviceFile file, ByteBuffer target, long at)
                            throws IOException {
                        reads.add(at);
                        return file.read(target, at);
                    }
                };
        device =
                new BenchDevice(
                        new FaultyFiles(disk, record),
                        CrashCheck.environment("boot-1", 1),
                        OPTIONS);
        reads.clear();

        assertEquals(
                new StoreAnswer.Verified(MIB),
                device.settle(Samples.M1, new StoreRequest.Verify(0)));

        assertTrue(reads.size() < 8, reads::toString);
    }

    @Test
    void aWriteDuringTheRewriteWins() {
        scatter(1, 1);
        scan(1);
        device.tick();
        device.flush();
        device.flush();
        assertEquals(0, device.defragmentedBytes());
        Payload newer = Samples.payload(99, 1);

        change(Samples.data(7, newer));

        assertEquals(MIB - Blocks.SIZE, device.defragmentedBytes());
        assertEquals(newer, device.read(Samples.M1, Samples.range(7, 1)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBusyDeviceRewritesAtMostTwoMebibytesInASecond(boolean writes) {
        scatter(32, 1);
        scan(32);
        for (int second = 0; second < IDLE; second++) {
            for (int i = 0; i < 2; i++) {
                if (writes) {
                    change(Samples.data(33 * PAGE, content(33)));
                } else {
                    scan(1);
                }
            }
            device.pass(1);
        }
        long rewritten = device.defragmentedBytes() / MIB; // less while it waits for the cleaner
        assertTrue(rewritten > IDLE && rewritten <= 2 * IDLE, rewritten + " MiB");
    }

    @Test
    void mirrorsTakeTurns() {
        scatter(8, 1);
        scan(8);
        device.pass(1);
        device.create(Samples.M2, 2, PAGE);
        for (int i = 1; i <= PAGE; i++) {
            device.change(Samples.M2, i, Samples.data(PAGE - i, Samples.payload(i, 1)));
        }
        var _ = device.read(Samples.M2, Samples.range(0, PAGE));

        device.pass(1);

        assertTrue(isInOrder(Samples.M2, 0));
        assertFalse(isInOrder(7));
    }

    @Test
    void aNearlyFullDeviceRewritesNothing() {
        scatter(1, 1);
        for (int page = 1; device.admission().fill() < 0.85; page++) {
            change(Samples.data((long) page * PAGE, content(page)));
        }
        scan(1);
        device.pass(IDLE);
        assertEquals(0, device.defragmentedBytes());

        change(new Change.Zero(Samples.range(PAGE, 16 * PAGE), true));
        device.pass(IDLE);
        assertTrue(isInOrder(0));
    }

    @Test
    void aDroppedMirrorIsNotRewritten() {
        scatter(2, 1);
        scan(2);
        device.tick();
        device.flush();
        device.flush();
        device.done(Samples.M1, new StoreRequest.Drop());
        device.pass(IDLE);
        assertEquals(0, device.defragmentedBytes());
        assertEquals(0, device.device().segments.liveBytes());
    }
}
