package io.ashlar.metadata.model;

import java.util.UUID;

/**
 * The idempotency key of an API request. Each token has its own keys.
 *
 * @param fingerprint a hash of the request, which detects a key that is reused for another request
 */
public record RequestKey(UUID id, long fingerprint) {}
