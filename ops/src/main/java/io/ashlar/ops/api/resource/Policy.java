package io.ashlar.ops.api.resource;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.action.volume.PolicyChange;
import java.util.Optional;

/**
 * A volume's redundancy, placement rules and I/O limits. In a request, an absent field keeps its
 * current or default value.
 */
record Policy(
        @JsonPropertyDescription(
                        "The number of copies, each on a different server. The default is 3.")
                Optional<Integer> mirrors,
        @JsonPropertyDescription("A slow mirror is not dropped if fewer would stay in sync.")
                Optional<Integer> minInSync,
        @JsonPropertyDescription("Writes wait while fewer mirrors are in sync.")
                Optional<Integer> minCopies,
        @JsonPropertyDescription("The class of the devices for the mirrors, or `any`.")
                Optional<String> deviceClass,
        @JsonPropertyDescription("Whether two mirrors never share a zone.")
                Optional<Boolean> strictZones,
        @JsonPropertyDescription("The limit on requests per second; 0 for none.")
                Optional<Long> iops,
        @JsonPropertyDescription("The limit on bytes per second; 0 for none.")
                Optional<Long> bytesPerSecond,
        @JsonPropertyDescription("Seconds of unused allowance that a burst may spend.")
                Optional<Long> burstSeconds) {

    static Policy of(VolumePolicy policy) {
        return new Policy(
                Optional.of(policy.mirrors()),
                Optional.of(policy.minInSync()),
                Optional.of(policy.minCopies()),
                Optional.of(policy.deviceClass().map(DeviceClass::name).orElse("any")),
                Optional.of(policy.strictZones()),
                Optional.of(policy.limits().iops()),
                Optional.of(policy.limits().bytesPerSecond()),
                Optional.of(policy.limits().burst().toSeconds()));
    }

    /** Returns the default policy of a new volume, with the requested changes. */
    static VolumePolicy ofNewVolume(Optional<Policy> wanted) {
        return wanted.map(policy -> policy.applyTo(PolicyChange.DEFAULT))
                .orElse(PolicyChange.DEFAULT);
    }

    VolumePolicy applyTo(VolumePolicy current) {
        return change().applyTo(current);
    }

    PolicyChange change() {
        return new PolicyChange(
                mirrors,
                minInSync,
                minCopies,
                deviceClass,
                strictZones,
                iops,
                bytesPerSecond,
                burstSeconds);
    }
}
