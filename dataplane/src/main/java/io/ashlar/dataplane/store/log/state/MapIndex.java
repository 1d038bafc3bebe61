package io.ashlar.dataplane.store.log.state;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRoot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Locates the pages of a block map in the log.
 *
 * <p>A large device has millions of map pages, too many to list in a checkpoint's top-level record
 * (the root). The index is therefore stored in the log too, in parts that each cover 128 map pages,
 * and the root lists the parts. A checkpoint stores the parts that have changed. A part is loaded
 * on first use into 4 KiB of off-heap memory, from which {@link MapPageCache} evicts it.
 *
 * <p>Each part is stored twice, because one flipped bit would otherwise make 128 MiB of blocks
 * unreachable. The two copies are adjacent, so an unreadable sector can still destroy both.
 */
public final class MapIndex {

    /** The number of map pages per part. */
    public static final int PAGES = 128;

    /** The number of consecutive copies of a part on disk. */
    static final int COPIES = 2;

    private static final int ENTRY = 32;

    /** The size of an entry on disk, with its page number in the part. */
    private static final int STORED_ENTRY = Integer.BYTES + ENTRY;

    /** The log bytes that the index needs per map page. */
    public static final int STORED_BYTES = COPIES * STORED_ENTRY;

    private static final int CHANGES = 8;
    private static final int NEWEST = 16;
    private static final int CHECKSUM = 24;
    private static final int CHANGES_CHECKSUM = 28;

    /** The position of the number of selected blocks in an entry's first word. */
    private static final int SELECTED_SHIFT = 56;

    private static final int AT_BITS = 44;
    private static final long AT_MASK = (1L << AT_BITS) - 1;
    private static final ValueLayout.OfLong U64 =
            ValueLayout.JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfInt U32 =
            ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final DeviceFile log;
    private final Segments segments;
    private final MapPageCache memory;
    private final MapSeqLock stamp;
    private final LoadedPages loaded;
    private @Nullable Part[] parts;
    private int pages;
    private int uncountedPages;

    /** One part of the index. Its entries are null unless they are in memory. */
    final class Part {
        @Nullable MemorySegment entries;
        MapRoot.IndexPart stored;
        boolean dirty;

        Part(MapRoot.IndexPart stored) {
            this.stored = stored;
        }

        /**
         * Frees the entries, unless they are dirty or a checkpoint may need them for a cached page.
         * Returns whether it did.
         */
        boolean evict() {
            if (dirty || loaded.hasPart(stored.number())) {
                return false;
            }
            unload();
            return true;
        }

        private void unload() {
            MemorySegment present = entries;
            if (present != null) {
                stamp.beginWrite(); // the memory will be reused for another part
                entries = null;
                stamp.endWrite();
                memory.releaseIndex(this, present);
            }
        }
    }

    MapIndex(LoadedPages loaded, Device device) {
        this.loaded = loaded;
        this.log = device.log;
        this.segments = device.segments;
        this.memory = device.cache;
        this.stamp = device.stamp;
        this.pages = loaded.count();
        this.parts = new Part[Math.ceilDiv(pages, PAGES)];
    }

    /** Extends the index to {@code count} pages in total. */
    void grow(int count) {
        pages = count;
        parts = Arrays.copyOf(parts, Math.ceilDiv(count, PAGES));
    }

    private static long offset(int page) {
        return (long) (page % PAGES) * ENTRY;
    }

    /** Returns a page's location, or null if it is not stored. */
    public @Nullable StoredPage get(int page) {
        Part part = parts[page / PAGES];
        return part == null ? null : entry(entries(part), page);
    }

    /** Returns the first page of the part that follows a page's part. */
    static int endOfPart(int page) {
        return (page / PAGES + 1) * PAGES;
    }

    /** Returns the first stored page in {@code [from, end)}, or the end. */
    int next(int from, int end) {
        for (int page = from; page < Math.min(end, pages); ) {
            if (get(page) != null) {
                return page;
            }
            page = parts[page / PAGES] == null ? endOfPart(page) : page + 1;
        }
        return end;
    }

    /** Returns the log range that {@link #get} would read first, if any. */
    List<LogRange> rangesToLoad(int page) {
        Part part = parts[page / PAGES];
        return part == null || part.entries != null
                ? List.of()
                : List.of(new LogRange(part.stored.at(), part.stored.pages() * STORED_ENTRY));
    }

    private static @Nullable StoredPage entry(MemorySegment entries, int page) {
        long at = offset(page);
        long newest = entries.get(U64, at + NEWEST);
        long whole = entries.get(U64, at);
        long changes = entries.get(U64, at + CHANGES);
        if (whole == 0 && newest == 0 && changes == 0) {
            return null;
        }
        int selected = (int) (whole >>> SELECTED_SHIFT);
        if (selected > 0) { // a reference has its blocks in the fields of a delta
            return new StoredPage(
                    whole & (1L << SELECTED_SHIFT) - 1,
                    entries.get(U32, at + CHECKSUM),
                    0,
                    0,
                    0,
                    newest,
                    new Selection(selected, changes, entries.get(U32, at + CHANGES_CHECKSUM)));
        }
        return new StoredPage(
                whole,
                entries.get(U32, at + CHECKSUM),
                (changes & AT_MASK) << 3,
                (int) (changes >>> AT_BITS),
                entries.get(U32, at + CHANGES_CHECKSUM),
                newest,
                Selection.NONE);
    }

    /**
     * Returns whether a page is known not to be stored. Other threads must validate with {@link
     * MapSeqLock}.
     */
    boolean isAbsent(int page) {
        Part part = peekPart(page);
        if (part == null) {
            return true;
        }
        MemorySegment entries = part.entries;
        return entries != null && entry(entries, page) == null;
    }

    /**
     * Like {@link #get}, but null if that needs I/O. Other threads must validate with {@link
     * MapSeqLock}.
     */
    @Nullable StoredPage peek(int page) {
        Part part = peekPart(page);
        MemorySegment entries = part == null ? null : part.entries;
        return entries == null ? null : entry(entries, page);
    }

    private @Nullable Part peekPart(int page) {
        @Nullable Part[] seen = parts;
        return page / PAGES < seen.length ? seen[page / PAGES] : null;
    }

    /**
     * Returns whether a stored page may hold a seq above {@code after}. Loads at most the index
     * part.
     */
    boolean mayHold(int page, long after) {
        StoredPage stored = partMayHold(page / PAGES, after) ? get(page) : null;
        return stored != null && stored.newest() > after;
    }

    /** Like {@link #mayHold}, for all pages of a part. Does no I/O. */
    boolean partMayHold(int number, long after) {
        Part part = parts[number];
        return part != null && (part.dirty || part.stored.newest() > after);
    }

    /** Records a page's new location, and releases the old one. */
    void put(int page, StoredPage now) {
        Part part = parts[page / PAGES];
        if (part == null) {
            part = new Part(MapRoot.IndexPart.none(page / PAGES));
            part.entries = memory.indexEntries(part);
            parts[page / PAGES] = part;
        }
        MemorySegment entries = entries(part);
        StoredPage before = entry(entries, page);
        if (before != null) {
            count(before, -1);
        }
        write(entries, page, now);
        count(now, 1);
        change(part);
    }

    private static void write(MemorySegment entries, int page, StoredPage now) {
        long at = offset(page);
        Selection selected = now.selected();
        entries.set(U64, at, (long) selected.count() << SELECTED_SHIFT | now.at());
        entries.set(
                U64,
                at + CHANGES,
                (long) now.changed() << AT_BITS | now.changesAt() >>> 3 | selected.low());
        entries.set(U64, at + NEWEST, now.newest());
        entries.set(U32, at + CHECKSUM, now.checksum());
        entries.set(U32, at + CHANGES_CHECKSUM, now.changesChecksum() | selected.high());
    }

    private void count(StoredPage page, int sign) {
        segments.countMap(page.at(), sign * Blocks.SIZE);
        segments.countMap(page.changesAt(), sign * MapPage.changesBytes(page.changed()));
    }

    private void change(Part part) {
        memory.indexChanged(part.dirty ? 0 : 1);
        part.dirty = true;
    }

    /**
     * Returns a part's entries, loading them if needed. If both copies are damaged, all its pages
     * are lost.
     */
    private MemorySegment entries(Part part) {
        MemorySegment present = part.entries;
        if (present != null) {
            return present;
        }
        Optional<byte[]> bytes = read(part.stored);
        MemorySegment entries = memory.indexEntries(part);
        if (bytes.isPresent()) {
            fill(entries, bytes.get());
        } else {
            int first = part.stored.number() * PAGES;
            int count = Math.min(PAGES, pages - first);
            for (int page = first; page < first + count; page++) {
                write(entries, page, StoredPage.LOST);
            }
            segments.countMapPages(count - part.stored.pages());
            uncountedPages += count - part.stored.pages();
            change(part);
        }
        stamp.beginWrite(); // publish atomically to fast-path readers
        part.entries = entries;
        stamp.endWrite();
        return entries;
    }

    private static void fill(MemorySegment entries, byte[] stored) {
        ByteBuffer numbers = ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at < stored.length; at += STORED_ENTRY) {
            long to = offset(numbers.getInt(at));
            MemorySegment.copy(stored, at + Integer.BYTES, entries, JAVA_BYTE, to, ENTRY);
        }
    }

    private Optional<byte[]> read(MapRoot.IndexPart stored) {
        memory.fetched();
        IOException failure = null;
        for (int copy = 0; copy < COPIES; copy++) {
            try {
                Optional<byte[]> bytes = copy(log, stored, copy);
                if (bytes.isPresent()) {
                    return bytes;
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) { // a later read may succeed, so do not mark pages lost
            throw new UncheckedIOException(
                    "cannot read block map index part " + stored.number(), failure);
        }
        return Optional.empty();
    }

    private static Optional<byte[]> copy(ByteSource from, MapRoot.IndexPart stored, int copy)
            throws IOException {
        int length = stored.pages() * STORED_ENTRY;
        long at = stored.at() + (long) copy * length;
        return StoredPage.bytes(from, at, length, stored.checksum());
    }

    /** Returns whether all copies of a part match their checksum. */
    public static boolean isIntact(ByteSource from, MapRoot.IndexPart stored) throws IOException {
        for (int copy = 0; copy < COPIES; copy++) {
            if (copy(from, stored, copy).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the numbers of the parts that differ from their stored form. */
    public List<Integer> dirtyParts() {
        List<Integer> dirty = new ArrayList<>();
        for (int i = 0; i < parts.length; i++) {
            Part part = parts[i];
            if (part != null && part.dirty) {
                dirty.add(i);
            }
        }
        return dirty;
    }

    /** Encodes a part: its entries in page order, followed by a second copy. */
    public byte[] toBytes(int number) {
        Part part = parts[number];
        if (part == null) {
            return LogRecord.NO_BODY;
        }
        MemorySegment entries = entries(part);
        ByteBuffer bytes = ByteBuffer.allocate(PAGES * STORED_ENTRY).order(ByteOrder.LITTLE_ENDIAN);
        for (int page = 0; page < PAGES; page++) {
            if (entry(entries, page) != null) {
                bytes.putInt(page).put(entries.asSlice(offset(page), ENTRY).toArray(JAVA_BYTE));
            }
        }
        int length = bytes.position();
        byte[] copies = Arrays.copyOf(bytes.array(), COPIES * length);
        System.arraycopy(copies, 0, copies, length, length);
        return copies;
    }

    /** Records that the result of {@link #toBytes} was stored at this offset. */
    public void stored(int number, long at, byte[] bytes) {
        Part part = parts[number];
        if (part == null) {
            return;
        }
        long newest = 0;
        for (int page = 0; page < PAGES; page++) {
            StoredPage stored = entry(entries(part), page);
            newest = stored == null ? newest : Math.max(newest, stored.newest());
        }
        int length = bytes.length / COPIES;
        int checksum = Checksum.of(bytes, 0, length);
        count(part.stored, -1);
        part.stored = new MapRoot.IndexPart(number, length / STORED_ENTRY, at, checksum, newest);
        count(part.stored, 1);
        part.dirty = false;
        memory.indexChanged(-1);
        if (length == 0) {
            parts[number] = null;
            part.unload();
        }
    }

    private void count(MapRoot.IndexPart part, int sign) {
        segments.countMap(part.at(), sign * part.pages() * STORED_BYTES);
    }

    /** Returns whether a part differs from its stored form. */
    public boolean isDirty(int number) {
        Part part = parts[number];
        return part != null && part.dirty;
    }

    /** Returns whether at least a quarter of the pages in a page's part are stored. */
    boolean isDense(int page) {
        Part part = parts[page / PAGES];
        int size = Math.min(PAGES, pages - page / PAGES * PAGES);
        return part != null && part.stored.pages() * 4 >= size;
    }

    /** Returns where a part was last stored, or null if it never was. */
    public MapRoot.@Nullable IndexPart part(int number) {
        Part part = parts[number];
        return part == null || part.stored.at() == 0 ? null : part.stored;
    }

    /** Makes the next checkpoint store a part even though it has not changed. */
    public void touch(int number) {
        Part part = parts[number];
        if (part != null) {
            MemorySegment _ = entries(part);
            change(part);
        }
    }

    /** Returns the last stored location of every part. */
    public List<MapRoot.IndexPart> list() {
        List<MapRoot.IndexPart> list = new ArrayList<>();
        for (Part part : parts) {
            if (part != null) {
                list.add(part.stored);
            }
        }
        return list;
    }

    /** Adds a part from a checkpoint root, which already accounts for its space. */
    void restore(MapRoot.IndexPart stored) {
        parts[stored.number()] = stored.pages() == 0 ? null : new Part(stored);
        segments.countMapPages(stored.pages());
    }

    /** Removes a page from the index, and releases its space. */
    void remove(int page) {
        Part part = parts[page / PAGES];
        StoredPage before = part == null ? null : entry(entries(part), page);
        if (part != null && before != null) {
            count(before, -1);
            entries(part).asSlice(offset(page), ENTRY).fill((byte) 0);
            change(part);
        }
    }

    /** Returns how many extra pages are assumed to exist because a part was damaged. */
    int uncountedPages() {
        return uncountedPages;
    }

    /** Frees all parts. Every page must already have been removed. */
    void clear() {
        for (int i = 0; i < parts.length; i++) {
            Part part = parts[i];
            parts[i] = null;
            if (part != null) {
                count(part.stored, -1);
                memory.indexChanged(part.dirty ? -1 : 0);
                part.unload();
            }
        }
    }
}
