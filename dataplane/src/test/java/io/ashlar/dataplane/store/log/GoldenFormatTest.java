package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.metadata.model.EpochStart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Checks that the store writes the golden bytes, and reads the golden files of every version. */
class GoldenFormatTest {

    static final List<String> FILES = GoldenDevice.FILES;
    static final List<GoldenDevice> VERSIONS = GoldenDevice.WRITTEN;

    private static final Standing STANDING =
            new Standing(
                    7,
                    false,
                    2_000_000_000L,
                    new Roster(3, List.of(Samples.M1), List.of(new EpochStart(1, 1))));

    /** A device with one record of each kind that a mirror appends. */
    private static ForgetfulDisk written() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 8L * (64 << 10), 64 << 10);
        BenchDevice device = new BenchDevice(disk, Samples.environment("boot-1", () -> 0x5a17));
        device.create(Samples.M1, 5, 600);
        device.settle(Samples.M1, new StoreRequest.Persist(STANDING));
        device.done(Samples.M1, Samples.write(1, 1, 3, Samples.payload(1, 1)));
        device.settle(Samples.M1, Samples.zero(1, 2, Samples.range(300, 2), true));
        BlockSet stale = TestValues.blocks(Samples.range(3, 4));
        device.append(
                Samples.M1, new JournalRecord.ResyncStart(new Position(2, 9), stale, List.of()));
        PageImage image =
                new PageImage(
                        0,
                        new int[] {4, 5},
                        new long[] {8, 9},
                        new byte[] {PageImage.DATA, PageImage.ZERO},
                        Samples.payload(2, 1));
        device.append(Samples.M1, new JournalRecord.CopyPage(image));
        device.append(Samples.M1, new JournalRecord.Repair(4, 8, Samples.payload(3, 1)));
        device.done(
                Samples.M1, Samples.write(2, 10, new Change.Zero(Samples.range(599, 1), false), 9));
        device.close();
        return disk;
    }

    @ParameterizedTest
    @FieldSource("FILES")
    void writesTheGoldenBytes(String file) throws IOException {
        assertArrayEquals(VERSIONS.getLast().file(file), written().content(file));
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void readsWhatEachVersionWrote(GoldenDevice golden) throws IOException {
        ForgetfulDisk disk = golden.disk();
        BenchDevice device = new BenchDevice(disk, Samples.environment("boot-2", () -> 1));
        StoredMirror mirror = device.recovered().getFirst();
        BlockSet stale = TestValues.blocks(Samples.range(3, 1), Samples.range(6, 1));
        assertEquals(STANDING, mirror.standing());
        assertEquals(new Position(2, 10), mirror.last());
        assertEquals(stale, mirror.stale());
        Payload blocks = device.read(Samples.M1, Samples.range(3, 2));
        assertEquals(Samples.payload(1, 1), blocks.slice(0, 1));
        assertEquals(Samples.payload(3, 1), blocks.slice(1, 1));
    }

    /**
     * Regenerates the golden files in the given directory. Use this only for a new format version.
     */
    public static void main(String[] args) throws IOException {
        VERSIONS.getLast().write(Path.of(args[0]), written());
    }
}
