package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/**
 * Copies the data of one backup to another store, and builds its map there. Blocks that the target
 * has already are not stored again. One thread calls it; reading, compression and uploads run on
 * worker threads.
 */
final class BackupCopy {

    /**
     * A backup or checkpoint in the target whose blocks the copy may share.
     *
     * @param stored its map in the target
     * @param unusable the packs of that map that are missing or damaged
     * @param original the map of the same backup in the source, which shows the unchanged blocks.
     *     Without one, the blocks are compared
     */
    record Base(BackupMap stored, Set<String> unusable, Optional<BackupMap> original) {}

    private static final int LEAVES_IN_FLIGHT = 8;
    private static final int HASH_BYTES = 32;

    private final VolumeStore source;
    private final VolumeStore target;
    private final NewPacks packs;
    private final List<Base> bases;
    private final long size;
    private final BackupMap wanted;
    private final BackupMap map;
    private final PackReader sourceReader;
    private final PackReader targetReader;

    /** Prepares a copy. Each part builds on the first of the bases that has it. */
    BackupCopy(
            VolumeStore source,
            VolumeStore target,
            NewPacks packs,
            Backup backup,
            List<Base> bases) {
        this.source = source;
        this.target = target;
        this.packs = packs;
        this.bases = bases;
        this.size = backup.size();
        this.wanted = source.map(backup).withoutDataPacks();
        this.map = wanted.withoutParts();
        this.sourceReader = new PackReader(source);
        this.targetReader = new PackReader(target);
    }

    /**
     * Copies all parts, and returns the place of the new map. Call it once.
     *
     * @param saved receives the map so far, and the offset below which it is complete
     */
    Place run(ObjLongConsumer<BackupMap> saved) {
        bases.forEach(base -> map.addMinLengths(base.stored));
        // Sharing comes first, so that no checkpoint has less than the one that it resumes.
        List<Integer> changed = new ArrayList<>();
        for (int number : wanted.parts().keySet()) {
            shared(number)
                    .ifPresentOrElse(
                            part -> map.parts().put(number, part), () -> changed.add(number));
        }
        try (sourceReader;
                targetReader;
                Ahead<Part> leaves = source.ahead(LEAVES_IN_FLIGHT, part -> part.copy(saved))) {
            changed.forEach(number -> leaves.add(() -> new Part(number)));
            leaves.finish();
            sourceReader.finish();
        }
        return packs.map(map);
    }

    private Optional<Base> baseOf(int number) {
        return bases.stream().filter(base -> base.stored.parts().containsKey(number)).findFirst();
    }

    private static Optional<BackupMap.Part> part(BackupMap map, int number) {
        return Optional.ofNullable(map.parts().get(number));
    }

    /** Returns the whole part of a base, if the two backups share it in the source. */
    private Optional<BackupMap.Part> shared(int number) {
        BackupMap.Part part = part(wanted, number).orElseThrow();
        return baseOf(number)
                .filter(base ->
                        base.original.flatMap(of -> part(of, number)).equals(Optional.of(part)))
                .flatMap(base ->
                        part(base.stored, number).filter(found -> !found.uses(base.unusable)))
                .filter(found -> found.blocks() == part.blocks());
    }

    /** Receives one block of a chunk. */
    private interface BlockUse {
        void accept(int block, ByteBuffer data);
    }

    private static void eachBlock(
            Place chunk,
            byte[] content,
            List<Map.Entry<Integer, Leaf.Piece>> pieces,
            BlockUse use) {
        for (Map.Entry<Integer, Leaf.Piece> entry : pieces) {
            Leaf.Piece piece = entry.getValue();
            if (content.length < (piece.index() + piece.count()) * Blocks.SIZE) {
                throw new StorageException(
                        ErrorCode.CORRUPT, chunk.pack() + " has fewer blocks than its map says");
            }
            for (int i = 0; i < piece.count(); i++) {
                use.accept(
                        entry.getKey() + i,
                        ByteBuffer.wrap(content, (piece.index() + i) * Blocks.SIZE, Blocks.SIZE));
            }
        }
    }

    private static byte[] hash(ByteBuffer block) {
        MessageDigest digest = Sha256.digest();
        digest.update(block.duplicate());
        return digest.digest();
    }

    /** The copy of a part that differs from its base. */
    private final class Part implements PackReader.Visitor {
        private final int number;
        private final Leaf leaf = new Leaf();

        /** The blocks to read from the source. */
        private final Map<Place, List<Map.Entry<Integer, Leaf.Piece>>> missing;

        /** The blocks in the target that may be equal to those. */
        private final Leaf similar = new Leaf();

        private final Hashes hashes;

        /** Reads the leaves, on a worker thread. */
        Part(int number) {
            this.number = number;
            Leaf rest = source.leaf(part(wanted, number).orElseThrow().place());
            baseOf(number).ifPresent(base -> buildOn(base, rest));
            Span.of(leaf.mapped()).forEach(span -> rest.clear(span.first(), span.count()));
            this.missing = rest.byChunk();
            this.hashes = new Hashes(similar);
        }

        private void buildOn(Base base, Leaf original) {
            Leaf stored =
                    part(base.stored, number)
                            .filter(found -> !base.unusable.contains(found.place().pack()))
                            .flatMap(found -> target.leafIfReadable(found.place()))
                            .orElseGet(Leaf::new);
            BitSet usable = original.mapped();
            usable.andNot(stored.blocksIn(base.unusable));
            usable.andNot(
                    stored.blocksIn(PackLimit.of(wanted.parts().size()).excess(number, stored)));
            base.original
                    .flatMap(of -> part(of, number))
                    .flatMap(found -> source.leafIfReadable(found.place()))
                    .ifPresentOrElse(
                            before -> {
                                usable.and(original.sharedWith(before));
                                leaf.copy(stored, usable);
                            },
                            () -> similar.copy(stored, usable));
        }

        void copy(ObjLongConsumer<BackupMap> saved) {
            targetReader.read(hashes.chunks.keySet(), hashes);
            targetReader.finish();
            sourceReader.read(missing.keySet(), this);
            sourceReader.then(() -> {
                packs.put(map, number, leaf);
                long end = (number + 1) * Leaf.BYTES;
                if (end < size) {
                    saved.accept(map, end);
                }
            });
        }

        @Override
        public Runnable read(Place chunk, byte[] content) {
            BitSet equal = new BitSet();
            BitSet fresh = new BitSet();
            var pieces = Objects.requireNonNull(missing.get(chunk));
            eachBlock(
                    chunk,
                    content,
                    pieces,
                    (block, data) -> (hashes.has(block, data) ? equal : fresh).set(block));
            if (fresh.isEmpty()) {
                return () -> leaf.copy(similar, equal);
            }
            ByteBuffer kept = ByteBuffer.allocate(fresh.cardinality() * Blocks.SIZE);
            eachBlock(
                    chunk,
                    content,
                    pieces,
                    (block, data) -> {
                        if (fresh.get(block)) {
                            kept.put(data);
                        }
                    });
            PackForm.Frame frame = target.form().compress(kept.array());
            return () -> {
                leaf.copy(similar, equal);
                leaf.put(Span.of(fresh), packs.data(frame));
            };
        }

        @Override
        public void unreadable(Place chunk, StorageException cause) {
            throw cause;
        }
    }

    /** The SHA-256 of each block of a leaf in the target. An unreadable block matches nothing. */
    private static final class Hashes implements PackReader.Visitor {
        private final Map<Place, List<Map.Entry<Integer, Leaf.Piece>>> chunks;
        private final ByteBuffer hashes;

        Hashes(Leaf leaf) {
            this.chunks = leaf.byChunk();
            this.hashes = ByteBuffer.allocate(leaf.mapped().length() * HASH_BYTES);
        }

        boolean has(int block, ByteBuffer data) {
            return block * HASH_BYTES < hashes.capacity()
                    && hashes.slice(block * HASH_BYTES, HASH_BYTES)
                            .equals(ByteBuffer.wrap(hash(data)));
        }

        @Override
        public Runnable read(Place chunk, byte[] content) {
            eachBlock(
                    chunk,
                    content,
                    Objects.requireNonNull(chunks.get(chunk)),
                    (block, data) -> hashes.put(block * HASH_BYTES, hash(data)));
            return () -> {};
        }

        @Override
        public void unreadable(Place chunk, StorageException cause) {}
    }
}
