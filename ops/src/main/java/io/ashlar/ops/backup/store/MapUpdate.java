package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Updates the block map of an earlier backup to match a new snapshot, one part of the volume at a
 * time. It uploads the blocks that have changed, and those whose earlier copy in the store is
 * missing or damaged. One thread calls it; reading and compression run on worker threads.
 */
final class MapUpdate implements AutoCloseable {
    /** Is notified after each chunk of how far the block map is complete. */
    interface Listener {
        /**
         * Reports that the map is complete below {@code endBlock}, which counts from the start of
         * the part. {@code leaf} is the part's map so far.
         */
        void saved(int part, Leaf leaf, int endBlock);
    }

    private static final int CHUNKS_IN_FLIGHT = 48;
    private static final int LEAVES_IN_FLIGHT = 8;

    /**
     * The remaining work for one part of the volume.
     *
     * @param leaf the part's block map, from which the blocks that are now zeros have been removed
     * @param upload the blocks to upload
     */
    private record Work(int part, Leaf leaf, BitSet upload) {}

    private final VolumeStore store;
    private final BackupSource source;
    private final BackupSource.Reader reader;
    private final BackupMap map;
    private final BackupMap unverified;
    private final Set<String> unusable;
    private final PackLimit limit;
    private final NewPacks packs;
    private final Listener listener;
    private final Ahead<Work> leaves;
    private final Ahead<Runnable> chunks;

    MapUpdate(
            VolumeStore store,
            BackupSource source,
            BackupMap map,
            Baseline baseline,
            NewPacks packs,
            Listener listener) {
        this.store = store;
        this.source = source;
        this.reader = source.open();
        this.map = map;
        this.unverified = baseline.unverified();
        this.unusable = baseline.unusable();
        this.limit = PackLimit.of(map.parts().size());
        this.packs = packs;
        this.listener = listener;
        this.leaves = store.ahead(LEAVES_IN_FLIGHT, this::upload);
        this.chunks = store.ahead(CHUNKS_IN_FLIGHT, Runnable::run);
    }

    /**
     * Applies the changes of one part. The caller adds parts in ascending order, and must include
     * every part that uses a missing or damaged pack, even if it has not changed.
     */
    void add(ChangesByPart.Changes changes) {
        Optional<BackupMap.Part> before = Optional.ofNullable(map.parts().get(changes.part()));
        leaves.add(() -> reuseEqualBlocks(prepare(changes, before)));
    }

    /** Takes those of the blocks to upload that another backup has stored already. */
    private Work reuseEqualBlocks(Work work) {
        BackupMap.Part part = unverified.parts().get(work.part);
        if (part == null || unusable.contains(part.place().pack())) {
            return work;
        }
        Leaf stored = new Leaf();
        stored.copy(store.leaf(part.place()), work.upload);
        BitSet equal = new BitSet();
        stored.byChunk()
                .forEach((chunk, pieces) -> {
                    if (!unusable.contains(chunk.pack())) {
                        byte[] data = store.frame(chunk);
                        pieces.forEach(piece ->
                                compare(work.part, piece.getKey(), piece.getValue(), data, equal));
                    }
                });
        work.leaf.copy(stored, equal);
        work.upload.andNot(equal);
        return work;
    }

    private void compare(int part, int first, Leaf.Piece piece, byte[] chunk, BitSet equal) {
        ByteBuffer now = ByteBuffer.wrap(read(part, new Span(first, piece.count())));
        for (int i = 0; i < piece.count(); i++) {
            ByteBuffer stored =
                    ByteBuffer.wrap(chunk, (piece.index() + i) * Blocks.SIZE, Blocks.SIZE);
            equal.set(first + i, stored.equals(now.slice(i * Blocks.SIZE, Blocks.SIZE)));
        }
    }

    private Work prepare(ChangesByPart.Changes changes, Optional<BackupMap.Part> before) {
        int part = changes.part();
        BitSet upload = changes.data();
        if (before.isPresent() && unusable.contains(before.get().place().pack())) {
            ChangesByPart all =
                    new ChangesByPart(new BackupMap(), Set.of(), found -> upload.or(found.data()));
            source.data(
                    part * Leaf.BYTES,
                    Math.min((part + 1) * Leaf.BYTES, source.snapshot().sizeBytes()),
                    all::add);
            all.finish();
            return new Work(part, new Leaf(), upload);
        }
        Leaf leaf = before.map(old -> store.leaf(old.place())).orElseGet(Leaf::new);
        Span.of(changes.zeros()).forEach(span -> leaf.clear(span.first(), span.count()));
        upload.or(leaf.blocksIn(unusable));
        upload.or(leaf.blocksIn(limit.excess(part, leaf)));
        return new Work(part, leaf, upload);
    }

    private void upload(Work work) {
        List<Span> chunk = new ArrayList<>();
        int free = Leaf.CHUNK_BLOCKS;
        for (Span span : Span.of(work.upload)) {
            int first = span.first();
            int end = first + span.count();
            while (first < end) {
                int count = Math.min(end - first, free);
                chunk.add(new Span(first, count));
                first += count;
                free -= count;
                if (free == 0) {
                    upload(work, List.copyOf(chunk));
                    chunk.clear();
                    free = Leaf.CHUNK_BLOCKS;
                }
            }
        }
        if (!chunk.isEmpty()) {
            upload(work, chunk);
        }
        chunks.add(() -> () -> packs.put(map, work.part, work.leaf));
    }

    private void upload(Work work, List<Span> spans) {
        chunks.add(() -> {
            PackForm.Frame compressed = store.form().compress(read(work.part, spans));
            return () -> record(work, spans, packs.data(compressed));
        });
    }

    private byte[] read(int part, List<Span> spans) {
        if (spans.size() == 1) {
            return read(part, spans.getFirst());
        }
        ByteBuffer all =
                ByteBuffer.allocate(spans.stream().mapToInt(Span::count).sum() * Blocks.SIZE);
        spans.forEach(span -> all.put(read(part, span)));
        return all.array();
    }

    /** Pads the volume's last block with zeros. */
    private byte[] read(int part, Span span) {
        long offset = part * Leaf.BYTES + (long) span.first() * Blocks.SIZE;
        int length = span.count() * Blocks.SIZE;
        int stored = (int) Math.min(length, source.snapshot().sizeBytes() - offset);
        byte[] data = reader.read(offset, stored);
        Objects.checkFromIndexSize(0, stored, data.length);
        return stored == length ? data : Arrays.copyOf(data, length);
    }

    private void record(Work work, List<Span> spans, Place chunk) {
        work.leaf.put(spans, chunk);
        listener.saved(work.part, work.leaf, spans.getLast().first() + spans.getLast().count());
    }

    void finish() {
        leaves.finish();
        chunks.finish();
    }

    @Override
    public void close() {
        leaves.close();
        chunks.close();
        reader.close();
    }
}
