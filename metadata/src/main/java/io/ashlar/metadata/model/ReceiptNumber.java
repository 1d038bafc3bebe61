package io.ashlar.metadata.model;

/** The position of a receipt among those of its token, which are numbered consecutively. */
public record ReceiptNumber(long token, long number) {}
