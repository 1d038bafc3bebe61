package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.PageImage;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The part of one read, or survey, that an extent has from its origin. Which blocks those are is
 * fixed at the moment when the read is sent: what it finds of others may be newer, of these not.
 */
final class InheritedRead {

    private final int count;
    private final BitSet blocks;
    private @Nullable Payload payload;
    private byte @Nullable [] kinds;

    /**
     * Nothing has arrived.
     *
     * @param count of blocks that the read asks for
     * @param blocks those of them that are inherited, counted from the read's first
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

    /** Whether no mirror has any part of what is read. */
    boolean whole() {
        return blocks.cardinality() == count;
    }

    /** It arrived. */
    InheritedRead with(Payload found) {
        payload = found;
        return this;
    }

    /** It arrived. */
    InheritedRead with(byte[] found) {
        kinds = found;
        return this;
    }

    boolean arrived() {
        return payload != null || kinds != null;
    }

    /** What is read, of {@code own} blocks and inherited ones. */
    Payload over(@Nullable Payload own) {
        Payload from = payload;
        if (from == null) {
            throw new IllegalStateException("not arrived");
        }
        if (whole()) {
            return from;
        }
        if (own == null) {
            throw new IllegalStateException("the mirror's part is missing");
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

    /** As {@link #over(Payload)}, of kinds. */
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
