package io.ashlar.metadata.model;

/** The numbers of a token's stored receipts, from {@code first} to before {@code next}. */
public record ReceiptRange(long first, long next) {

    /** The range of a token without receipts. */
    public static final ReceiptRange EMPTY = new ReceiptRange(0, 0);
}
