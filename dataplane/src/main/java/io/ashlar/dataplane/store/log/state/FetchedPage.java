package io.ashlar.dataplane.store.log.state;

import io.ashlar.dataplane.store.log.format.LogRecord;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A map page that an event loop reads from the log. It stands for the page only while it {@link
 * #isCurrent}. One thread fills and decodes it, and it does not change afterwards.
 */
public final class FetchedPage {
    private final BlockMap map;
    private final int number;
    private final StoredPage stored;
    private final Segments segments;
    private final List<LogRange> ranges;
    private final long[] generations;
    private final byte[][] parts;
    private @Nullable MapPage page;

    private FetchedPage(BlockMap map, int number, StoredPage stored, Segments segments) {
        this.map = map;
        this.number = number;
        this.stored = stored;
        this.segments = segments;
        this.ranges = stored.ranges();
        this.generations = generations();
        this.parts = new byte[][] {LogRecord.NO_BODY, LogRecord.NO_BODY};
    }

    /**
     * Locates a page that is in the log but not in memory, if that needs no I/O. Any thread may
     * call this.
     */
    public static Optional<FetchedPage> locate(Device device, BlockMap map, int number) {
        long stamp = device.stamp.beginRead();
        StoredPage stored = map.peekUnloaded(number);
        if (stored == null || stored.at() == 0 || !device.stamp.validate(stamp)) {
            return Optional.empty();
        }
        FetchedPage located = new FetchedPage(map, number, stored, device.segments);
        return device.stamp.validate(stamp) ? Optional.of(located) : Optional.empty();
    }

    private long[] generations() {
        return new long[] {
            segments.generationAt(stored.at()), segments.generationAt(stored.changesAt())
        };
    }

    /** Returns the ranges to read: the full copy, and perhaps a delta. */
    public List<LogRange> ranges() {
        return ranges;
    }

    /** Copies the bytes of one of the {@link #ranges}. */
    public void take(MemorySegment bytes, int index) {
        parts[index] = bytes.toArray(ValueLayout.JAVA_BYTE);
    }

    /** Returns false if a range is missing or has a wrong checksum. */
    public boolean decode() {
        MapPage decoded =
                new MapPage(
                        map, number, MemorySegment.ofArray(new long[MapPage.MEMORY / Long.BYTES]));
        page = stored.decode(parts[0], parts[1], decoded) ? decoded : null;
        return page != null;
    }

    /**
     * Returns the content if it is the current one of its page in {@code of}. The caller must
     * validate that with {@link MapSeqLock}.
     */
    public Optional<MapPage> peek(BlockMap of) {
        return of == map && isCurrent() ? Optional.ofNullable(page) : Optional.empty();
    }

    /** A page changes only in memory, and is then stored in another place or generation. */
    private boolean isCurrent() {
        return stored.equals(map.peekUnloaded(number)) && Arrays.equals(generations, generations());
    }

    /** Adds the page to the map cache, unless it is outdated. Runs on the device thread. */
    void install() {
        peek(map).ifPresent(map::install);
    }
}
