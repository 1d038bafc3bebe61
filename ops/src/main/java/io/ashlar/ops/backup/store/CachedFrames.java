package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Fetches and verifies the frames of one open backup through a {@link FrameCache}. Thread-safe. */
final class CachedFrames implements AutoCloseable {

    /** What a piece of a decoded leaf takes on the heap. */
    private static final int PIECE_BYTES = 112;

    private final VolumeStore store;
    private final FrameCache cache;
    private final ExecutorService threads;

    CachedFrames(VolumeStore store, FrameCache cache) {
        this.store = store;
        this.cache = cache;
        this.threads = store.environment().threads().get();
    }

    long capacity() {
        return cache.capacity();
    }

    /** Starts to fetch a leaf, unless it is cached. */
    CompletableFuture<Leaf> leaf(Place place) {
        return Objects.requireNonNull(fetch(List.of(place), CachedFrames::decodeLeaf).get(place))
                .thenApply(Leaf.class::cast);
    }

    private static Decoded decodeLeaf(byte[] content) {
        Leaf leaf = Leaf.read(content);
        return new Decoded(leaf, (1L + leaf.pieces().size()) * PIECE_BYTES);
    }

    /** Starts to fetch the chunks that are not cached. Neighbours in a pack share a request. */
    Map<Place, CompletableFuture<Object>> chunks(Collection<Place> places) {
        return fetch(places, content -> new Decoded(content, content.length));
    }

    private record Decoded(Object value, long bytes) {}

    private Map<Place, CompletableFuture<Object>> fetch(
            Collection<Place> places, Function<byte[], Decoded> decode) {
        Map<Place, CompletableFuture<Object>> all = new HashMap<>();
        List<Place> missing = new ArrayList<>();
        places.forEach(
                place -> all.computeIfAbsent(place, _ -> cache.lookUp(key(place), missing::add)));
        BiConsumer<Place, Throwable> fail =
                (place, cause) ->
                        cache.fail(key(place), Objects.requireNonNull(all.get(place)), cause);
        if (!missing.isEmpty()) {
            try {
                threads.execute(() -> read(missing, decode, fail));
            } catch (RejectedExecutionException e) {
                missing.forEach(place ->
                        fail.accept(
                                place,
                                new StorageException(
                                        ErrorCode.UNAVAILABLE, "the backup is closed", e)));
            }
        }
        return all;
    }

    private void read(
            List<Place> places,
            Function<byte[], Decoded> decode,
            BiConsumer<Place, Throwable> fail) {
        try (PackReader reader = new PackReader(store)) {
            reader.read(
                    places,
                    new PackReader.Visitor() {
                        @Override
                        public Runnable read(Place place, byte[] content) {
                            Decoded frame = decode.apply(content);
                            cache.complete(key(place), frame.value, frame.bytes);
                            return () -> {};
                        }

                        @Override
                        public void unreadable(Place place, StorageException cause) {
                            fail.accept(
                                    place,
                                    new StorageException(
                                            ErrorCode.CORRUPT,
                                            String.valueOf(cause.getMessage()),
                                            cause));
                        }
                    });
            reader.finish();
        } catch (RuntimeException | OutOfMemoryError e) { // other threads wait for these frames
            places.forEach(place -> fail.accept(place, e));
        }
    }

    private FrameCache.Key key(Place place) {
        return new FrameCache.Key(this, place);
    }

    /** Waits for a frame. Only damage of that frame is {@code CORRUPT}. */
    static <T> T await(CompletableFuture<T> frame) {
        try {
            return frame.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(ErrorCode.UNAVAILABLE, "interrupted", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StorageException failure
                    ? new StorageException(
                            failure.code(), String.valueOf(failure.getMessage()), failure)
                    : new StorageException(ErrorCode.UNAVAILABLE, String.valueOf(e.getCause()), e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        cache.forget(this);
    }
}
