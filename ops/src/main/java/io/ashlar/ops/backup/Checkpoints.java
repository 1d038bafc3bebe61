package io.ashlar.ops.backup;

import io.ashlar.common.error.StorageException;
import java.util.BitSet;
import java.util.List;

/**
 * The checkpoints of one run of a backup. A checkpoint is a root whose map is complete up to an
 * offset. The next backup resumes from it, and pruning keeps its packs. One thread.
 */
final class Checkpoints {
    /** Each checkpoint stores the whole map, so the interval grows with what was sent. */
    private static final int INTERVAL_DIVISOR = 8;

    private static final long MAX_INTERVAL_BYTES = 8L << 30;

    private final VolumeStore store;
    private final NewPacks packs;
    private final String own;
    private final List<String> earlier;
    private int dataPacks;
    private int packsAtLastCheckpoint;
    private volatile boolean mayBeStored;

    /** {@code earlier} are the checkpoints of other runs that this run makes obsolete. */
    Checkpoints(VolumeStore store, NewPacks packs, List<String> earlier) {
        this.store = store;
        this.packs = packs;
        this.own = store.checkpoints() + packs.id();
        this.earlier = earlier;
    }

    /** Counts a full data pack, and says whether a checkpoint should follow it. */
    boolean isDueAfterPack() {
        dataPacks++;
        if (dataPacks - packsAtLastCheckpoint
                < Math.min(
                        dataPacks / INTERVAL_DIVISOR,
                        MAX_INTERVAL_BYTES / store.environment().packBytes())) {
            return false;
        }
        packsAtLastCheckpoint = dataPacks;
        return true;
    }

    /** The part of a map that lies below a block; {@code leaf} is the map of that block's part. */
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

    /** Deletes all checkpoints after the backup is complete. A later pruning does it otherwise. */
    void deleteAll() {
        try {
            deleteOwn();
            earlier.forEach(store.objects()::delete);
        } catch (StorageException e) {
            store.warn("cannot delete a checkpoint of the completed backup: " + e.getMessage());
        }
    }
}
