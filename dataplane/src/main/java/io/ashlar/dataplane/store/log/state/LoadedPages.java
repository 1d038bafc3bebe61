package io.ashlar.dataplane.store.log.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A sparse array of the block map pages that are in memory. It is allocated in chunks, and only
 * where pages are loaded, to save memory. A map that holds only the old block versions for
 * snapshots may use just one of its millions of pages.
 */
final class LoadedPages {

    /** The number of pages per part. */
    private static final int PART = MapIndex.PAGES;

    private int count;
    private @Nullable Part[] parts;

    private static final class Part {
        private final @Nullable CachedPage[] pages = new CachedPage[PART];
        private int loaded;
    }

    /** Creates an empty array for a map of {@code count} pages. */
    LoadedPages(int count) {
        this.count = count;
        this.parts = new Part[Math.ceilDiv(count, PART)];
    }

    /** Returns the size of the map in pages, loaded or not. */
    int count() {
        return count;
    }

    /** Extends the array to a new total number of pages. */
    void grow(int more) {
        parts = Arrays.copyOf(parts, Math.ceilDiv(more, PART));
        count = more;
    }

    /**
     * Returns a page, or null if it is not in memory. Other threads must validate with {@link
     * MapSeqLock}.
     */
    @Nullable CachedPage get(int number) {
        @Nullable Part[] seen = parts;
        Part part = number / PART < seen.length ? seen[number / PART] : null;
        return part == null ? null : part.pages[number % PART];
    }

    /** Returns whether any page of an index part is in memory. */
    boolean hasPart(int part) {
        return parts[part] != null;
    }

    /** Returns the first page in {@code [from, end)} that is in memory, or the end. */
    int next(int from, int end) {
        for (int number = from; number < Math.min(end, count); ) {
            if (get(number) != null) {
                return number;
            }
            number = hasPart(number / PART) ? number + 1 : MapIndex.endOfPart(number);
        }
        return end;
    }

    void put(CachedPage page) {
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
