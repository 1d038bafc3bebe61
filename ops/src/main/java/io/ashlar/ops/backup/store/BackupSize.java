package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;

/** Finds how much data a restore writes to each extent of a volume. It reads only block maps. */
final class BackupSize {

    private BackupSize() {}

    static ExtentBytes of(VolumeStore store, Backup backup, VolumeRow volume) {
        ExtentBytes bytes = new ExtentBytes(volume);
        store.map(new BackupReader(store).requireCurrent(backup).backup())
                .parts()
                .forEach((number, part) -> {
                    long start = number * Leaf.BYTES;
                    long last = Math.min(start + Leaf.BYTES, backup.size()) - 1;
                    if (start / volume.extentBytes() == last / volume.extentBytes()) {
                        bytes.add(start, (long) part.blocks() * Blocks.SIZE);
                    } else {
                        addLeaf(store, start, part.place(), bytes);
                    }
                });
        return bytes;
    }

    private static void addLeaf(VolumeStore store, long start, Place place, ExtentBytes bytes) {
        try {
            store.leaf(place).byChunk().values().stream()
                    .flatMap(List::stream)
                    .forEach(piece ->
                            bytes.add(
                                    start + (long) piece.getKey() * Blocks.SIZE,
                                    (long) piece.getValue().count() * Blocks.SIZE));
        } catch (StorageException e) {
            if (!VolumeStore.isDamage(e)) {
                throw e;
            }
            // The restore itself reports the damage, skips it, or finds that the map has moved.
            bytes.add(start, Leaf.BYTES);
        }
    }
}
