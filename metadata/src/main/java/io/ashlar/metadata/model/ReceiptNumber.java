package io.ashlar.metadata.model;

import java.util.Comparator;

/** The position of a receipt among those of its token, which are numbered consecutively. */
public record ReceiptNumber(long token, long number) implements Comparable<ReceiptNumber> {

    private static final Comparator<ReceiptNumber> ORDER =
            Comparator.comparingLong(ReceiptNumber::token).thenComparingLong(ReceiptNumber::number);

    @Override
    public int compareTo(ReceiptNumber other) {
        return ORDER.compare(this, other);
    }
}
