package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;

/** A row of the receipts table: the record that a request with an idempotency key succeeded. */
@Internal
public record Receipt(long fingerprint, long atMillis, RequestResult result) {}
