package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.StorageException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Frees space in a backup store by compacting the packs (data objects) in which more than half of
 * the bytes are no longer used by any backup. It copies the live blocks to new packs, and rewrites
 * the block maps that refer to them. The caller then points the backups at the new maps, by
 * replacing their root objects. One thread calls it; reads run concurrently.
 */
final class Repacking {
    private static final int IN_FLIGHT = 32;

    /** Bounds the memory for rewritten leaves to about 50 MB; the next pruning moves the rest. */
    private static final long MAX_MOVED_BYTES = 50_000_000;

    private static final int BYTES_PER_LEAF = 200;

    private final VolumeStore store;
    private final List<Backup> backups;
    private final LeafVersions versions;
    private final Map<String, Long> sizes;

    /** Prepares a compaction. {@code sizes} has the size of each pack that may be replaced. */
    Repacking(VolumeStore store, List<Backup> backups, Map<String, Long> sizes) {
        this.store = store;
        this.backups = backups;
        this.versions = new LeafVersions(store, backups, LeafVersions.MAX_VERSIONS);
        this.sizes = sizes;
    }

    /**
     * Estimates, without reading a map, whether more than half of the stored bytes are dead. The
     * live bytes are about the data of the oldest backup plus what was sent for the later ones.
     */
    static boolean pays(List<Backup> backups, long stored) {
        long later = backups.stream().skip(1).mapToLong(Backup::sent).sum();
        return !backups.isEmpty() && stored > 2 * (backups.getFirst().data() + later);
    }

    /**
     * Compacts the packs, and returns the location of the new map of each backup whose map changed.
     */
    Map<Backup, Place> run(NewPacks packs) {
        Set<String> old = mostlyDead();
        Move move = new Move(old, packs);
        versions.visit(part -> part.uses(old), move);
        Map<Backup, Place> maps = new HashMap<>();
        for (Backup backup : backups) {
            BackupMap map = store.map(backup);
            if (old.contains(backup.map().pack())
                    || map.parts().values().stream()
                            .anyMatch(part -> move.moved.containsKey(part.place()))) {
                map.parts().replaceAll((_, part) -> move.moved.getOrDefault(part.place(), part));
                maps.put(backup, packs.map(map));
            }
        }
        return maps;
    }

    private Set<String> mostlyDead() {
        Count count = new Count();
        backups.forEach(backup -> count.need(backup.map(), 1, 1));
        versions.visit(_ -> true, count);
        return sizes.entrySet().stream()
                .filter(pack -> 2 * count.needed.getOrDefault(pack.getKey(), 0L) < pack.getValue())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * A visitor that finds the live blocks in each chunk of a part of the volume. A chunk has at
     * most 64 blocks, so its live blocks are a bit mask in one {@code long}.
     */
    private abstract static class LiveBlocks implements LeafVersions.Visitor {
        private final List<Place> leaves = new ArrayList<>();
        private final Map<Place, Long> live = new LinkedHashMap<>();

        /**
         * Processes one part, given its leaves and the live blocks of its chunks. Returns whether
         * to continue with the next part.
         */
        abstract boolean part(List<Place> leaves, Map<Place, Long> live);

        @Override
        public void leaf(Place place, Leaf leaf, BitSet backups) {
            leaves.add(place);
            for (Leaf.Piece piece : leaf.pieces().values()) {
                live.merge(
                        piece.chunk(),
                        (-1L >>> (Long.SIZE - piece.count())) << piece.index(),
                        (a, b) -> a | b);
            }
        }

        @Override
        public void unreadable(BitSet backups, StorageException cause) {
            throw cause;
        }

        @Override
        public boolean endOfPart() {
            boolean more = part(leaves, live);
            leaves.clear();
            live.clear();
            return more;
        }
    }

    /** Estimates the live bytes of each pack. */
    private static final class Count extends LiveBlocks {
        private final Map<String, Long> needed = new HashMap<>();

        /**
         * Adds the live bytes of one part. The number of blocks in a chunk is not recorded, so it
         * is estimated from the position of the last live block.
         */
        @Override
        boolean part(List<Place> leaves, Map<Place, Long> live) {
            leaves.forEach(place -> need(place, 1, 1));
            live.forEach((chunk, bits) ->
                    need(chunk, Long.bitCount(bits), Long.SIZE - Long.numberOfLeadingZeros(bits)));
            return true;
        }

        void need(Place place, int liveBlocks, int blocks) {
            needed.merge(place.pack(), (long) place.length() * liveBlocks / blocks, Long::sum);
        }
    }

    private final class Move extends LiveBlocks {
        private final Set<String> old;
        private final NewPacks packs;
        private final Map<Place, BackupMap.Part> moved = new HashMap<>();
        private long heapBytes;

        Move(Set<String> old, NewPacks packs) {
            this.old = old;
            this.packs = packs;
        }

        @Override
        boolean part(List<Place> leaves, Map<Place, Long> live) {
            Map<Place, Place> chunks = new HashMap<>();
            try (Ahead<Runnable> copying = store.ahead(IN_FLIGHT, Runnable::run)) {
                live.forEach((chunk, bits) -> {
                    if (old.contains(chunk.pack())) {
                        copying.add(() -> {
                            PackForm.Frame compressed = compact(chunk, bits);
                            return () -> chunks.put(chunk, packs.data(compressed));
                        });
                    }
                });
                copying.finish();
            }
            for (Place place : leaves) {
                BackupMap.Part part = packs.leaf(redirect(store.leaf(place), chunks, live));
                moved.put(place, part);
                heapBytes += BYTES_PER_LEAF + (long) Integer.BYTES * part.data().size();
            }
            return heapBytes < MAX_MOVED_BYTES;
        }
    }

    private static Leaf redirect(Leaf leaf, Map<Place, Place> chunks, Map<Place, Long> live) {
        leaf.pieces()
                .replaceAll((_, piece) -> {
                    Place next = chunks.get(piece.chunk());
                    long liveBefore =
                            live.getOrDefault(piece.chunk(), 0L) & ((1L << piece.index()) - 1);
                    return next == null
                            ? piece
                            : new Leaf.Piece(piece.count(), next, Long.bitCount(liveBefore));
                });
        return leaf;
    }

    /** Reads a chunk, and returns a new compressed chunk that has only its live blocks. */
    private PackForm.Frame compact(Place chunk, long live) {
        byte[] all = store.frame(chunk);
        byte[] kept = new byte[Long.bitCount(live) * Blocks.SIZE];
        int to = 0;
        for (int block = 0; block < all.length / Blocks.SIZE; block++) {
            if (((live >>> block) & 1) != 0) {
                System.arraycopy(all, block * Blocks.SIZE, kept, to, Blocks.SIZE);
                to += Blocks.SIZE;
            }
        }
        return store.form().compress(kept);
    }
}
