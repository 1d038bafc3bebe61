package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoredMirror;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** One mirror in memory: its row, and what follows from replaying its records. */
final class MirrorState {

    final BlockMap map;
    final SnapshotVersions versions;
    final TailIndex tail;

    /** As it is to be in the device's table. */
    MirrorRow row;

    /** Of the newest change in the log. */
    Position last = Position.START;

    /** Blocks that a resync has yet to bring. */
    BlockSet stale = new BlockSet();

    /** Changes up to this seq are committed: no takeover asks for them. */
    long floor;

    MirrorState(MirrorRow row, Device device) {
        this.row = row;
        this.tail = new TailIndex(device.segments);
        this.map =
                new BlockMap(
                        row.owner(), 0, row.label().extentBlocks(), device, block -> last.seq());
        this.versions = new SnapshotVersions(device, map);
    }

    /** Gives it another name or more blocks. */
    void relabel(MirrorLabel label) {
        map.grow(label.extentBlocks());
        versions.grow(label.extentBlocks());
        // A coordinator of an earlier version sends no lineage.
        row = row.with(label.withLineage(label.lineage().or(row.label()::lineage)));
    }

    /** Its state but for its map. */
    MapRoot.MirrorImage image() {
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

    void restore(MapRoot.MirrorImage image) {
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
    void move(long block, byte kind, long seq, long at, int checksum) {
        if (versions.hasLayers()) {
            versions.move(block, kind, seq, at, checksum);
        } else {
            map.put(block, kind, seq, at, checksum);
        }
    }

    boolean contains(BlockRange range) {
        return range.end() <= row.label().extentBlocks();
    }

    StoredMirror stored() {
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
