package io.ashlar.ops.replication;

import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.replication.settings.MemberSettings;
import java.time.Duration;

/**
 * The parts of a volume's policy that a replica takes from its primary. Its cluster may refuse each
 * of them.
 */
enum PolicySetting {
    MIN_COPIES,
    MIN_IN_SYNC,
    CLASS,
    STRICT_ZONES,
    LIMITS;

    /** Describes a volume's value. Equal values have equal descriptions. */
    String of(MemberSettings volume) {
        return switch (this) {
            case MIN_COPIES -> "--min-copies " + volume.minCopies();
            case MIN_IN_SYNC -> "--min-in-sync " + volume.minInSync();
            case CLASS -> "--class " + volume.deviceClass();
            case STRICT_ZONES -> volume.strictZones() ? "strict zones" : "no strict zones";
            case LIMITS ->
                    isDefault(volume)
                            ? "no limits"
                            : "limits of %s IOPS, %s bytes a second and %s ms of burst"
                                    .formatted(
                                            volume.iops(),
                                            volume.bytesPerSecond(),
                                            volume.burstMillis());
        };
    }

    /** Whether a volume has the value of {@code source}, as far as its mirrors allow. */
    boolean matches(MemberSettings own, MemberSettings source) {
        return switch (this) {
            case MIN_COPIES -> own.minCopies() == Math.min(own.mirrors(), source.minCopies());
            case MIN_IN_SYNC -> own.minInSync() == Math.min(own.mirrors(), source.minInSync());
            case CLASS, STRICT_ZONES, LIMITS -> of(own).equals(of(source));
        };
    }

    /** Whether a cluster refuses it until it has suitable devices. */
    boolean needsHardware() {
        return this == CLASS || this == STRICT_ZONES;
    }

    boolean isDefault(MemberSettings volume) {
        return switch (this) {
            case MIN_COPIES -> volume.minCopies() == 1;
            case MIN_IN_SYNC -> volume.minInSync() == 1;
            case CLASS -> volume.deviceClass().equals(DeviceClass.ANY);
            case STRICT_ZONES -> !volume.strictZones();
            case LIMITS -> volume.iops() == 0 && volume.bytesPerSecond() == 0;
        };
    }

    /** Returns the policy with the value of {@code source}, as far as its mirrors allow. */
    VolumePolicy copy(MemberSettings source, VolumePolicy to) {
        return new VolumePolicy(
                to.mirrors(),
                this == MIN_IN_SYNC ? Math.min(to.mirrors(), source.minInSync()) : to.minInSync(),
                this == LIMITS
                        ? new VolumeLimits(
                                source.iops(),
                                source.bytesPerSecond(),
                                Duration.ofMillis(source.burstMillis()))
                        : to.limits(),
                to.key(),
                this == CLASS
                        ? DeviceClass.parseRequirement(source.deviceClass())
                        : to.deviceClass(),
                this == STRICT_ZONES ? source.strictZones() : to.strictZones(),
                this == MIN_COPIES ? Math.min(to.mirrors(), source.minCopies()) : to.minCopies());
    }
}
