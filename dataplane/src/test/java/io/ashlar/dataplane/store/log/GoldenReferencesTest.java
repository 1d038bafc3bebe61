package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.state.BlockMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Pins device format 7. */
class GoldenReferencesTest {

    private static final int PAGES = 4;
    private static final int BLOCKS = 10;
    private static final Cut SNAPSHOT = new Cut(new SnapshotId(9), new Position(1, PAGES + 1));

    /** The first page is overwritten after a snapshot, and before a checkpoint. */
    private static ForgetfulDisk written() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 2 << 20, 64 << 10);
        LocatedDevice device =
                new LocatedDevice(
                        disk, Samples.withLocations("boot-1", 1, PAGES), LocatedDevice.OPTIONS);
        device.create(M1, 1, PAGES * Blocks.PER_PAGE);
        long seq = 0;
        for (long page = 0; page < PAGES; page++) {
            device.change(
                    M1,
                    ++seq,
                    Samples.data(page * Blocks.PER_PAGE, payload(page, page == 0 ? BLOCKS : 1)));
        }
        device.bench.finalized().pass(3);
        for (int page = 0; page < PAGES; page++) {
            device.map().markForRewrite(page); // empties its delta
        }
        device.bench.pass(1);
        for (int page = 1; device.map().locations(0) == null; page = page % (PAGES - 1) + 1) {
            var _ = device.map().page(page);
            device.bench.flush();
        }
        device.change(M1, ++seq, new Change.Snapshot(SNAPSHOT.snapshot()));
        device.change(M1, ++seq, Samples.data(0, payload(7, BLOCKS)));
        device.bench.pass(1);
        List<BlockMap> maps =
                Objects.requireNonNull(device.state().mirrors.get(M1)).versions.maps();
        assertEquals(
                Objects.requireNonNull(maps.get(0).index().get(0)).at(),
                Objects.requireNonNull(maps.get(1).index().get(0)).at());
        device.bench.close();
        return disk;
    }

    @Test
    void writesTheGoldenFiles() throws IOException {
        ForgetfulDisk disk = written();
        for (String file : GoldenDevice.FILES) {
            assertArrayEquals(GoldenDevice.REFERENCES.file(file), disk.content(file), file);
        }
    }

    @Test
    void readsTheGoldenFiles() throws IOException {
        LocatedDevice device = LocatedDevice.open(GoldenDevice.REFERENCES.disk(), 0);
        assertEquals(payload(7, BLOCKS), device.read(M1, range(0, BLOCKS)));
        assertEquals(payload(0, BLOCKS), device.readAsOf(M1, SNAPSHOT, range(0, BLOCKS)));
    }

    @Test
    void earlierReleasesRefuseIt() throws IOException {
        GoldenDevice.REFERENCES.assertRefusedBy(DeviceTable.TAGS);
    }

    /**
     * Regenerates the golden files in the given directory. Use this only for a new format version.
     */
    public static void main(String[] args) throws IOException {
        GoldenDevice.REFERENCES.write(Path.of(args[0]), written());
    }
}
