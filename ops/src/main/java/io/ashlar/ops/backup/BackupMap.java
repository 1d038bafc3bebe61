package io.ashlar.ops.backup;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Where the maps of a backup's parts lie. Parts that did not change are shared with earlier
 * backups. Mutable; one thread.
 */
final class BackupMap {

    /**
     * The map of one part.
     *
     * @param place of a {@link Leaf}
     * @param data the packs that it names
     * @param blocks with data
     */
    record Part(Place place, Set<String> data, int blocks) {}

    private final TreeMap<Integer, Part> parts = new TreeMap<>();

    /**
     * Whether the gaps that {@link #completeBelow} describes were filled. It is stored as the
     * number 1 after the parts, where earlier versions do not read.
     */
    private boolean repaired;

    /**
     * The offset below which this map, the base of a new backup, certainly lacks no block. Earlier
     * releases could record too small a size for a snapshot of a growing volume. Their later
     * incremental backups then lacked the blocks that were already written beyond that size.
     *
     * @param size of this map's backup
     * @param smallest size of all backups that it may build on
     */
    long completeBelow(long size, long smallest) {
        return repaired ? size : smallest;
    }

    /** All data beyond {@link #completeBelow} was read again into this map. */
    void markRepaired() {
        repaired = true;
    }

    /** By the part's number: it begins at that many times {@link Leaf#BLOCKS}. */
    Map<Integer, Part> parts() {
        return parts;
    }

    long blocks() {
        return parts.values().stream().mapToLong(Part::blocks).sum();
    }

    /** All that it names. */
    Set<String> packs() {
        Set<String> packs = new TreeSet<>();
        for (Part part : parts.values()) {
            packs.add(part.place.pack());
            packs.addAll(part.data);
        }
        return packs;
    }

    byte[] bytes() {
        List<String> names = List.copyOf(packs());
        Map<String, Integer> numbers = new TreeMap<>();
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
        if (repaired) {
            out.number(1);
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
            Set<String> data = new TreeSet<>();
            for (int left = in.number(); left > 0; left--) {
                data.add(names[in.number()]);
            }
            map.parts.put(number, new Part(place, data, blocks));
        }
        map.repaired = in.hasMore() && in.number() == 1;
        return map;
    }
}
