package io.ashlar.ops.backup;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.attach.BulkClient;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleConsumer;

/**
 * Sends what changed since the last backup: 1. packs with data, and with the maps of the parts that
 * changed; 2. once all are stored, the root. One thread.
 */
final class BackupCreation {

    private final VolumeStore store;
    private final ClusterId cluster;
    private final SnapshotSource source;
    private final DoubleConsumer progress;
    private final NewPacks packs;
    private BackupMap map = new BackupMap();
    private Leaf leaf = new Leaf();
    private int part = -1;

    /**
     * Of a snapshot.
     *
     * @param cluster that has it
     * @param progress hears how far it is, from 0 to 1
     */
    BackupCreation(
            VolumeStore store, ClusterId cluster, SnapshotSource source, DoubleConsumer progress) {
        this.store = store;
        this.cluster = cluster;
        this.source = source;
        this.progress = progress;
        this.packs = new NewPacks(store);
    }

    private boolean encrypted() {
        return source.volume().volume().policy().key().isPresent();
    }

    Backup run(String name) {
        if (encrypted() && !store.encrypts()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' is encrypted, and its backups have to be: add --key FILE"
                            .formatted(store.volume()));
        }
        try (VolumeLock lock = VolumeLock.take(store)) {
            boolean labelled = store.checkKey();
            List<Backup> earlier = labelled ? store.backups() : List.of();
            if (earlier.stream().anyMatch(backup -> backup.name().equals(name))) {
                throw new StorageException(
                        ErrorCode.ALREADY_EXISTS,
                        "backup '%s@%s' exists".formatted(store.volume(), name));
            }
            try (packs) {
                store.label(labelled);
                Place root = send(base(earlier), smallestSize(earlier));
                lock.check();
                Backup backup = describe(name, root);
                store.add(backup);
                return backup;
            } catch (RuntimeException e) { // whatever it is
                packs.takeBack(e);
                throw e;
            }
        }
    }

    /** The backup that this one differs least from. */
    private Optional<Backup> base(List<Backup> earlier) {
        return earlier.stream()
                .filter(backup -> backup.isBaseOf(cluster, source.snapshot()))
                .max(Comparator.comparingLong(Backup::snapshotId));
    }

    /** Of this snapshot and the backups that it may build on. */
    private long smallestSize(List<Backup> earlier) {
        return earlier.stream()
                .filter(backup -> backup.isBaseOf(cluster, source.snapshot()))
                .mapToLong(Backup::size)
                .reduce(source.snapshot().sizeBytes(), Math::min);
    }

    private Place send(Optional<Backup> base, long smallestSize) {
        Optional<SnapshotMark> since = base.map(Backup::mark).flatMap(SnapshotMark::parse);
        if (since.isPresent()) {
            map = store.map(base.get());
        }
        try (BulkClient volume = source.open();
                ChunkReader chunks = new ChunkReader(volume, store.form(), this::take)) {
            if (since.isPresent()) {
                long complete = map.completeBelow(base.orElseThrow().size(), smallestSize);
                source.changes(since.get(), complete, chunks::add);
            } else {
                source.data(chunks::add);
            }
            chunks.finish();
        }
        endPart();
        if (smallestSize < source.snapshot().sizeBytes()) {
            map.markRepaired();
        }
        Place root = packs.map(map);
        packs.finish();
        progress.accept(1);
        return root;
    }

    private void take(ChunkReader.Chunk chunk) {
        if (chunk.part() != part) {
            endPart();
            part = chunk.part();
            BackupMap.Part before = map.parts().get(part);
            leaf = before == null ? new Leaf() : store.leaf(before.place());
            progress.accept(
                    (double) part * Leaf.BLOCKS * Blocks.SIZE / source.snapshot().sizeBytes());
        }
        Optional<Place> place = chunk.data().map(packs::data);
        int index = 0;
        for (ChunkReader.Span span : chunk.spans()) {
            if (place.isPresent()) {
                leaf.put(span.first(), new Leaf.Piece(span.count(), place.get(), index));
            } else {
                leaf.clear(span.first(), span.count());
            }
            index += span.count();
        }
    }

    private void endPart() {
        if (part >= 0) {
            if (leaf.isEmpty()) {
                map.parts().remove(part);
            } else {
                map.parts().put(part, packs.leaf(leaf));
            }
        }
    }

    private Backup describe(String name, Place root) {
        SnapshotRow snapshot = source.snapshot();
        return new Backup(
                Backup.FORMAT,
                cluster.toString(),
                store.volume(),
                snapshot.volume().value(),
                name,
                snapshot.id().value(),
                snapshot.atMillis(),
                snapshot.sizeBytes(),
                map.blocks() * Blocks.SIZE,
                packs.bytes(),
                SnapshotMark.of(snapshot).toString(),
                encrypted(),
                root);
    }
}
