package io.ashlar.ops.backup.store;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Bounds the number of packs that a backup's map refers to. The map lists the packs of each part,
 * so scattered writes would add an entry to every part with every backup. For a part above the
 * limit, the backup uploads the blocks of its least used packs again.
 */
record PackLimit(int packsPerPart) {

    /** The entries at which a map reaches the limit. They take 32 MiB of heap. */
    private static final int ENTRIES = 8 << 20;

    private static final int MIN_PACKS = 64;

    /** Returns the limit for a map with this many parts. */
    static PackLimit of(int parts) {
        return new PackLimit(Math.max(MIN_PACKS, ENTRIES / Math.max(1, parts)));
    }

    /** Returns the packs that a part should no longer refer to. */
    Set<String> excess(int part, Leaf leaf) {
        Map<String, Integer> blocks = new TreeMap<>();
        leaf.pieces()
                .values()
                .forEach(piece -> blocks.merge(piece.chunk().pack(), piece.count(), Integer::sum));
        int kept = packsPerPart / 2;
        // The limit varies, so that the parts reach it in different backups.
        if (blocks.size() <= packsPerPart + part % kept) {
            return Set.of();
        }
        return blocks.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .limit((long) blocks.size() - kept)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
