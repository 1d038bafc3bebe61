package io.ashlar.ops.backup.store;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * A range of consecutive blocks within one 128 MiB part of a volume. Block numbers are relative to
 * the start of that part.
 */
record Span(int first, int count) {
    /** The runs of set bits, in order. */
    static List<Span> of(BitSet blocks) {
        List<Span> spans = new ArrayList<>();
        int first = blocks.nextSetBit(0);
        while (first >= 0) {
            int end = blocks.nextClearBit(first);
            spans.add(new Span(first, end - first));
            first = blocks.nextSetBit(end);
        }
        return spans;
    }
}
