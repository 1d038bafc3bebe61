package io.ashlar.dataplane.store.log.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.AbstractList;
import java.util.RandomAccess;

/**
 * The pages of a map as they lie in a root of version 1, 16 bytes each: a large device has
 * millions, too many for an object each.
 */
public final class PageList extends AbstractList<PageList.Page> implements RandomAccess {

    public static final PageList NONE = new PageList(ByteBuffer.allocate(0));

    private static final int ENTRY = 16;

    private final ByteBuffer bytes;

    /** A page of a map: where its bytes begin in the log, and their CRC32C. */
    public record Page(int number, long at, int checksum) {}

    private PageList(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Of so many that lie in {@code from}, which is not to change any more. */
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
