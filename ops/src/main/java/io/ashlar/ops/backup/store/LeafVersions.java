package io.ashlar.ops.backup.store;

import io.ashlar.common.error.StorageException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Iterates over the block maps of several backups, one 128 MiB part of the volume at a time, in
 * bounded memory. Each backup has a map of each part, a {@link Leaf}, and backups share that leaf
 * if the part did not change between them. Each distinct leaf, called a version of the part, is
 * read only once. No chunk of stored data spans two parts, so a visitor can discard its state at
 * the end of each part. Used by one thread.
 */
final class LeafVersions {
    /**
     * Receives the leaves. All methods run on the thread that called {@code visit}. A set of
     * backups is passed as their indexes in the list of backups.
     */
    interface Visitor {
        void leaf(Place place, Leaf leaf, BitSet backups);

        void unreadable(BitSet backups, StorageException cause);

        /**
         * Called after the last version of a part. Returns whether to continue with the next part.
         */
        boolean endOfPart();
    }

    /**
     * The most leaf locations held in memory at once, about 70 MB of heap. If there are more, the
     * backups' maps are read in several passes.
     */
    static final int MAX_VERSIONS = 500_000;

    private static final int IN_FLIGHT = 8;

    private final VolumeStore store;
    private final List<Backup> backups;
    private final int maxVersions;
    private OptionalInt stoppedBefore = OptionalInt.empty();

    LeafVersions(VolumeStore store, List<Backup> backups, int maxVersions) {
        this.store = store;
        this.backups = backups;
        this.maxVersions = maxVersions;
    }

    void visit(Predicate<BackupMap.Part> wanted, Visitor visitor) {
        var _ = visitFrom(0, wanted, visitor);
    }

    /** Returns the number of the part at which to continue, if the visitor has stopped. */
    OptionalInt visitFrom(int firstPart, Predicate<BackupMap.Part> wanted, Visitor visitor) {
        stoppedBefore = OptionalInt.empty();
        int first = firstPart;
        try (Ahead<Runnable> reading = store.ahead(IN_FLIGHT, this::runUnlessStopped)) {
            while (first < Integer.MAX_VALUE && stoppedBefore.isEmpty()) {
                TreeMap<Integer, Map<Place, BitSet>> parts = new TreeMap<>();
                first = collect(first, wanted, parts, visitor);
                while (!parts.isEmpty() && stoppedBefore.isEmpty()) {
                    int part = parts.firstKey();
                    parts.pollFirstEntry()
                            .getValue()
                            .forEach((place, users) ->
                                    reading.add(() -> read(place, users, visitor)));
                    reading.add(() -> () -> endPart(part, visitor));
                }
            }
            reading.finish();
        }
        return stoppedBefore;
    }

    private void endPart(int part, Visitor visitor) {
        if (!visitor.endOfPart()) {
            stoppedBefore = OptionalInt.of(part + 1);
        }
    }

    private void runUnlessStopped(Runnable step) {
        if (stoppedBefore.isEmpty()) {
            step.run();
        }
    }

    /**
     * Collects the leaf locations of as many parts from {@code first} on as fit in memory, and
     * returns the number of the first part that does not fit.
     */
    private int collect(
            int first,
            Predicate<BackupMap.Part> wanted,
            NavigableMap<Integer, Map<Place, BitSet>> parts,
            Visitor visitor) {
        int end = Integer.MAX_VALUE;
        int versions = 0;
        for (int backup = 0; backup < backups.size(); backup++) {
            for (Map.Entry<Integer, BackupMap.Part> part :
                    map(backup, visitor).parts().subMap(first, end).entrySet()) {
                if (wanted.test(part.getValue())) {
                    BitSet users =
                            parts.computeIfAbsent(part.getKey(), _ -> new LinkedHashMap<>(2))
                                    .computeIfAbsent(part.getValue().place(), _ -> new BitSet());
                    versions += users.isEmpty() ? 1 : 0;
                    users.set(backup);
                }
            }
            while (versions > maxVersions && parts.size() > 1) {
                end = parts.lastKey();
                versions -= parts.pollLastEntry().getValue().size();
            }
        }
        return end;
    }

    private BackupMap map(int backup, Visitor visitor) {
        try {
            return store.map(backups.get(backup));
        } catch (StorageException e) {
            if (!VolumeStore.isDamage(e)) {
                throw e;
            }
            BitSet one = new BitSet();
            one.set(backup);
            visitor.unreadable(one, e);
            return new BackupMap();
        }
    }

    private Runnable read(Place place, BitSet users, Visitor visitor) {
        try {
            Leaf leaf = store.leaf(place);
            return () -> visitor.leaf(place, leaf, users);
        } catch (StorageException e) {
            if (!VolumeStore.isDamage(e)) {
                throw e;
            }
            return () -> visitor.unreadable(users, e);
        }
    }
}
