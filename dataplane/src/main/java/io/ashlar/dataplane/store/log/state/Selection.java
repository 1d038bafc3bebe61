package io.ashlar.dataplane.store.log.state;

import java.util.stream.IntStream;

/**
 * The blocks of a page that a reference selects. Their indexes take a byte each, in the 12 bytes
 * that the {@link MapIndex} has for them.
 */
record Selection(int count, long low, int high) {

    static final Selection NONE = new Selection(0, 0, 0);

    private static final int MAX_COUNT = Long.BYTES + Integer.BYTES;

    boolean isFull() {
        return count == MAX_COUNT;
    }

    Selection with(int index) {
        return count < Long.BYTES
                ? new Selection(count + 1, low | (long) index << (count * Byte.SIZE), high)
                : new Selection(count + 1, low, high | index << ((count - Long.BYTES) * Byte.SIZE));
    }

    IntStream indexes() {
        return IntStream.range(0, count)
                .map(i ->
                        0xff
                                & (i < Long.BYTES
                                        ? (int) (low >>> (i * Byte.SIZE))
                                        : high >>> ((i - Long.BYTES) * Byte.SIZE)));
    }
}
