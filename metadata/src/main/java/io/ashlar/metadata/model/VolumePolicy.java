package io.ashlar.metadata.model;

import io.ashlar.common.crypt.WrappedKey;
import java.util.Optional;
import java.util.UUID;

/**
 * A volume's settings for redundancy, rate limits and encryption.
 *
 * @param mirrors the number of mirrors of each extent, 1 to 8
 * @param minInSync the desired minimum size of the in-sync set, 1 to {@code mirrors}. A mirror that
 *     is merely slow is not removed from the set if fewer members would remain
 * @param limits the rate limits for its clients
 * @param key the wrapped volume key; empty if the volume is not encrypted
 */
public record VolumePolicy(
        int mirrors, int minInSync, VolumeLimits limits, Optional<WrappedKey> key) {

    /** The maximum number of mirrors of an extent. */
    public static final int MAX_MIRRORS = 8;

    /** The default extent size in bytes. */
    public static final long DEFAULT_EXTENT = 16L << 30;

    /** Creates a policy without rate limits or encryption. */
    public VolumePolicy(int mirrors, int minInSync) {
        this(mirrors, minInSync, VolumeLimits.NONE);
    }

    /** Creates a policy without encryption. */
    public VolumePolicy(int mirrors, int minInSync, VolumeLimits limits) {
        this(mirrors, minInSync, limits, Optional.empty());
    }

    /** Returns a copy with this wrapped key. */
    public VolumePolicy withKey(Optional<WrappedKey> other) {
        return new VolumePolicy(mirrors, minInSync, limits, other);
    }

    /** Whether both policies use the same volume key, however it is wrapped, or both use none. */
    public boolean sameKey(VolumePolicy other) {
        return keyId().equals(other.keyId());
    }

    private Optional<UUID> keyId() {
        return key.map(WrappedKey::id);
    }

    /** Checks the bounds. */
    public VolumePolicy {
        if (mirrors < 1 || mirrors > MAX_MIRRORS || minInSync < 1 || minInSync > mirrors) {
            throw new IllegalArgumentException(
                    "mirrors must be 1 to "
                            + MAX_MIRRORS
                            + " and the minimum in sync 1 to mirrors: "
                            + mirrors
                            + ", "
                            + minInSync);
        }
    }
}
