package io.ashlar.metadata.model;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.value.Copy;
import java.util.Optional;
import java.util.UUID;

/**
 * A volume's settings for redundancy, placement, rate limits and encryption.
 *
 * @param mirrors the number of mirrors of each extent, 1 to 8
 * @param minInSync the desired minimum size of the in-sync set, 1 to {@code mirrors}. A mirror that
 *     is merely slow is not removed from the set if fewer members would remain
 * @param limits the rate limits for its clients
 * @param key the wrapped volume key; empty if the volume is not encrypted
 * @param deviceClass the class of the devices that may store its mirrors; empty for any device
 * @param strictZones whether the mirrors of an extent must be in distinct zones. Otherwise they
 *     share a zone when no other is available
 * @param givenMinCopies the value of {@link #minCopies} that an operator has set, 1 to {@code
 *     mirrors}, or 0 for the default. With fewer than three mirrors 1 lowers nothing, and becomes 0
 * @param minCopiesDeferred whether the default minimum of two copies is not in force yet, because
 *     the number of mirrors was raised while an extent had one copy. Only the leader sets and
 *     clears it, and no new volume has it
 */
public record VolumePolicy(
        int mirrors,
        int minInSync,
        VolumeLimits limits,
        Optional<WrappedKey> key,
        Optional<DeviceClass> deviceClass,
        boolean strictZones,
        int givenMinCopies,
        boolean minCopiesDeferred) {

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
        this(mirrors, minInSync, limits, Optional.empty(), Optional.empty(), false, 0, false);
    }

    /**
     * Returns the number of servers that must store a write before it is acknowledged. While fewer
     * are in sync, writes wait.
     */
    public int minCopies() {
        if (minCopiesDeferred) {
            return 1;
        }
        return givenMinCopies > 0 ? givenMinCopies : defaultMinCopies(mirrors);
    }

    /** Requires a second copy wherever writes can then still continue with one server down. */
    private static int defaultMinCopies(int mirrors) {
        return mirrors >= 3 ? 2 : 1;
    }

    /** Returns the value that is stored for a given minimum of copies. */
    static int storedMinCopies(int mirrors, int given) {
        return given == 1 && defaultMinCopies(mirrors) == 1 ? 0 : given;
    }

    /** Whether an operator has lowered the minimum to one copy, which 0.3.0 cannot store. */
    public boolean allowsSingleCopy() {
        return givenMinCopies == 1;
    }

    /** Returns a copy with this number of mirrors, and lower minimums if necessary. */
    public VolumePolicy withMirrors(int count) {
        return copy().with(VolumePolicy::mirrors, count)
                .with(VolumePolicy::minInSync, Math.min(count, minInSync))
                .with(VolumePolicy::givenMinCopies, Math.min(count, givenMinCopies))
                .build();
    }

    /** Returns a copy with these rate limits. */
    public VolumePolicy withLimits(VolumeLimits other) {
        return copy().with(VolumePolicy::limits, other).build();
    }

    /** Returns a copy that requires this device class. */
    public VolumePolicy withDeviceClass(Optional<DeviceClass> other) {
        return copy().with(VolumePolicy::deviceClass, other).build();
    }

    /** Returns a copy with or without strict zones. */
    public VolumePolicy withStrictZones(boolean strict) {
        return copy().with(VolumePolicy::strictZones, strict).build();
    }

    /** Returns a copy with this minimum number of copies; 0 for the default. */
    public VolumePolicy withMinCopies(int count) {
        return copy().with(VolumePolicy::givenMinCopies, count).build();
    }

    /** Returns a copy whose default minimum of copies is deferred, or in force. */
    public VolumePolicy withMinCopiesDeferred(boolean deferred) {
        return copy().with(VolumePolicy::minCopiesDeferred, deferred).build();
    }

    /** Whether the default minimum of copies exceeds the one that was in force before. */
    public boolean raisesDefaultMinCopies(VolumePolicy before) {
        return givenMinCopies == 0
                && before.givenMinCopies == 0
                && defaultMinCopies(mirrors) > before.minCopies();
    }

    /**
     * Whether it sets a device class, strict zones or a minimum number of copies. Earlier versions
     * ignore these rules.
     */
    public boolean hasMirrorRules() {
        return deviceClass.isPresent() || strictZones || givenMinCopies > 1;
    }

    /** Whether both policies have the same device class, zone rule and minimum number of copies. */
    public boolean sameMirrorRules(VolumePolicy other) {
        return deviceClass.equals(other.deviceClass)
                && strictZones == other.strictZones
                && givenMinCopies == other.givenMinCopies;
    }

    /** Returns a copy with this wrapped key. */
    public VolumePolicy withKey(Optional<WrappedKey> other) {
        return copy().with(VolumePolicy::key, other).build();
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
        if (givenMinCopies < 0 || givenMinCopies > mirrors) {
            throw new IllegalArgumentException(
                    "the minimum number of copies must be 1 to the number of mirrors (%s), or 0 for the default: %s"
                            .formatted(mirrors, givenMinCopies));
        }
        givenMinCopies = storedMinCopies(mirrors, givenMinCopies);
        minCopiesDeferred =
                minCopiesDeferred && givenMinCopies == 0 && defaultMinCopies(mirrors) > 1;
    }

    private Copy<VolumePolicy> copy() {
        return Copy.of(VolumePolicy.class, this);
    }

    /** Whether a device's class is one that this policy allows. */
    public boolean allowsClassOf(DeviceRow device) {
        return deviceClass.isEmpty() || deviceClass.equals(device.deviceClass());
    }

    /** Returns a server's failure domain, which holds at most one mirror of an extent. */
    public String domainOf(ServerRow server) {
        return strictZones ? server.zone() : server.id().name();
    }
}
