package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.TwinFile;
import io.ashlar.dataplane.store.log.write.PendingRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Checks the golden bytes of the records and maps of a device with snapshots. */
class GoldenSnapshotsTest {

    static final List<String> FILES = GoldenDevice.FILES;

    private static final int SEGMENT = 48 << 10;
    private static final Cut FIRST = cut(7, 1, 2);
    private static final Cut ELSEWHERE = cut(9, 2, 8);
    private static final Cut LAST = cut(10, 2, 10);

    private static Cut cut(long snapshot, long epoch, long seq) {
        return new Cut(new SnapshotId(snapshot), new Position(epoch, seq));
    }

    private static JournalRecord.Write write(long epoch, long seq, Change change) {
        return new JournalRecord.Write(new Position(epoch, seq), change, epoch == 1 ? 0 : 9);
    }

    private static JournalRecord.Write data(long epoch, long seq, long first, int blocks) {
        Payload payload = Samples.payload(seq, blocks);
        return write(epoch, seq, new Change.Data(Samples.range(first, blocks), payload));
    }

    private static JournalRecord.Write snapshot(Cut cut) {
        return write(cut.at().epoch(), cut.at().seq(), new Change.Snapshot(cut.snapshot()));
    }

    private static ForgetfulDisk written() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 8L * SEGMENT, SEGMENT);
        GoldenParts parts = new GoldenParts(disk);
        parts.durability.raiseVersion(DeviceTable.SNAPSHOTS);
        parts.sync();
        parts.append(data(1, 1, 3, 2));
        parts.append(snapshot(FIRST));
        parts.append(data(1, 3, 4, 1));
        parts.append(write(1, 4, new Change.Zero(Samples.range(3, 1), true)));
        parts.append(snapshot(cut(8, 1, 5)));
        parts.append(PendingRecord.keep(parts.mirror.row.owner(), List.of(FIRST)));

        BlockSet stale = TestValues.blocks(Samples.range(5, 2));
        parts.append(
                new JournalRecord.ResyncStart(
                        new Position(2, 9), stale, List.of(FIRST, ELSEWHERE)));
        parts.append(
                new JournalRecord.CopyPage(
                        new PageImage(
                                0,
                                new int[] {5, 5, 5},
                                new long[] {1, 7, 9},
                                new byte[] {PageImage.DATA, PageImage.DATA, PageImage.ZERO},
                                Samples.payload(20, 2))));
        parts.append(snapshot(LAST));
        parts.append(data(2, 11, 4, 1));
        parts.checkpoint();
        for (int i = 0; i < 4; i++) {
            // Rewrite the same content, to close the segment without filling it with live data.
            parts.append(new JournalRecord.Repair(4, 11, Samples.payload(11, 1)));
        }
        parts.checkpoint();
        parts.clean();
        return disk;
    }

    @ParameterizedTest
    @FieldSource("FILES")
    void writesTheGoldenBytes(String file) throws IOException {
        assertArrayEquals(GoldenDevice.SNAPSHOTS.file(file), written().content(file));
    }

    @Test
    void readsWhatWasWritten() throws IOException {
        ForgetfulDisk disk = GoldenDevice.SNAPSHOTS.disk();
        assertContent(disk);
        assertContent(disk); // and after the previous open
    }

    private static void assertContent(ForgetfulDisk disk) throws IOException {
        BenchDevice device = new BenchDevice(disk, Samples.environment("boot-1", () -> 1));
        assertEquals(List.of(FIRST, ELSEWHERE, LAST), device.recovered().getFirst().cuts());
        assertEquals(Samples.payload(1, 2), read(device, FIRST, 3, 2));
        assertEquals(Samples.payload(20, 2).slice(0, 1), read(device, FIRST, 5, 1));
        assertEquals(Payload.zeros(1), read(device, ELSEWHERE, 3, 1));
        assertEquals(Samples.payload(3, 1), read(device, ELSEWHERE, 4, 1));
        assertEquals(Samples.payload(20, 2).slice(1, 1), read(device, ELSEWHERE, 5, 1));
        assertEquals(Samples.payload(3, 1), read(device, LAST, 4, 1));
        assertEquals(Payload.zeros(1), read(device, LAST, 5, 1));
        assertEquals(
                new StoreAnswer.Tail(List.of(snapshot(LAST), data(2, 11, 4, 1))),
                device.settle(Samples.M1, new StoreRequest.ReadTail(10, 11, 1 << 20)));
        device.close();
    }

    private static Payload read(BenchDevice device, Cut cut, long first, int blocks) {
        return device.readAsOf(Samples.M1, cut, Samples.range(first, blocks));
    }

    /** Older software would treat the first snapshot record as the end of the log. */
    @Test
    void softwareThatKnowsNoSnapshotsRefusesADeviceFromTheFirstOn() throws IOException {
        ForgetfulDisk disk = GoldenDevice.WRITTEN.getLast().disk();
        BenchDevice device = new BenchDevice(disk, Samples.environment("boot-1", () -> 1));
        int version = DeviceTable.VERSION;
        try (TwinFile before = TwinFile.open(disk, DeviceTable.NAME, DeviceTable.MAGIC, version)) {
            assertEquals(version, before.read().hasRemaining() ? before.version() : 0);
        }
        Change snapshot = new Change.Snapshot(new SnapshotId(1));
        device.done(Samples.M1, Samples.write(2, 11, snapshot, 10));
        try (TwinFile after = TwinFile.open(disk, DeviceTable.NAME, DeviceTable.MAGIC, version)) {
            StorageException refusal = assertThrows(StorageException.class, after::read);
            assertEquals(ErrorCode.WRONG_VERSION, refusal.code());
        }
    }

    /**
     * Regenerates the golden files in the given directory. Use this only for a new format version.
     */
    public static void main(String[] args) throws IOException {
        GoldenDevice.SNAPSHOTS.write(Path.of(args[0]), written());
    }
}
