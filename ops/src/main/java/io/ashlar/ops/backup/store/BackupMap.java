package io.ashlar.ops.backup.store;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The top level of a backup's two-level block map. The volume is divided into parts of 128 MiB, and
 * each part has its own block map, a {@link Leaf}. This class records where each leaf is stored.
 * Unchanged leaves are shared with earlier backups. Mutable; used by one thread.
 */
final class BackupMap {

    /**
     * The entry for one 128 MiB part of the volume.
     *
     * @param place the location of the part's {@link Leaf}
     * @param data the names of the data packs that the leaf refers to
     * @param blocks the number of blocks in the part that have data
     */
    record Part(Place place, List<String> data, int blocks) {
        boolean uses(Set<String> packs) {
            return packs.contains(place.pack()) || data.stream().anyMatch(packs::contains);
        }
    }

    private final TreeMap<Integer, Part> parts = new TreeMap<>();

    /**
     * The minimum length of each pack, by name. The encoding has these numbers after {@link
     * #repaired}.
     */
    private final Map<String, Integer> minLengths = new HashMap<>();

    /**
     * Whether the gaps that {@link #completeBelow} describes were filled. The encoding has it as
     * the number 1 or 0 after the parts, so earlier versions, which stop reading there, ignore it.
     */
    private boolean repaired;

    /**
     * Returns the offset below which this map is known to contain every block. A new backup that
     * builds on this map must read all data beyond that offset again.
     *
     * <p>Earlier releases could record too small a size for a snapshot of a growing volume. Their
     * later incremental backups then lacked the blocks that were already written beyond that size.
     *
     * @param size the volume size recorded in this map's backup
     * @param smallest the smallest volume size among the backups that this map may build on
     */
    long completeBelow(long size, long smallest) {
        return repaired ? size : smallest;
    }

    /** Records that all data beyond {@link #completeBelow} was read again into this map. */
    void markRepaired() {
        repaired = true;
    }

    /** Returns an empty map for a copy of this one's content. */
    BackupMap withoutParts() {
        BackupMap empty = new BackupMap();
        empty.repaired = repaired;
        return empty;
    }

    /** Returns a much smaller map that has only the places of the leaves. */
    BackupMap withoutDataPacks() {
        BackupMap small = withoutParts();
        parts.forEach((number, part) ->
                small.parts.put(number, new Part(part.place, List.of(), part.blocks)));
        return small;
    }

    /** The parts by number. Part N begins at block N times {@link Leaf#BLOCKS}. */
    NavigableMap<Integer, Part> parts() {
        return parts;
    }

    /**
     * The length that a pack must have at least; a shorter pack was truncated. It is 0 if an
     * earlier release wrote the map.
     */
    int minLength(String pack) {
        return minLengths.getOrDefault(pack, 0);
    }

    void addMinLengths(Map<String, Integer> lengths) {
        minLengths.putAll(lengths);
    }

    void addMinLengths(BackupMap other) {
        minLengths.putAll(other.minLengths);
    }

    /** The numbers of the parts that need one of these packs. */
    List<Integer> partsUsing(Set<String> packs) {
        return parts.entrySet().stream()
                .filter(part -> part.getValue().uses(packs))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Replaces the parts below {@code end} by those of another map. */
    void replaceBelow(int end, BackupMap other) {
        parts.headMap(end).clear();
        parts.putAll(other.parts.headMap(end));
        addMinLengths(other);
    }

    long blocks() {
        return parts.values().stream().mapToLong(Part::blocks).sum();
    }

    /** All packs that the map refers to, with leaves or with data. */
    Set<String> packs() {
        Set<String> packs = new HashSet<>();
        for (Part part : parts.values()) {
            packs.add(part.place.pack());
            packs.addAll(part.data);
        }
        return packs;
    }

    byte[] bytes() {
        List<String> names = packs().stream().sorted().toList();
        Map<String, Integer> numbers = new HashMap<>();
        BytesOut out = new BytesOut();
        out.number(names.size());
        for (String name : names) {
            numbers.put(name, numbers.size());
            out.text(name);
        }
        out.number(parts.size());
        for (Map.Entry<Integer, Part> entry : parts.entrySet()) {
            Part part = entry.getValue();
            out.number(entry.getKey());
            out.number(numbers.getOrDefault(part.place.pack(), 0));
            out.number(part.place.offset());
            out.number(part.place.length());
            out.number(part.blocks);
            out.number(part.data.size());
            part.data.forEach(name -> out.number(numbers.getOrDefault(name, 0)));
        }
        if (repaired || !minLengths.isEmpty()) {
            out.number(repaired ? 1 : 0);
            names.forEach(name -> out.number(minLength(name)));
        }
        return out.bytes();
    }

    static BackupMap read(byte[] bytes) {
        BytesIn in = new BytesIn(bytes);
        String[] names = new String[in.number()];
        for (int i = 0; i < names.length; i++) {
            names[i] = in.text();
        }
        BackupMap map = new BackupMap();
        int count = in.number();
        for (int i = 0; i < count; i++) {
            int number = in.number();
            Place place = new Place(names[in.number()], in.number(), in.number());
            int blocks = in.number();
            String[] data = new String[in.number()];
            for (int pack = 0; pack < data.length; pack++) {
                data[pack] = names[in.number()];
            }
            map.parts.put(number, new Part(place, List.of(data), blocks));
        }
        map.repaired = in.hasMore() && in.number() == 1;
        for (int i = 0; i < names.length && in.hasMore(); i++) {
            map.minLengths.put(names[i], in.number());
        }
        return map;
    }
}
