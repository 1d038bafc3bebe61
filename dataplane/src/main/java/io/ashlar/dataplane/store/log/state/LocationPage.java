package io.ashlar.dataplane.store.log.state;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.BlockCodec;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A map page without checksums and seqs, in 7 bytes for each block. A read finds the checksum in
 * the block's {@link BlockTag}. A write needs only the location of the block that it replaces, and
 * to know which snapshots see that block ({@link SnapshotIntervals}).
 *
 * <p>The page also holds the whole entries of up to 16 blocks that have changed since it was last
 * stored in full, so that a checkpoint can store its delta. Everything else needs the {@link
 * MapPage}, which is that full copy with these changes.
 *
 * <p>A location has the log offset / 8 in its low 43 bits, and a code for the encoded length in the
 * others. A block without data has a value below that of any offset.
 */
public final class LocationPage extends EntryPage {

    static final int MAX_CHANGES = 16;

    private static final int LOCATION_BYTES = 6;
    private static final int AT_BITS = 43;
    private static final long AT_MASK = (1L << AT_BITS) - 1;

    /** The length code of a block that compression did not shrink. */
    private static final int INCOMPRESSIBLE = 31;

    private static final long NEVER_WRITTEN = 0;
    private static final long HOLE = 1;
    private static final long ZERO = 2;

    /** A change is a seq above the block's index in 8 bytes, and a checksum. */
    private static final int CHANGE_BYTES = Long.BYTES + Integer.BYTES;

    private static final int INTERVALS_AT = Blocks.PER_PAGE * LOCATION_BYTES;
    private static final int NEWEST_AT = INTERVALS_AT + Blocks.PER_PAGE;
    private static final int CHANGED_AT = NEWEST_AT + Long.BYTES;
    private static final int POSITION_AT = CHANGED_AT + Integer.BYTES;
    private static final int GENERATION_AT = POSITION_AT + Integer.BYTES;
    private static final int CHANGES_AT = GENERATION_AT + Integer.BYTES;

    /** The size of a page in off-heap memory, in bytes. */
    static final int MEMORY = CHANGES_AT + MAX_CHANGES * CHANGE_BYTES;

    // A server has millions of pages, so this object has few fields, and no segment of its own.
    private final MemorySegment chunk;
    private final byte slot;

    /** Copies a clean page that {@link #canHold} accepts. */
    LocationPage(MapPage page, LocationMemory.Slot memory) {
        super(page.map(), page.number());
        this.chunk = memory.chunk();
        this.slot = memory.index();
        boolean withChanges = page.changed() <= MAX_CHANGES;
        int change = 0;
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            location(i, page.kind(i), page.seq(i), page.at(i), page.encodedBytes(i));
            if (withChanges && page.isChanged(i)) {
                change(change++, i, page.seq(i), page.checksum(i));
            }
        }
        chunk.set(JAVA_LONG_UNALIGNED, offset(NEWEST_AT), page.newest());
        chunk.set(JAVA_INT_UNALIGNED, offset(CHANGED_AT), page.changed());
        chunk.set(JAVA_INT_UNALIGNED, offset(GENERATION_AT), map().intervals().generation());
    }

    static boolean canHold(MapPage page) {
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            boolean fits =
                    page.kind(i) == BlockEntry.DATA
                            ? canHold(page.seq(i), page.at(i), page.encodedBytes(i))
                            : page.kind(i) != BlockEntry.LOST
                                    && page.checksum(i) == 0
                                    && (page.seq(i) > 0 || !page.hasEntry(i));
            if (!fits) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a version with data fits. */
    static boolean canHold(long seq, long at, int encodedBytes) {
        return seq > 0
                && seq <= MapPage.MAX_ENCODED_SEQ
                && at >>> 3 > ZERO
                && at >>> 3 <= AT_MASK
                && (encodedBytes < INCOMPRESSIBLE * BlockCodec.UNIT || encodedBytes == Blocks.SIZE);
    }

    LocationMemory.Slot memory() {
        return new LocationMemory.Slot(chunk, slot);
    }

    private long offset(int field) {
        return (long) slot * MEMORY + field;
    }

    private long location(int index) {
        long at = offset(index * LOCATION_BYTES);
        return Integer.toUnsignedLong(chunk.get(JAVA_INT_UNALIGNED, at))
                | Short.toUnsignedLong(chunk.get(JAVA_SHORT_UNALIGNED, at + Integer.BYTES)) << 32;
    }

    private void location(int index, byte kind, long seq, long at, int encodedBytes) {
        long code = Math.min(encodedBytes / BlockCodec.UNIT, INCOMPRESSIBLE);
        long location =
                switch (kind) {
                    case BlockEntry.DATA -> code << AT_BITS | at >>> 3;
                    case BlockEntry.ZERO -> ZERO;
                    default -> seq == 0 ? NEVER_WRITTEN : HOLE;
                };
        long to = offset(index * LOCATION_BYTES);
        chunk.set(JAVA_INT_UNALIGNED, to, (int) location);
        chunk.set(JAVA_SHORT_UNALIGNED, to + Integer.BYTES, (short) (location >>> 32));
        chunk.set(JAVA_BYTE, offset(INTERVALS_AT + index), map().intervals().of(seq));
    }

    public byte kind(int index) {
        long location = location(index);
        return location > ZERO
                ? BlockEntry.DATA
                : location == ZERO ? BlockEntry.ZERO : BlockEntry.HOLE;
    }

    /** Returns false for a block that was never written. */
    public boolean hasEntry(int index) {
        return location(index) != NEVER_WRITTEN;
    }

    @Override
    public long at(int index) {
        long location = location(index);
        return location > ZERO ? (location & AT_MASK) << 3 : 0;
    }

    @Override
    public int encodedBytes(int index) {
        int code = (int) (location(index) >>> AT_BITS);
        return code == INCOMPRESSIBLE ? Blocks.SIZE : code * BlockCodec.UNIT;
    }

    @Override
    public long newest() {
        return chunk.get(JAVA_LONG_UNALIGNED, offset(NEWEST_AT));
    }

    @Override
    public int changed() {
        return chunk.get(JAVA_INT_UNALIGNED, offset(CHANGED_AT));
    }

    /** Returns whether {@link #seqBound} may be used. */
    boolean hasSeqBounds() {
        return map().intervals().isCurrent(chunk.get(JAVA_INT_UNALIGNED, offset(GENERATION_AT)));
    }

    @Override
    long seqBound(int index) {
        return map().intervals().end(chunk.get(JAVA_BYTE, offset(INTERVALS_AT + index)));
    }

    /** Returns whether a block is among the changes, which must be in memory. */
    boolean isChanged(int index) {
        for (int change = 0; change < changed(); change++) {
            if (index(change) == index) {
                return true;
            }
        }
        return false;
    }

    /** Returns false if the stored delta is too long to be in memory. Such a page is clean. */
    boolean hasChanges() {
        return changed() <= MAX_CHANGES;
    }

    /** Returns whether this many more blocks can change. */
    boolean hasRoom(int blocks) {
        return changed() + blocks <= MAX_CHANGES;
    }

    /** The page must have room, and be able to hold the version. */
    @Override
    void put(int index, byte kind, long seq, long at, int checksum, int encodedBytes) {
        int count = changed();
        int change = 0;
        while (change < count && index(change) < index) {
            change++;
        }
        if (change == count || index(change) > index) {
            long bytes = (long) (count - change) * CHANGE_BYTES;
            MemorySegment.copy(chunk, changeAt(change), chunk, changeAt(change + 1), bytes);
            chunk.set(JAVA_INT_UNALIGNED, offset(CHANGED_AT), count + 1);
        }
        change(change, index, seq, checksum);
        location(index, kind, seq, at, encodedBytes);
        chunk.set(JAVA_LONG_UNALIGNED, offset(NEWEST_AT), Math.max(newest(), seq));
    }

    /** The changes are sorted by the index of their block. */
    private long changeAt(int change) {
        return offset(CHANGES_AT + change * CHANGE_BYTES);
    }

    private void change(int change, int index, long seq, int checksum) {
        chunk.set(JAVA_LONG_UNALIGNED, changeAt(change), seq << Byte.SIZE | index);
        chunk.set(JAVA_INT_UNALIGNED, changeAt(change) + Long.BYTES, checksum);
    }

    private int index(int change) {
        return (int) (chunk.get(JAVA_LONG_UNALIGNED, changeAt(change)) & 0xff);
    }

    private long seq(int change) {
        return chunk.get(JAVA_LONG_UNALIGNED, changeAt(change)) >>> Byte.SIZE;
    }

    private int checksum(int change) {
        return chunk.get(JAVA_INT_UNALIGNED, changeAt(change) + Long.BYTES);
    }

    @Override
    public byte[] changes() {
        byte[] bytes = new byte[MapPage.changesBytes(changed())];
        ByteBuffer entries = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        entries.position(MapPage.MASK_BYTES);
        for (int change = 0; change < changed(); change++) {
            int i = index(change);
            bytes[i / Byte.SIZE] |= (byte) (1 << (i % Byte.SIZE));
            entries.putLong(MapPage.firstWord(kind(i), seq(change), at(i), encodedBytes(i)));
            entries.putLong(MapPage.secondWord(seq(change), checksum(change)));
        }
        return bytes;
    }

    /** Returns the page's position in the list of {@link LocationCache}. */
    int position() {
        return chunk.get(JAVA_INT_UNALIGNED, offset(POSITION_AT));
    }

    void position(int now) {
        chunk.set(JAVA_INT_UNALIGNED, offset(POSITION_AT), now);
    }
}
