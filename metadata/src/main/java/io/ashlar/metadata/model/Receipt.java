package io.ashlar.metadata.model;

/** A row of the receipts table: the record that a request with an idempotency key succeeded. */
public record Receipt(long fingerprint, long atMillis, RequestResult result) {}
