package io.ashlar.ops.action.volume;

import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.action.Arguments;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of a volume's policy that a user has given. The others stay unchanged.
 *
 * @param deviceClass the name of a device class, or {@code any}
 */
public record PolicyChange(
        Optional<Integer> mirrors,
        Optional<Integer> minInSync,
        Optional<Integer> minCopies,
        Optional<String> deviceClass,
        Optional<Boolean> strictZones,
        Optional<Long> iops,
        Optional<Long> bytesPerSecond,
        Optional<Long> burstSeconds) {

    /** The policy of a new volume, unless the user changes it. */
    public static final VolumePolicy DEFAULT = new VolumePolicy(3, 1);

    /** Returns the changed policy, or throws {@code INVALID}. */
    public VolumePolicy applyTo(VolumePolicy current) {
        return Arguments.checked(() ->
                new VolumePolicy(
                        mirrors.orElse(current.mirrors()),
                        minInSync.orElse(current.minInSync()),
                        applyTo(current.limits()),
                        current.key(),
                        deviceClass
                                .map(DeviceClass::parseRequirement)
                                .orElse(current.deviceClass()),
                        strictZones.orElse(current.strictZones()),
                        minCopies.orElse(current.minCopies())));
    }

    /**
     * Changes the policy that a copy inherits. Inherited numbers give way to those of this change.
     */
    public VolumePolicy applyToInherited(VolumePolicy inherited) {
        int needed = Math.max(minInSync.orElse(1), minCopies.orElse(1));
        int count = mirrors.orElse(Math.max(needed, inherited.mirrors()));
        return applyTo(Arguments.checked(() -> inherited.withMirrors(count)));
    }

    private VolumeLimits applyTo(VolumeLimits current) {
        return new VolumeLimits(
                iops.orElse(current.iops()),
                bytesPerSecond.orElse(current.bytesPerSecond()),
                burstSeconds.map(Duration::ofSeconds).orElse(current.burst()));
    }
}
