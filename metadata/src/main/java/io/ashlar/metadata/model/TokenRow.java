package io.ashlar.metadata.model;

import io.ashlar.common.value.Copy;
import java.time.Duration;
import java.util.Optional;

/**
 * A row of the tokens table: a credential of the management API. Only its renewal changes it.
 *
 * @param id the key, which is never reused
 * @param name a unique name, which cluster events show
 * @param hash the SHA-256 of the secret, in lower-case hex
 * @param prefix the prefix of the names of the volumes that it may use; empty for all volumes
 * @param quota the limits on all volumes under the prefix, whoever created them
 * @param storage the limits on what those volumes store, if there are any
 * @param periodMillis how long it is valid after its last renewal; 0 if it was never renewed
 */
public record TokenRow(
        long id,
        String name,
        String hash,
        Role role,
        String prefix,
        Quota quota,
        long createdAtMillis,
        long expiresAtMillis,
        Optional<StorageQuota> storage,
        long periodMillis) {

    /** The maximum number of tokens, including expired ones. */
    public static final int MAX_TOKENS = 1000;

    public static final Duration DEFAULT_LIFETIME = Duration.ofDays(90);

    private static final Duration RENEWAL_INTERVAL = Duration.ofDays(1);

    /** Whether the token has expired at this time, in ms since 1970. */
    public boolean expired(long nowMillis) {
        return nowMillis >= expiresAtMillis;
    }

    /** Returns how long the token is valid after its creation, or after a renewal. */
    public long lifetimeMillis() {
        return periodMillis > 0 ? periodMillis : expiresAtMillis - createdAtMillis;
    }

    /**
     * Whether its use renews the token. That includes a replication token with the default
     * lifetime, which may be from a release without renewals.
     */
    public boolean renews() {
        return periodMillis > 0
                || (role == Role.REPLICATION && lifetimeMillis() == DEFAULT_LIFETIME.toMillis());
    }

    /** Whether a use at this time renews the token. */
    public boolean renewalDue(long nowMillis) {
        long age = nowMillis - (expiresAtMillis - lifetimeMillis());
        return renews()
                && !expired(nowMillis)
                && age >= Math.min(RENEWAL_INTERVAL.toMillis(), lifetimeMillis() / 10);
    }

    /** Returns a copy that is valid for its lifetime from this time on, and that its use renews. */
    public TokenRow renewedAt(long nowMillis) {
        return copy().with(TokenRow::expiresAtMillis, nowMillis + lifetimeMillis())
                .with(TokenRow::periodMillis, lifetimeMillis())
                .build();
    }

    /** Whether a volume with this name is inside the token's prefix. */
    public boolean covers(String volume) {
        return volume.startsWith(prefix);
    }

    /** Whether the tables count the usage under its prefix. */
    public boolean metered() {
        return !prefix.isEmpty() || !quota.equals(Quota.NONE) || storage.isPresent();
    }

    /** Returns a copy with this id. */
    public TokenRow withId(long next) {
        return copy().with(TokenRow::id, next).build();
    }

    /** Returns the limits on what is stored. */
    public StorageQuota limits() {
        return storage.orElse(StorageQuota.NONE);
    }

    /** Returns a copy with these limits on what is stored. */
    public TokenRow withStorage(StorageQuota limits) {
        return copy().with(
                        TokenRow::storage,
                        Optional.of(limits).filter(_ -> !limits.equals(StorageQuota.NONE)))
                .build();
    }

    private Copy<TokenRow> copy() {
        return Copy.of(TokenRow.class, this);
    }
}
