package io.ashlar.metadata.model;

import io.ashlar.common.crypt.WrappedKey;
import java.util.Optional;
import java.util.UUID;

/**
 * How a volume is kept.
 *
 * @param mirrors how many mirrors each extent has, 1 to 8
 * @param minInSync below this many in-sync mirrors no mirror is removed for slowness alone; 1 to
 *     {@code mirrors}
 * @param limits what its clients may ask for
 * @param key by which its blocks are encrypted, if they are
 */
public record VolumePolicy(
        int mirrors, int minInSync, VolumeLimits limits, Optional<WrappedKey> key) {

    /** The most mirrors an extent can have. */
    public static final int MAX_MIRRORS = 8;

    /** Bytes of an extent, unless a volume was made with another size. */
    public static final long DEFAULT_EXTENT = 16L << 30;

    /** Without limits. */
    public VolumePolicy(int mirrors, int minInSync) {
        this(mirrors, minInSync, VolumeLimits.NONE);
    }

    /** Not encrypted. */
    public VolumePolicy(int mirrors, int minInSync, VolumeLimits limits) {
        this(mirrors, minInSync, limits, Optional.empty());
    }

    /** The same with another key, or with the same one wrapped anew. */
    public VolumePolicy withKey(Optional<WrappedKey> other) {
        return new VolumePolicy(mirrors, minInSync, limits, other);
    }

    /** Whether what is written under one can be read under the other. */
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
