package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.ZeroRule;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.MapRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares a device of format 5 with its golden files. */
class GoldenZeroRunsTest {

    private static final int RUN = 16 * Blocks.PER_PAGE;

    /**
     * Has runs in the root's current map and layer, and records with two rules and a copied run
     * after the root.
     */
    private static ForgetfulDisk written() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 4 << 20, 256 << 10);
        BenchDevice device =
                BenchDevice.firstBoot(
                        disk, new LogOptions(1 << 20, 1 << 20, 60 << 10, 0, 64, 1, true));
        zero(device, 1, ZeroRule.SKIP_NONE, 0, false);
        zero(device, 2, ZeroRule.SKIP_ZEROED, RUN, false);
        device.change(M1, 3, new Change.Snapshot(new SnapshotId(1)));
        zero(device, 4, ZeroRule.SKIP_ZEROED, RUN, true);
        device.pass(2);
        zero(device, 5, ZeroRule.SKIP_ZEROED, 2 * RUN, true);
        zero(device, 6, ZeroRule.SKIP_ZEROED_AND_UNWRITTEN, 3 * RUN, true);
        device.append(M1, new JournalRecord.CopyZeros(new ZeroRun(1, 2, 3, true)));
        device.close();
        return disk;
    }

    private static void zero(BenchDevice device, long seq, ZeroRule rule, int first, boolean trim) {
        device.done(M1, new StoreRequest.Create(Samples.label(1, 4 * RUN, rule)));
        device.change(M1, seq, new Change.Zero(Samples.range(first, RUN), trim));
    }

    @Test
    void writesTheGoldenFiles() throws IOException {
        ForgetfulDisk disk = written();
        for (String file : GoldenDevice.FILES) {
            assertArrayEquals(GoldenDevice.ZERO_RUNS.file(file), disk.content(file), file);
        }
    }

    @Test
    void replaysEachRecordByItsOwnRule() throws IOException {
        BenchDevice device =
                BenchDevice.firstBoot(GoldenDevice.ZERO_RUNS.disk(), BenchDevice.LARGE);
        MapRuns head =
                MapRuns.NONE
                        .with(new MapRuns.Run(0, 16, PageImage.ZERO, 1))
                        .with(new MapRuns.Run(16, 32, PageImage.HOLE, 4));
        MapRuns layer = MapRuns.NONE.with(new MapRuns.Run(16, 32, PageImage.ZERO, 2));

        assertEquals(
                List.of(head, layer),
                MapRoot.decode(device.device().root).mirrors().getFirst().runs());
        assertEquals(
                List.of(
                        head.with(new MapRuns.Run(32, 48, PageImage.HOLE, 5))
                                .with(new MapRuns.Run(1, 3, PageImage.HOLE, 3)),
                        layer),
                device.device().mirrors.firstEntry().getValue().image().runs());
    }

    @Test
    void earlierReleasesRefuseIt() throws IOException {
        GoldenDevice.ZERO_RUNS.assertRefusedBy(DeviceTable.COMPRESSION);
    }

    /**
     * Regenerates the golden files in the given directory. Use this only for a new format version.
     */
    public static void main(String[] args) throws IOException {
        GoldenDevice.ZERO_RUNS.write(Path.of(args[0]), written());
    }
}
