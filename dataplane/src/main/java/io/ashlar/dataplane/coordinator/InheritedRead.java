package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.PageImage;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The part of one read or block status query that a clone serves from its origin snapshot. Which
 * blocks come from the origin is decided once, when the read is sent. For those blocks the read
 * returns the origin's data, even if the clone writes them while the read is in flight. For the
 * remaining blocks it may return such concurrent writes.
 */
final class InheritedRead {

    private final int count;
    private final BitSet blocks;
    private @Nullable Payload payload;
    private byte @Nullable [] kinds;

    /**
     * Creates the part before its data has arrived.
     *
     * @param count the number of blocks in the whole read
     * @param blocks the inherited blocks, relative to the first block of the read
     */
    InheritedRead(int count, BitSet blocks) {
        this.count = count;
        this.blocks = blocks;
    }

    int count() {
        return count;
    }

    BitSet blocks() {
        return blocks;
    }

    /** Whether nothing is inherited. */
    boolean none() {
        return blocks.isEmpty();
    }

    int from() {
        return blocks.nextSetBit(0);
    }

    int to() {
        return blocks.length();
    }

    /** Whether every block of the read is inherited. */
    boolean whole() {
        return blocks.cardinality() == count;
    }

    /** Stores the origin's reply. */
    InheritedRead with(Payload found) {
        payload = found;
        return this;
    }

    /** Stores the origin's reply. */
    InheritedRead with(byte[] found) {
        kinds = found;
        return this;
    }

    boolean arrived() {
        return payload != null || kinds != null;
    }

    /** Merges the inherited blocks into the clone's {@code own} blocks. */
    Payload over(@Nullable Payload own) {
        Payload from = payload;
        if (from == null) {
            throw new IllegalStateException("not arrived");
        }
        if (whole()) {
            return from;
        }
        if (own == null) {
            throw new IllegalStateException("the data from the clone's own mirror is missing");
        }
        byte[] bytes = own.bytes().clone();
        int[] checksums = own.checksums().clone();
        blocks.stream()
                .forEach(i -> {
                    int at = i - from();
                    System.arraycopy(
                            from.bytes(),
                            at << Blocks.SHIFT,
                            bytes,
                            i << Blocks.SHIFT,
                            Blocks.SIZE);
                    checksums[i] = from.checksums()[at];
                });
        return new Payload(bytes, checksums);
    }

    /** Like {@link #over(Payload)}, for block status. */
    byte[] over(byte @Nullable [] own) {
        byte[] from = kinds;
        if (from == null) {
            throw new IllegalStateException("not arrived");
        }
        byte[] all = own == null ? new byte[count] : own.clone();
        blocks.stream()
                .forEach(i -> {
                    byte kind = from[i - from()];
                    all[i] = kind == PageImage.ABSENT ? PageImage.HOLE : kind;
                });
        return all;
    }
}
