package io.ashlar.ops.backup.store;

import io.ashlar.common.error.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reads many frames (compressed pieces of a backup) concurrently from the pack objects that hold
 * them. Frames that lie close together in a pack are fetched with a single request. One thread
 * calls it.
 */
final class PackReader implements AutoCloseable {
    /** Receives the frames that were read, and the errors of those that could not be read. */
    interface Visitor {
        /** Runs on a worker thread; the action that it returns runs on the reader's thread. */
        Runnable read(Place place, byte[] content);

        /** Runs on the reader's thread. */
        void unreadable(Place place, StorageException cause);
    }

    /** A byte range of one pack that is fetched with one request, and the frames in that range. */
    private record Range(String pack, int offset, int end, List<Place> frames) {}

    private static final int MAX_RANGE_BYTES = 16 << 20;

    /**
     * The largest gap between two frames that one request covers. Reading this many unneeded bytes
     * is cheaper than a second request.
     */
    private static final int MAX_GAP_BYTES = 256 << 10;

    private static final long BYTES_IN_FLIGHT = 96 << 20;
    private static final int IN_FLIGHT = 32;

    private final VolumeStore store;
    private final Ahead<Runnable> ranges;
    private final Ahead<Runnable> frames;
    private String lastPack = "";

    PackReader(VolumeStore store) {
        this.store = store;
        this.ranges = store.ahead(IN_FLIGHT, BYTES_IN_FLIGHT, Runnable::run);
        this.frames = store.ahead(IN_FLIGHT, Runnable::run);
    }

    /** Starts to read frames. A failure of the store as a whole is thrown by a later call. */
    void read(Collection<Place> places, Visitor visitor) {
        for (Range range : join(places)) {
            boolean firstOfPack = !range.pack.equals(lastPack);
            lastPack = range.pack;
            ranges.add(
                    range.end - range.offset,
                    () -> {
                        Optional<byte[]> bytes = fetch(range, firstOfPack);
                        return () ->
                                range.frames.forEach(place ->
                                        frames.add(() -> visit(place, range, bytes, visitor)));
                    });
        }
    }

    /** Runs an action on this thread after all frames so far have been visited. */
    void then(Runnable action) {
        ranges.add(() -> () -> frames.add(() -> action));
    }

    private static List<Range> join(Collection<Place> places) {
        List<Range> joined = new ArrayList<>();
        for (Place place :
                places.stream()
                        .sorted(Comparator.comparing(Place::pack).thenComparingInt(Place::offset))
                        .toList()) {
            int end = place.offset() + place.length();
            if (!joined.isEmpty() && isNear(joined.getLast(), place)) {
                Range last = joined.removeLast();
                last.frames.add(place);
                joined.add(new Range(last.pack, last.offset, Math.max(last.end, end), last.frames));
            } else {
                int offset =
                        place.offset() <= MAX_GAP_BYTES ? 0 : place.offset(); // with the header
                joined.add(new Range(place.pack(), offset, end, new ArrayList<>(List.of(place))));
            }
        }
        return joined;
    }

    private static boolean isNear(Range range, Place next) {
        return range.pack.equals(next.pack())
                && next.offset() - range.end <= MAX_GAP_BYTES
                && next.offset() + next.length() - range.offset <= MAX_RANGE_BYTES;
    }

    /**
     * Fetches a range. Returns empty if any of it is unreadable; its frames are then read one by
     * one.
     */
    private Optional<byte[]> fetch(Range range, boolean firstOfPack) {
        int length = range.end - range.offset;
        return VolumeStore.unlessDamaged(
                        () -> {
                            byte[] bytes = store.objects().read(range.pack, range.offset, length);
                            if (range.offset == 0) {
                                store.cacheHeader(
                                        range.pack, Arrays.copyOf(bytes, PackForm.HEADER_BYTES));
                            } else if (firstOfPack) {
                                store.header(range.pack); // cache it once for all frames
                            }
                            return bytes;
                        })
                .filter(bytes -> bytes.length == length);
    }

    private Runnable visit(Place place, Range range, Optional<byte[]> bytes, Visitor visitor) {
        byte[] content;
        try {
            content =
                    bytes.flatMap(fetched -> open(place, range, fetched))
                            .orElseGet(() -> store.frame(place));
        } catch (StorageException e) {
            if (VolumeStore.isDamage(e)) {
                return () -> visitor.unreadable(place, e);
            }
            throw e;
        }
        return visitor.read(place, content);
    }

    private Optional<byte[]> open(Place place, Range range, byte[] fetched) {
        int from = place.offset() - range.offset;
        ByteBuffer sealed = ByteBuffer.wrap(fetched, from, place.length());
        return VolumeStore.unlessDamaged(
                () -> store.form().open(store.header(place.pack()), place, sealed));
    }

    void finish() {
        ranges.finish();
        frames.finish();
    }

    @Override
    public void close() {
        ranges.close();
        frames.close();
    }
}
