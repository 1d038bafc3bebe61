package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.StorageException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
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
        return run(backups, _ -> true, _ -> true);
    }

    /** Describes the damage of a backup, except in the leaves and chunks that another one uses. */
    List<String> runExceptShared(Backup backup, Backup other) {
        Set<Place> shared = leaves(backup);
        shared.retainAll(leaves(other));
        return run(
                        List.of(backup, other),
                        part -> !shared.contains(part.place()),
                        users -> !users.get(1))
                .getFirst()
                .damage();
    }

    private Set<Place> leaves(Backup backup) {
        return store.mapIfReadable(backup).stream()
                .flatMap(map -> map.parts().values().stream())
                .map(BackupMap.Part::place)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** {@code chunks} selects chunks by the indexes of the backups that use them. */
    private List<Backups.Checked> run(
            List<Backup> backups, Predicate<BackupMap.Part> parts, Predicate<BitSet> chunks) {
        Findings findings = new Findings(backups.size());
        try (PackReader reader = new PackReader(store)) {
            new LeafVersions(store, backups, maxVersions)
                    .visit(parts, new Parts(reader, chunks, findings));
            reader.finish();
        }
        return IntStream.range(0, backups.size())
                .mapToObj(i -> new Backups.Checked(backups.get(i), findings.of(i)))
                .toList();
    }

    private static final class Findings {
        private final List<Set<String>> named;
        private final BitSet truncated = new BitSet();

        Findings(int backups) {
            named = Stream.<Set<String>>generate(TreeSet::new).limit(backups).toList();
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
        private final Predicate<BitSet> wanted;
        private final Findings findings;
        private Map<Place, Use> chunks = new HashMap<>();

        Parts(PackReader reader, Predicate<BitSet> wanted, Findings findings) {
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
            chunks.values().removeIf(use -> !wanted.test(use.backups));
            reader.read(chunks.keySet(), new Chunks(chunks, findings));
            chunks = new HashMap<>();
            return true;
        }
    }

    private record Chunks(Map<Place, Use> uses, Findings findings) implements PackReader.Visitor {
        @Override
        public Runnable read(Place place, byte[] content) {
            Use use = Objects.requireNonNull(uses.get(place));
            return content.length >= use.blocks * Blocks.SIZE
                    ? () -> {}
                    : () ->
                            findings.add(
                                    use.backups,
                                    place.pack() + " has fewer blocks than its map says");
        }

        @Override
        public void unreadable(Place place, StorageException cause) {
            findings.add(
                    Objects.requireNonNull(uses.get(place)).backups,
                    String.valueOf(cause.getMessage()));
        }
    }
}
