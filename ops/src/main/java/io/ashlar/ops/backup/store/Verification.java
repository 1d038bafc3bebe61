package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.StorageException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Verifies backups of one volume by reading all their data and block maps. Data that several
 * backups share is read only once. One thread calls it.
 */
final class Verification {
    /** The maximum number of problems reported for each backup. */
    private static final int MAX_FINDINGS = 20;

    /** The backups that use a chunk, and how many blocks they expect in it. */
    private static final class Use {
        private final BitSet backups = new BitSet();
        private int blocks;
    }

    private final VolumeStore store;
    private final int maxVersions;
    private final Set<String> damagedPacks = new TreeSet<>();

    Verification(VolumeStore store) {
        this(store, LeafVersions.MAX_VERSIONS);
    }

    Verification(VolumeStore store, int maxVersions) {
        this.store = store;
        this.maxVersions = maxVersions;
    }

    /**
     * Verifies backups, and returns their results in the same order. It throws if the store as a
     * whole fails.
     */
    List<Backups.Checked> run(List<Backup> backups) {
        return run(backups, _ -> true, (_, _) -> true, new Findings(backups));
    }

    /**
     * Reads the backups from a part on, except for the data in some packs. Its findings are in
     * {@link #damagedPacks}.
     *
     * @param enough is asked after each part whether to stop
     * @return the part at which to continue, if it has stopped
     */
    OptionalInt runFrom(
            List<Backup> backups,
            int firstPart,
            Predicate<String> skipped,
            BooleanSupplier enough) {
        return read(
                backups,
                firstPart,
                _ -> true,
                (place, _) -> !skipped.test(place.pack()),
                new Findings(backups),
                enough);
    }

    /**
     * Finds out which backups need something unreadable in the suspect packs. It reads nothing for
     * a backup that is already known to be damaged.
     */
    List<Backups.Checked> runOn(List<Backup> backups, Predicate<String> suspect) {
        Findings findings = new Findings(backups);
        return run(
                backups,
                part -> suspect.test(part.place().pack()) || part.data().stream().anyMatch(suspect),
                (place, users) -> suspect.test(place.pack()) && findings.hasIntact(users),
                findings);
    }

    /** The packs in which this object has found damage so far. */
    Set<String> damagedPacks() {
        damagedPacks.addAll(store.unreadablePacks());
        return damagedPacks;
    }

    /** Describes the damage of a backup, except in the leaves and chunks that another one uses. */
    List<String> runExceptShared(Backup backup, Backup other) {
        Set<Place> shared = leaves(backup);
        shared.retainAll(leaves(other));
        List<Backup> both = List.of(backup, other);
        return run(
                        both,
                        part -> !shared.contains(part.place()),
                        (_, users) -> !users.get(1),
                        new Findings(both))
                .getFirst()
                .damage();
    }

    private Set<Place> leaves(Backup backup) {
        return store.mapIfReadable(backup).stream()
                .flatMap(map -> map.parts().values().stream())
                .map(BackupMap.Part::place)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /**
     * {@code chunks} selects chunks by their place and the indexes of the backups that use them.
     */
    private List<Backups.Checked> run(
            List<Backup> backups,
            Predicate<BackupMap.Part> parts,
            BiPredicate<Place, BitSet> chunks,
            Findings findings) {
        var _ = read(backups, 0, parts, chunks, findings, () -> false);
        return IntStream.range(0, backups.size())
                .mapToObj(i -> new Backups.Checked(backups.get(i), findings.of(i)))
                .toList();
    }

    private OptionalInt read(
            List<Backup> backups,
            int firstPart,
            Predicate<BackupMap.Part> parts,
            BiPredicate<Place, BitSet> chunks,
            Findings findings,
            BooleanSupplier enough) {
        try (PackReader reader = new PackReader(store)) {
            OptionalInt next =
                    new LeafVersions(store, backups, maxVersions)
                            .visitFrom(
                                    firstPart, parts, new Parts(reader, chunks, findings, enough));
            reader.finish();
            damagedPacks.addAll(findings.packs);
            return next;
        }
    }

    private static final class Findings {
        private final List<Set<String>> named;
        private final BitSet truncated = new BitSet();

        /** The packs that can be read, but contradict a map. */
        private final Set<String> packs = new HashSet<>();

        Findings(List<Backup> backups) {
            named = Stream.<Set<String>>generate(TreeSet::new).limit(backups.size()).toList();
        }

        boolean hasIntact(BitSet backups) {
            return backups.stream().anyMatch(backup -> named.get(backup).isEmpty());
        }

        void add(BitSet backups, String finding) {
            backups.stream()
                    .forEach(backup -> {
                        if (named.get(backup).size() < MAX_FINDINGS) {
                            named.get(backup).add(finding);
                        } else if (!named.get(backup).contains(finding)) {
                            truncated.set(backup);
                        }
                    });
        }

        List<String> of(int backup) {
            return Stream.concat(
                            named.get(backup).stream(),
                            truncated.get(backup) ? Stream.of("and more") : Stream.empty())
                    .toList();
        }
    }

    /**
     * Collects the data chunks that any of the backups uses in one 128 MiB part of the volume, and
     * then reads each chunk once.
     */
    private static final class Parts implements LeafVersions.Visitor {
        private final PackReader reader;
        private final BiPredicate<Place, BitSet> wanted;
        private final BooleanSupplier enough;
        private final Findings findings;
        private Map<Place, Use> chunks = new HashMap<>();

        Parts(
                PackReader reader,
                BiPredicate<Place, BitSet> wanted,
                Findings findings,
                BooleanSupplier enough) {
            this.enough = enough;
            this.reader = reader;
            this.wanted = wanted;
            this.findings = findings;
        }

        @Override
        public void leaf(Place place, Leaf leaf, BitSet backups) {
            for (Leaf.Piece piece : leaf.pieces().values()) {
                Use use = chunks.computeIfAbsent(piece.chunk(), _ -> new Use());
                use.backups.or(backups);
                use.blocks = Math.max(use.blocks, piece.index() + piece.count());
            }
        }

        @Override
        public void unreadable(BitSet backups, StorageException cause) {
            findings.add(backups, String.valueOf(cause.getMessage()));
        }

        @Override
        public boolean endOfPart() {
            chunks.entrySet().removeIf(use -> !wanted.test(use.getKey(), use.getValue().backups));
            reader.read(chunks.keySet(), new Chunks(chunks, findings));
            chunks = new HashMap<>();
            return !enough.getAsBoolean();
        }
    }

    private record Chunks(Map<Place, Use> uses, Findings findings) implements PackReader.Visitor {
        @Override
        public Runnable read(Place place, byte[] content) {
            Use use = Objects.requireNonNull(uses.get(place));
            return content.length >= use.blocks * Blocks.SIZE
                    ? () -> {}
                    : () -> {
                        findings.packs.add(place.pack());
                        findings.add(
                                use.backups, place.pack() + " has fewer blocks than its map says");
                    };
        }

        @Override
        public void unreadable(Place place, StorageException cause) {
            findings.add(
                    Objects.requireNonNull(uses.get(place)).backups,
                    String.valueOf(cause.getMessage()));
        }
    }
}
