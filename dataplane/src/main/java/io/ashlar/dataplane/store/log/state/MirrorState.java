package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.MirrorRow;
import io.ashlar.dataplane.store.log.format.PageList;
import io.ashlar.dataplane.store.log.format.StaleBody;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.List;

/**
 * The in-memory state of one mirror. It consists of the mirror's entry in the device table, and of
 * everything that replaying its log records yields, such as its block map, its snapshots, and the
 * epoch and sequence number of its newest change.
 */
public final class MirrorState {

    public final BlockMap map;
    public final SnapshotVersions versions;
    public final TailIndex tail;
    public final PlainPages plain;

    /** The pages that a client's long read has found scattered over the log. Not stored. */
    public final BitSet scattered = new BitSet();

    /** The row that the next device table will contain. */
    public MirrorRow row;

    /** The position of the newest change in the log. */
    public Position last = Position.START;

    /** The blocks that a resync has yet to copy. */
    public BlockSet stale = new BlockSet();

    /** Changes up to this seq are committed, so no takeover will ask for them. */
    public long floor;

    public MirrorState(MirrorRow row, Device device) {
        this.row = row;
        this.tail = new TailIndex(device.segments);
        this.map =
                new BlockMap(
                        row.owner(), 0, row.label().extentBlocks(), device, block -> last.seq());
        this.versions = new SnapshotVersions(device, map);
        this.plain = new PlainPages(versions);
    }

    /** Replaces the label, and grows the maps if the extent has grown. */
    public void relabel(MirrorLabel label) {
        map.grow(label.extentBlocks());
        versions.grow(label.extentBlocks());
        // A label without a lineage must not erase the stored one.
        row = row.with(label.withLineage(label.lineage().or(row.label()::lineage)));
    }

    /** Returns the state for a checkpoint, without the maps' pages and indexes. */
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
                PageList.NONE,
                versions.maps().stream().map(BlockMap::runs).toList());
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
        versions.publish(stale.isEmpty());
        for (int layer = 0; layer < image.runs().size(); layer++) {
            versions.maps().get(layer).runs(image.runs().get(layer));
        }
        image.index()
                .forEach(part ->
                        plain.add(
                                part.number() * MapIndex.PAGES,
                                Math.min(map.pages(), (part.number() + 1) * MapIndex.PAGES)));
        image.pages().forEach(page -> plain.add(page.number(), page.number() + 1));
    }

    /**
     * Records that a block version has moved to another offset, or is lost.
     *
     * @param current whether it is known to be the block's current version
     */
    public void move(long block, BlockEntry moved, long at, boolean current) {
        if (versions.hasLayers() && !current) {
            versions.move(block, moved, at);
        } else {
            map.put(block, moved, at);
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
