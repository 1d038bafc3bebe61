package io.ashlar.dataplane.store.log.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.AbstractList;
import java.util.RandomAccess;

/**
 * The locations of a mirror's block map pages, as a checkpoint lists them in version 1 of the disk
 * format. The list decodes its 16-byte entries on access, because a large device has too many pages
 * to allocate an object for each.
 */
public final class PageList extends AbstractList<PageList.Page> implements RandomAccess {

    public static final PageList NONE = new PageList(ByteBuffer.allocate(0));

    private static final int ENTRY = 16;

    private final ByteBuffer bytes;

    /** A map page's number, log offset and CRC32C. */
    public record Page(int number, long at, int checksum) {}

    private PageList(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Consumes {@code count} entries from a buffer, whose content must not change afterwards. */
    static PageList read(ByteBuffer from, int count) {
        ByteBuffer bytes = from.slice(from.position(), count * ENTRY);
        from.position(from.position() + count * ENTRY);
        return new PageList(bytes.order(ByteOrder.LITTLE_ENDIAN));
    }

    @Override
    public Page get(int index) {
        int at = index * ENTRY;
        return new Page(bytes.getInt(at), bytes.getLong(at + 4), bytes.getInt(at + 12));
    }

    @Override
    public int size() {
        return bytes.capacity() / ENTRY;
    }
}
