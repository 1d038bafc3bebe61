package io.ashlar.dataplane.shard;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.dataplane.coordinator.BlockSource;
import io.ashlar.dataplane.coordinator.LayeredBlocks;
import io.ashlar.dataplane.coordinator.SnapshotReader;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Optional;

/**
 * Reads the blocks of one snapshot, including those that a clone inherits from its parent. Runs on
 * the shard's loop.
 */
final class SnapshotBlocks implements AutoCloseable {

    private final Shard shard;
    private final SnapshotReader own;
    private final Optional<OriginBlocks> origin;
    private final BlockSource blocks;

    SnapshotBlocks(Shard shard, VolumeView view, SnapshotRow snapshot, BlockCipher cipher) {
        this.shard = shard;
        this.own = shard.readers().open(view, snapshot);
        this.origin = snapshot.origin().map(from -> new OriginBlocks(shard, from, cipher));
        this.blocks = origin.<BlockSource>map(from -> new LayeredBlocks(own, from)).orElse(own);
    }

    /** Returns whether the snapshot was deleted. */
    boolean gone() {
        return own.gone();
    }

    /** Returns the blocks. */
    BlockSource source() {
        return blocks;
    }

    /** Finds the runs in a byte range that changed since an earlier snapshot of the same volume. */
    void changes(SnapshotMark since, long offset, long length, Reply<List<Allocation>> reply) {
        own.changes(since, blocks, offset, length, reply);
    }

    /** Closes the readers. Requests in flight are never answered. */
    @Override
    public void close() {
        shard.readers().close(own);
        origin.ifPresent(OriginBlocks::close);
    }
}
