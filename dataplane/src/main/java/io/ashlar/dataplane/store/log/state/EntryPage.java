package io.ashlar.dataplane.store.log.state;

/** A page in memory that has at least the locations of its blocks. */
public abstract sealed class EntryPage extends CachedPage permits MapPage, LocationPage {

    EntryPage(BlockMap map, int number) {
        super(map, number);
    }

    /** Returns the block's byte offset in the log, or 0 if it has no data. */
    public abstract long at(int index);

    /** See {@code BlockEntry.encodedBytes}. */
    public abstract int encodedBytes(int index);

    /** Returns by how many bytes a block counts less, because it is compressed. */
    public int savedBytes(int index) {
        return Segments.saving(encodedBytes(index));
    }

    /** Returns the block's seq, or a higher one with no snapshot point in between. */
    abstract long seqBound(int index);

    /** Returns the number of blocks changed since the page was last stored in full. */
    public abstract int changed();

    /** Encodes those changes as a delta: a 256-bit bitmap, then 16 bytes per changed block. */
    public abstract byte[] changes();

    abstract void put(int index, byte kind, long seq, long at, int checksum, int encodedBytes);
}
