package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;
import java.util.UUID;

/**
 * The idempotency key of an API request. Each token has its own keys.
 *
 * @param fingerprint a hash of the request, which detects a key that is reused for another request
 */
@Internal
public record RequestKey(UUID id, long fingerprint) {}
