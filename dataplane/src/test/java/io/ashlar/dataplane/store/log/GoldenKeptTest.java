package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.TwinFile;
import io.ashlar.dataplane.store.log.state.BlockMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Checks the golden bytes of the store's own writes: a checkpoint, blocks that the cleaner moved or
 * found damaged, and the record of a failed sync. The test drives the writers directly, so that a
 * change of the cleaning policy does not change these bytes.
 */
class GoldenKeptTest {

    private static final int SEGMENT = 40 << 10;
    private static final JournalRecord.ResyncStart RESYNC =
            new JournalRecord.ResyncStart(
                    new Position(2, 9), TestValues.blocks(Samples.range(3, 4)), List.of());

    /** The later changes. Those above the floor form the tail. */
    private static final List<JournalRecord.Write> CHANGES =
            List.of(
                    data(10, 3, Samples.payload(10, 2)),
                    data(11, 258, Samples.payload(11, 2)),
                    change(12, new Change.Zero(Samples.range(300, 2), true)),
                    data(13, 5, Samples.payload(13, 1)),
                    change(14, new Change.Zero(Samples.range(511, 1), false)));

    /** A change between two checkpoints. The second one stores only a delta. */
    private static final JournalRecord.Write LATER = data(15, 4, Samples.payload(15, 1));

    static final List<String> FILES = GoldenDevice.FILES;
    static final List<GoldenDevice> VERSIONS = GoldenDevice.KEPT;

    private static JournalRecord.Write data(long seq, long first, Payload payload) {
        BlockRange range = Samples.range(first, payload.blocks());
        return change(seq, new Change.Data(range, payload));
    }

    private static JournalRecord.Write change(long seq, Change change) {
        return new JournalRecord.Write(new Position(2, seq), change, 11);
    }

    private static ForgetfulDisk written() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 8L * SEGMENT, SEGMENT);
        GoldenParts parts = new GoldenParts(disk);
        parts.append(RESYNC);
        for (JournalRecord.Write change : CHANGES) {
            parts.append(change);
        }
        parts.checkpoint();
        for (int i = 0; i < 4; i++) {
            // Rewrite the same content, to close the segment without filling it with live data.
            parts.append(new JournalRecord.Repair(5, 13, Samples.payload(13, 1)));
        }
        parts.append(LATER);
        parts.checkpoint();
        disk.flip("log", parts.mirror.map.pageOf(258).at(BlockMap.indexOf(258)) * 8);
        parts.clean();
        parts.device.table.replace(
                parts.device.table(false, true, 0).encode(), DeviceTable.VERSION);
        return disk;
    }

    @ParameterizedTest
    @FieldSource("FILES")
    void writesTheGoldenBytes(String file) throws IOException {
        assertArrayEquals(VERSIONS.getLast().file(file), written().content(file));
    }

    @Test
    void everyTypeOfRecordIsInAGoldenLog() throws IOException {
        Set<RecordType> types = GoldenDevice.WRITTEN.getLast().types();
        types.addAll(VERSIONS.getLast().types());
        types.addAll(GoldenDevice.SNAPSHOTS.types());
        types.addAll(GoldenDevice.ZERO_RUNS.types());
        assertEquals(EnumSet.allOf(RecordType.class), types);
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void readsWhatEachVersionWrote(GoldenDevice golden) throws IOException {
        ForgetfulDisk disk = golden.disk();
        assertContent(disk);
        assertContent(disk); // and after the previous open
    }

    /** Older software would treat the first unknown record as the end of the log. */
    @Test
    void olderSoftwareRefusesADeviceOnceItWasOpened() throws IOException {
        ForgetfulDisk disk = VERSIONS.getFirst().disk();
        try (TwinFile before = TwinFile.open(disk, DeviceTable.NAME, DeviceTable.MAGIC, 1)) {
            assertTrue(before.read().hasRemaining());
        }
        BenchDevice _ = new BenchDevice(disk, Samples.environment("boot-1", () -> 1));
        try (TwinFile after = TwinFile.open(disk, DeviceTable.NAME, DeviceTable.MAGIC, 1)) {
            StorageException refusal = assertThrows(StorageException.class, after::read);
            assertEquals(ErrorCode.WRONG_VERSION, refusal.code());
        }
    }

    private static void assertContent(ForgetfulDisk disk) throws IOException {
        BenchDevice device = new BenchDevice(disk, Samples.environment("boot-1", () -> 1));
        StoredMirror mirror = device.recovered().getFirst();
        assertEquals(new Position(2, 15), mirror.last());
        assertEquals(TestValues.blocks(Samples.range(6, 1)), mirror.stale());
        assertEquals(true, mirror.standing().suspect(), "a sync had failed");

        assertEquals(Samples.payload(10, 2).slice(0, 1), read(device, 3));
        assertEquals(Samples.payload(15, 1), read(device, 4));
        assertEquals(Samples.payload(13, 1), read(device, 5));
        assertEquals(Samples.payload(11, 2).slice(1, 1), read(device, 259));
        StoreAnswer.Corrupt lost = device.readDamaged(Samples.M1, Samples.range(257, 4));
        assertArrayEquals(new long[] {258}, lost.bad());
        assertArrayEquals(new long[] {11}, lost.seqs());

        byte[] kinds = new byte[600];
        for (int block : new int[] {3, 4, 5, 258, 259}) {
            kinds[block] = PageImage.DATA;
        }
        kinds[511] = PageImage.ZERO;
        assertArrayEquals(kinds, device.kinds(Samples.M1, RunQuery.current(Samples.range(0, 600))));

        BlockSet changed = TestValues.blocks(Samples.range(300, 2));
        for (long block : new long[] {4, 5, 258, 511}) {
            changed.add(Samples.range(block, 1));
        }
        assertEquals(
                new StoreAnswer.Changed(changed),
                device.settle(Samples.M1, new StoreRequest.ListChanged(11)));
        assertEquals(
                new StoreAnswer.Tail(
                        List.of(CHANGES.get(2), CHANGES.get(3), CHANGES.get(4), LATER)),
                device.settle(Samples.M1, new StoreRequest.ReadTail(12, 15, 1 << 20)));
        device.close();
    }

    private static Payload read(BenchDevice device, long block) {
        return device.read(Samples.M1, Samples.range(block, 1));
    }

    /**
     * Regenerates the golden files in the given directory. Use this only for a new format version.
     */
    public static void main(String[] args) throws IOException {
        VERSIONS.getLast().write(Path.of(args[0]), written());
    }
}
