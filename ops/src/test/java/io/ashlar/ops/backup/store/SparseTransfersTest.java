package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.SparseExport.DATA_AT;
import static io.ashlar.ops.backup.store.SparseExport.SIZE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.ops.backup.store.SnapshotSource.Changed;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counts the requests for a volume of several TiB with one block of data. */
@Timeout(60)
class SparseTransfersTest implements SnapshotCopy.Target {

    private static final Changed BLOCK = new Changed(DATA_AT, Blocks.SIZE, true);

    @AutoClose private final SparseExport export = new SparseExport();
    private final SnapshotSource source = export.source();
    private final SnapshotMark mark = SnapshotMark.of(source.snapshot());
    private final List<Changed> found = new CopyOnWriteArrayList<>();
    private long resumesAt;

    @Override
    public void write(long offset, byte[] data, int from, int count) {
        found.add(new Changed(offset, count, true));
    }

    @Override
    public void zero(long offset, long length) {
        found.add(new Changed(offset, length, false));
    }

    @Override
    public void flush() {}

    @Override
    public long resumesAt() {
        return resumesAt;
    }

    @Test
    void changesTakeOneRequestForEachExtent() {
        source.list(Optional.of(mark), 0, () -> false, found::add);
        assertEquals(List.of(BLOCK), found);
        assertEquals(SparseExport.EXTENTS + 2, export.queries.get());
    }

    @Test
    void changedDataBeyondTheEarlierSizeIsListedOnce() {
        source.changes(mark, DATA_AT, 0, found::add);
        assertEquals(List.of(BLOCK), found);
    }

    @Test
    void aListingCanEndInsideAHole() {
        assertEquals(
                SparseExport.EXTENT_BYTES,
                source.list(Optional.of(mark), 0, () -> true, found::add));
    }

    @Test
    void aCopyReadsNoHolesAndSkipsWhatIsComplete() {
        resumesAt = SparseExport.EXTENT_BYTES;
        assertEquals(
                SIZE,
                SnapshotCopy.copy(
                        source, use -> use.accept(new Changed(0, SIZE, true)), this, _ -> {}));
        assertEquals(
                Set.of(
                        new Changed(resumesAt, DATA_AT - resumesAt, false),
                        BLOCK,
                        new Changed(BLOCK.end(), SIZE - BLOCK.end(), false)),
                Set.copyOf(found));
        assertEquals(1, export.reads.get());
    }

    @Test
    void holesAreNotZeroed() {
        SnapshotCopy.zeroAllocated(source.export(), SIZE, this);
        assertEquals(List.of(new Changed(DATA_AT, 1 << 30, false)), found);
    }
}
