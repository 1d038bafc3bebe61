package io.ashlar.dataplane.store.log.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a map that are in memory, by their number. Takes memory where there are any: a map
 * of old versions may have one page of millions.
 */
final class LoadedPages {

    /** Pages that a part has room for. */
    private static final int PART = 128;

    private int count;
    private @Nullable Part[] parts;

    private static final class Part {
        private final @Nullable MapPage[] pages = new MapPage[PART];
        private int loaded;
    }

    /** None, of a map that has so many. */
    LoadedPages(int count) {
        this.count = count;
        this.parts = new Part[Math.ceilDiv(count, PART)];
    }

    /** How many pages the map has. */
    int count() {
        return count;
    }

    /** The map has more pages. */
    void grow(int more) {
        parts = Arrays.copyOf(parts, Math.ceilDiv(more, PART));
        count = more;
    }

    /** A page; null if it is not in memory. From any thread, as {@link MapSeqLock} allows. */
    @Nullable MapPage get(int number) {
        @Nullable Part[] seen = parts;
        Part part = number / PART < seen.length ? seen[number / PART] : null;
        return part == null ? null : part.pages[number % PART];
    }

    void put(MapPage page) {
        Part part = parts[page.number() / PART];
        if (part == null) {
            part = new Part();
            parts[page.number() / PART] = part;
        }
        part.loaded += part.pages[page.number() % PART] == null ? 1 : 0;
        part.pages[page.number() % PART] = page;
    }

    void remove(int number) {
        Part part = parts[number / PART];
        if (part != null && part.pages[number % PART] != null) {
            part.pages[number % PART] = null;
            part.loaded--;
            if (part.loaded == 0) {
                parts[number / PART] = null;
            }
        }
    }
}
