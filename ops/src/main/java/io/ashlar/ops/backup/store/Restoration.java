package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.MissingData;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;

/**
 * Restores a backup to a volume or an image file. One thread calls it; reads and writes run on
 * worker threads.
 */
final class Restoration {
    private static final int LEAVES_IN_FLIGHT = 8;

    private final VolumeStore store;
    private final Backup backup;
    private final RestoreTarget target;
    private final boolean skipUnreadable;
    private final DoubleConsumer progress;

    /** The end of each skipped range, by its start, in bytes. */
    private final TreeMap<Long, Long> skipped = new TreeMap<>();

    private boolean flushFailed;

    Restoration(
            VolumeStore store,
            Backup backup,
            RestoreTarget target,
            boolean skipUnreadable,
            DoubleConsumer progress) {
        this.store = store;
        this.backup = backup;
        this.target = target;
        this.skipUnreadable = skipUnreadable;
        this.progress = progress;
    }

    /** Runs the restore, and returns the unreadable ranges that it skipped, in order. */
    List<MissingData.Range> run() {
        target.begin();
        try (PackReader reader = new PackReader(store);
                Ahead<Runnable> leaves = store.ahead(LEAVES_IN_FLIGHT, Runnable::run)) {
            store.map(backup)
                    .parts()
                    .tailMap((int) (target.resumesAt() / Leaf.BYTES))
                    .forEach((number, part) ->
                            leaves.add(() -> readLeaf(number * Leaf.BYTES, part.place(), reader)));
            leaves.finish();
            reader.finish();
        }
        flushWith(target::flush);
        progress.accept(1);
        return skipped.entrySet().stream()
                .map(range ->
                        new MissingData.Range(range.getKey(), range.getValue() - range.getKey()))
                .toList();
    }

    /**
     * Whether the target may have lost changes. It reports that only once, and the lost changes may
     * include the zeroing that preceded the restore.
     */
    boolean flushFailed() {
        return flushFailed;
    }

    private void flushWith(Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            flushFailed = true;
            throw e;
        }
    }

    private Runnable readLeaf(long start, Place place, PackReader reader) {
        try {
            Part part = new Part(start, store.leaf(place).byChunk());
            return () -> {
                reader.read(part.chunks.keySet(), part);
                reader.then(() -> finishPart(start));
            };
        } catch (StorageException e) {
            return () -> skip(start, Leaf.BYTES, e);
        }
    }

    private void finishPart(long start) {
        progress.accept((double) start / backup.size());
        // A later attempt must find the skipped ranges again, to report them.
        if (skipped.isEmpty()) {
            flushWith(() -> target.completeBelow(Math.min(start + Leaf.BYTES, backup.size())));
        }
    }

    private void skip(long offset, long length, StorageException cause) {
        if (!skipUnreadable || !VolumeStore.isDamage(cause)) {
            throw cause;
        }
        long end = Math.min(offset + length, backup.size());
        Map.Entry<Long, Long> before = skipped.lowerEntry(offset);
        skipped.put(
                before != null && before.getValue() == offset ? before.getKey() : offset,
                Objects.requireNonNullElse(skipped.remove(end), end));
    }

    private final class Part implements PackReader.Visitor {
        private final long start;
        private final Map<Place, List<Map.Entry<Integer, Leaf.Piece>>> chunks;

        Part(long start, Map<Place, List<Map.Entry<Integer, Leaf.Piece>>> chunks) {
            this.start = start;
            this.chunks = chunks;
        }

        @Override
        public Runnable read(Place place, byte[] content) {
            for (Map.Entry<Integer, Leaf.Piece> entry : Objects.requireNonNull(chunks.get(place))) {
                long offset = offset(entry);
                int length = (int) Math.min(length(entry), backup.size() - offset);
                target.write(offset, content, entry.getValue().index() * Blocks.SIZE, length);
            }
            return () -> {};
        }

        @Override
        public void unreadable(Place place, StorageException cause) {
            Objects.requireNonNull(chunks.get(place))
                    .forEach(entry -> skip(offset(entry), length(entry), cause));
        }

        private long offset(Map.Entry<Integer, Leaf.Piece> entry) {
            return start + (long) entry.getKey() * Blocks.SIZE;
        }

        private static long length(Map.Entry<Integer, Leaf.Piece> entry) {
            return (long) entry.getValue().count() * Blocks.SIZE;
        }
    }
}
