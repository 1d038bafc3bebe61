package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.volume.SnapshotMark;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Repairs the damaged backups of a volume with data from a new, intact backup. If a lost block has
 * not changed since the damaged backup was made, the new backup has the same content, so the
 * damaged backup's map is pointed at that copy. A lost block cannot be recovered if it has been
 * overwritten on the volume in the meantime. Used by one thread.
 */
final class Repair {
    private final VolumeStore store;
    private final BackupSource source;
    private final Root fresh;
    private final BackupMap freshMap;
    private final StoredPacks stored;

    /**
     * The replacement of each completely repaired leaf, by its old location. Older backups that
     * share the leaf reuse the replacement.
     */
    private final Map<Place, BackupMap.Part> repaired = new HashMap<>();

    /** Prepares a repair. {@code fresh} is the new backup that was made from {@code source}. */
    Repair(VolumeStore store, BackupSource source, Root fresh) {
        this.store = store;
        this.source = source;
        this.fresh = fresh;
        this.freshMap = store.map(fresh.backup());
        this.stored = StoredPacks.list(store);
    }

    /**
     * Repairs the backups, and returns their new roots. It starts with the newest backup, because
     * the fewest blocks have changed since that one.
     */
    List<Root> run(Roots roots, NewPacks packs) {
        List<Root> changed = new ArrayList<>();
        for (Root root : roots.of(fresh.identity()).reversed()) {
            if (!root.name().equals(fresh.name())
                    && root.extension().timeline() == fresh.extension().timeline()
                    && root.backup().isBaseOf(source.cluster(), source.snapshot())) {
                SnapshotMark.parse(root.backup().mark())
                        .flatMap(mark -> repair(root.backup(), mark, packs))
                        .ifPresent(place -> changed.add(root.at(place)));
            }
        }
        return changed;
    }

    private Optional<Place> repair(Backup backup, SnapshotMark mark, NewPacks packs) {
        Optional<BackupMap> readable = store.mapIfReadable(backup);
        if (readable.isEmpty()) {
            return backup.size() == fresh.backup().size() && isUnchangedSince(backup, mark)
                    ? Optional.of(fresh.backup().map())
                    : Optional.empty();
        }
        BackupMap map = readable.get();
        Set<String> unusable = stored.unusable(backup.map(), map);
        if (unusable.isEmpty()) {
            return Optional.empty();
        }
        Map<Integer, BackupMap.Part> before = new TreeMap<>(map.parts());
        ChangesByPart changes =
                new ChangesByPart(
                        map, unusable, part -> repair(backup, map, part, unusable, packs));
        source.changes(mark, backup.size(), changes::add);
        changes.finish();
        map.addMinLengths(freshMap);
        return map.parts().equals(before) && !unusable.contains(backup.map().pack())
                ? Optional.empty()
                : Optional.of(packs.map(map));
    }

    private boolean isUnchangedSince(Backup backup, SnapshotMark mark) {
        boolean[] changed = {false};
        source.changes(mark, backup.size(), _ -> changed[0] = true);
        return !changed[0];
    }

    private void repair(
            Backup backup,
            BackupMap map,
            ChangesByPart.Changes changes,
            Set<String> unusable,
            NewPacks packs) {
        int number = changes.part();
        BackupMap.Part part = map.parts().get(number);
        if (part == null || !part.uses(unusable)) {
            return;
        }
        if (repaired.containsKey(part.place())) {
            map.parts().put(number, repaired.get(part.place()));
            return;
        }
        BitSet changed = changes.data();
        changed.or(changes.zeros());
        Optional<Leaf> leaf = store.leafIfReadable(part.place());
        BitSet lost =
                leaf.map(old -> old.blocksIn(unusable)).orElseGet(() -> allBlocks(backup, number));
        boolean complete = !lost.intersects(changed);
        if (!complete && leaf.isEmpty()) {
            return;
        }
        lost.andNot(changed);
        Leaf next = leaf.orElseGet(Leaf::new);
        next.copy(freshLeaf(number), lost);
        if (complete || !lost.isEmpty()) {
            packs.put(map, number, next);
        }
        if (complete && !next.isEmpty()) {
            repaired.put(part.place(), map.parts().get(number));
        }
    }

    private static BitSet allBlocks(Backup backup, int part) {
        BitSet blocks = new BitSet();
        blocks.set(
                0, (int) Math.min(Leaf.BLOCKS, Blocks.covering(backup.size() - part * Leaf.BYTES)));
        return blocks;
    }

    private Leaf freshLeaf(int number) {
        BackupMap.Part part = freshMap.parts().get(number);
        return part == null ? new Leaf() : store.leaf(part.place());
    }
}
