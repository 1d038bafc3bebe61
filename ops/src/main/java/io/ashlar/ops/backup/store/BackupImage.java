package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.ops.source.SourceImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Random access to a backup. Opening it reads only the top-level block map. If a pruning or a
 * repair moves its data, it continues with the new map. Thread-safe.
 */
final class BackupImage implements SourceImage {

    private record Version(Backup backup, BackupMap map, BackupReadAhead ahead) {}

    /** A piece, and the block of the volume at which it begins. */
    private record Located(long first, Leaf.Piece piece) {
        long end() {
            return first + piece.count();
        }
    }

    private final VolumeStore store;
    private final CachedFrames frames;
    private final Optional<Consumer<MissingData.Range>> skipped;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private volatile Version version;

    BackupImage(
            VolumeStore store,
            Backup backup,
            FrameCache cache,
            Optional<Consumer<MissingData.Range>> skipped) {
        this.store = store;
        this.skipped = skipped;
        BackupMap map = store.map(backup);
        this.frames = new CachedFrames(store, cache);
        this.version = new Version(backup, map, new BackupReadAhead(frames, map));
    }

    @Override
    public long bytes() {
        return version.backup.size();
    }

    @Override
    public Range read(long first, int count) {
        return following((from, skip) -> {
            List<Located> pieces = pieces(from, first, first + count, skip);
            long start = pieces.isEmpty() ? first : Math.min(first, pieces.getFirst().first);
            long end =
                    pieces.isEmpty()
                            ? first + count
                            : Math.max(first + count, pieces.getLast().end());
            return new Range(start, assemble(pieces, start, end, skip));
        });
    }

    @Override
    public Payload readInOrder(long first, int count) {
        return following((from, skip) -> {
            List<Located> pieces = pieces(from, first, first + count, skip);
            from.ahead.dataFrom(first);
            return assemble(pieces, first, first + count, skip);
        });
    }

    /** The answer ends with the first leaf that it needs. */
    @Override
    public BlockRuns status(long first, int count) {
        return following((from, skip) -> {
            Integer number = from.map.parts().ceilingKey((int) (first / Leaf.BLOCKS));
            long start = number == null ? Long.MAX_VALUE : (long) number * Leaf.BLOCKS;
            if (first < start) {
                return BlockRuns.of(PageImage.HOLE, (int) Math.min(count, start - first));
            }
            from.ahead.leavesFrom(first);
            long end = Math.min(first + count, start + Leaf.BLOCKS);
            BlockRuns.Builder runs = new BlockRuns.Builder();
            for (Located piece : pieces(from, first, end, skip)) {
                runs.add(PageImage.HOLE, (int) (piece.first - first - runs.blocks()));
                runs.add(
                        PageImage.DATA, (int) (Math.min(end, piece.end()) - first - runs.blocks()));
            }
            return runs.add(PageImage.HOLE, (int) (end - first - runs.blocks())).build();
        });
    }

    /** It reads no leaf, so a part that spans several extents counts in each as far as it fits. */
    @Override
    public List<Long> dataBytes(long extentBytes) {
        long[] data = new long[(int) Math.ceilDiv(bytes(), extentBytes)];
        version.map
                .parts()
                .forEach((number, part) -> {
                    long end =
                            Math.min(
                                    (number + 1) * Leaf.BYTES,
                                    Blocks.covering(bytes()) << Blocks.SHIFT);
                    for (long at = number * Leaf.BYTES; at < end; ) {
                        int extent = (int) (at / extentBytes);
                        long next = Math.min(end, (extent + 1) * extentBytes);
                        data[extent] += Math.min(next - at, (long) part.blocks() << Blocks.SHIFT);
                        at = next;
                    }
                });
        return LongStream.of(data).boxed().toList();
    }

    private List<Located> pieces(Version from, long first, long end, boolean skip) {
        List<Located> found = new ArrayList<>();
        from.map
                .parts()
                .subMap((int) (first / Leaf.BLOCKS), true, (int) ((end - 1) / Leaf.BLOCKS), true)
                .forEach((number, part) -> {
                    long start = (long) number * Leaf.BLOCKS;
                    await(frames.leaf(part.place()), start, Leaf.BLOCKS, skip).stream()
                            .flatMap(leaf ->
                                    leaf
                                            .piecesFrom((int) Math.max(0, first - start))
                                            .entrySet()
                                            .stream()
                                            .takeWhile(entry -> start + entry.getKey() < end))
                            .forEach(entry ->
                                    found.add(
                                            new Located(start + entry.getKey(), entry.getValue())));
                });
        return found;
    }

    private Payload assemble(List<Located> pieces, long first, long end, boolean skip) {
        Map<Place, CompletableFuture<Object>> chunks =
                frames.chunks(pieces.stream().map(located -> located.piece.chunk()).toList());
        byte[] bytes = new byte[(int) (end - first) << Blocks.SHIFT];
        for (Located located : pieces) {
            long from = Math.max(first, located.first);
            long length =
                    Math.min(Math.min(end, located.end()) << Blocks.SHIFT, bytes())
                            - (from << Blocks.SHIFT);
            int index = located.piece.index() + (int) (from - located.first);
            await(
                            Objects.requireNonNull(chunks.get(located.piece.chunk())),
                            located.first,
                            located.piece.count(),
                            skip)
                    .filter(_ -> length > 0)
                    .ifPresent(chunk ->
                            System.arraycopy(
                                    (byte[]) chunk,
                                    index << Blocks.SHIFT,
                                    bytes,
                                    (int) (from - first) << Blocks.SHIFT,
                                    (int) length));
        }
        return Payload.of(bytes);
    }

    /** Waits for the frame that has these blocks. It is empty if it is damaged and skipped. */
    private <T> Optional<T> await(CompletableFuture<T> frame, long first, int count, boolean skip) {
        try {
            return Optional.of(CachedFrames.await(frame));
        } catch (StorageException e) {
            if (!skip || e.code() != ErrorCode.CORRUPT) {
                throw e;
            }
            store.warn(
                    "%s at offset %s of the backup are unreadable, and are replaced by zeros: %s"
                            .formatted(
                                    new ByteSize((long) count << Blocks.SHIFT),
                                    first << Blocks.SHIFT,
                                    e.getMessage()));
            long offset = first << Blocks.SHIFT;
            skipped.orElseThrow()
                    .accept(
                            new MissingData.Range(
                                    offset,
                                    Math.min((long) count << Blocks.SHIFT, bytes() - offset)));
            return Optional.empty();
        }
    }

    private interface Read<T> {
        T from(Version version, boolean skip);
    }

    /** Runs a read. A failure counts as damage only if the root still names the same map. */
    private <T> T following(Read<T> read) {
        Version from = version;
        while (true) {
            try {
                return read.from(from, false);
            } catch (StorageException e) {
                if (e.code() != ErrorCode.CORRUPT) {
                    throw e;
                }
                Optional<Version> moved = moved(from);
                if (moved.isEmpty()) {
                    if (reported.addAll(store.unreadablePacks())) {
                        StoredPacks.markUnreadable(store);
                    }
                    if (skipped.isPresent()) {
                        return read.from(from, true);
                    }
                    throw e;
                }
                from = moved.get();
                version = from;
            }
        }
    }

    private Optional<Version> moved(Version from) {
        try {
            Backup now = new BackupReader(store).requireCurrent(from.backup).backup();
            if (now.equals(from.backup)) {
                return Optional.empty();
            }
            BackupMap map = store.map(now);
            return Optional.of(new Version(now, map, new BackupReadAhead(frames, map)));
        } catch (StorageException e) { // this says nothing about the requested blocks
            throw new StorageException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void close() {
        frames.close();
    }
}
