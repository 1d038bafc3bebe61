package io.ashlar.ops.backup.store;

import io.ashlar.common.error.StorageException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * Writes and deletes the checkpoints of one backup run. A checkpoint records what has been uploaded
 * so far, so that the next backup can resume an interrupted run. Pruning does not delete the data
 * that a checkpoint refers to. A checkpoint has the same format as the object that describes a
 * finished backup (its root), but its block map is complete only up to some offset. Used by one
 * thread.
 */
final class Checkpoints {

    /**
     * The checkpoints of other runs.
     *
     * @param readable the oldest first
     * @param obsolete the objects to delete when this run is complete
     */
    record Earlier(List<Root> readable, List<String> obsolete) {
        /** Reads them for a run that stores the backup with this name. */
        static Earlier read(VolumeStore store, String backup) {
            List<String> objects =
                    new ArrayList<>(NewPacks.listByCommands(store, store.checkpoints()));
            Map<String, Root> readable = Root.readAll(store, objects);
            readable.forEach((object, checkpoint) -> {
                if (checkpoint.mayOverwrite(backup)) {
                    objects.remove(object);
                }
            });
            return new Earlier(List.copyOf(readable.values()), objects);
        }
    }

    /**
     * The interval between checkpoints is the data sent so far divided by this number. It grows
     * because each checkpoint stores the whole map again.
     */
    private static final int INTERVAL_DIVISOR = 8;

    private static final long MAX_INTERVAL_BYTES = 8L << 30;

    /**
     * The most entries of the map that checkpoints store for each data pack. A full volume of 16
     * TiB thus has a checkpoint every 32 GiB.
     */
    private static final int PARTS_PER_PACK = 128;

    private final VolumeStore store;
    private final NewPacks packs;
    private final String own;
    private final List<String> earlier;

    private int packsAtLastCheckpoint;
    private volatile boolean mayBeStored;

    /**
     * Creates the checkpoint writer of a run. {@code earlier} names the checkpoints of other runs,
     * which become obsolete when this run completes.
     */
    Checkpoints(VolumeStore store, NewPacks packs, List<String> earlier) {
        this.store = store;
        this.packs = packs;
        this.own = store.checkpoints() + packs.id();
        this.earlier = earlier;
    }

    /** Says whether enough data packs were filled since the last checkpoint. */
    boolean isDue(BackupMap map) {
        int dataPacks = packs.fullDataPacks();
        long interval =
                Math.clamp(
                        dataPacks / INTERVAL_DIVISOR,
                        1,
                        MAX_INTERVAL_BYTES / store.environment().packBytes());
        if (dataPacks - packsAtLastCheckpoint
                < Math.max(interval, map.parts().size() / PARTS_PER_PACK)) {
            return false;
        }
        packsAtLastCheckpoint = dataPacks;
        return true;
    }

    /**
     * Returns a copy of the map that ends before block {@code endBlock} of the given part. {@code
     * leaf} is that part's block map.
     */
    BackupMap below(BackupMap map, int part, Leaf leaf, int endBlock) {
        BackupMap saved = new BackupMap();
        saved.replaceBelow(part, map);
        BitSet blocks = new BitSet();
        blocks.set(0, endBlock);
        Leaf head = new Leaf();
        head.copy(leaf, blocks);
        packs.put(saved, part, head);
        return saved;
    }

    /** Replaces this run's checkpoint as soon as all packs so far are stored. */
    void write(Root checkpoint) {
        packs.whenStored(() -> {
            mayBeStored = true;
            checkpoint.write(store, own);
        });
    }

    /** Whether a checkpoint of this run was sent to the store, with or without a reply. */
    boolean mayBeStored() {
        return mayBeStored;
    }

    /** Deletes this run's checkpoint. */
    void deleteOwn() {
        store.objects().delete(own);
    }

    /**
     * Deletes this run's checkpoint and the obsolete ones, after the backup is complete. A failure
     * is only a warning, because a later pruning deletes them too.
     */
    void deleteAll() {
        try {
            deleteOwn();
            earlier.forEach(store.objects()::delete);
        } catch (StorageException e) {
            store.warn("cannot delete a checkpoint of the completed backup: " + e.getMessage());
        }
    }
}
