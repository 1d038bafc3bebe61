package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;

/**
 * A row of the tokens table: a credential of the management API. It never changes.
 *
 * @param id the key, which is never reused
 * @param name a unique name, which cluster events show
 * @param hash the SHA-256 of the secret, in lower-case hex
 * @param prefix the prefix of the names of the volumes that it may use; empty for all volumes
 * @param quota the limits on all volumes under the prefix, whoever created them
 */
@Internal
public record TokenRow(
        long id,
        String name,
        String hash,
        Role role,
        String prefix,
        Quota quota,
        long createdAtMillis,
        long expiresAtMillis) {

    /** The maximum number of tokens, including expired ones. */
    public static final int MAX_TOKENS = 1000;

    /** Whether the token has expired at this time, in ms since 1970. */
    public boolean expired(long nowMillis) {
        return nowMillis >= expiresAtMillis;
    }

    /** Whether a volume with this name is inside the token's prefix. */
    public boolean covers(String volume) {
        return volume.startsWith(prefix);
    }

    /** Whether the tables count the usage under its prefix. */
    public boolean metered() {
        return !prefix.isEmpty() || !quota.equals(Quota.NONE);
    }

    /** Returns a copy with this id. */
    public TokenRow withId(long next) {
        return new TokenRow(
                next, name, hash, role, prefix, quota, createdAtMillis, expiresAtMillis);
    }
}
