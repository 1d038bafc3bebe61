package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.MirrorRow;
import io.ashlar.dataplane.store.log.format.PageList;
import io.ashlar.dataplane.store.log.format.StaleBody;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** One mirror in memory: its row, and what follows from replaying its records. */
public final class MirrorState {

    public final BlockMap map;
    public final SnapshotVersions versions;
    public final TailIndex tail;

    /** As it is to be in the device's table. */
    public MirrorRow row;

    /** Of the newest change in the log. */
    public Position last = Position.START;

    /** Blocks that a resync has yet to bring. */
    public BlockSet stale = new BlockSet();

    /** Changes up to this seq are committed: no takeover asks for them. */
    public long floor;

    public MirrorState(MirrorRow row, Device device) {
        this.row = row;
        this.tail = new TailIndex(device.segments);
        this.map =
                new BlockMap(
                        row.owner(), 0, row.label().extentBlocks(), device, block -> last.seq());
        this.versions = new SnapshotVersions(device, map);
    }

    /** Gives it another name or more blocks. */
    public void relabel(MirrorLabel label) {
        map.grow(label.extentBlocks());
        versions.grow(label.extentBlocks());
        // A coordinator of an earlier version sends no lineage.
        row = row.with(label.withLineage(label.lineage().or(row.label()::lineage)));
    }

    /** Its state but for its map. */
    public MapRoot.MirrorImage image() {
        return new MapRoot.MirrorImage(
                row.id().value(),
                row.birth(),
                last,
                floor,
                StaleBody.encode(stale),
                tail.first(),
                tail.entries(),
                versions.image(),
                List.of(),
                PageList.NONE);
    }

    public void restore(MapRoot.MirrorImage image) {
        last = image.last();
        floor = image.floor();
        stale = StaleBody.decode(ByteBuffer.wrap(image.stale()).order(ByteOrder.LITTLE_ENDIAN));
        tail.restart(image.tailFirst());
        for (long entry : image.tail()) {
            tail.add(tail.end(), entry);
        }
        map.restore(image);
        versions.restore(image.versions());
    }

    /** The bytes of a version of a block now lie elsewhere, or are known to be lost. */
    public void move(long block, byte kind, long seq, long at, int checksum) {
        if (versions.hasLayers()) {
            versions.move(block, kind, seq, at, checksum);
        } else {
            map.put(block, kind, seq, at, checksum);
        }
    }

    public boolean contains(BlockRange range) {
        return range.end() <= row.label().extentBlocks();
    }

    public StoredMirror stored() {
        return new StoredMirror(
                row.id(),
                row.label(),
                row.standing(),
                last,
                new BlockSet(stale),
                versions.cuts(),
                floor);
    }
}
