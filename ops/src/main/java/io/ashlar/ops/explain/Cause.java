package io.ashlar.ops.explain;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;

/**
 * Why a mirror does not count now, or a volume is of no use. The same cause in many extents is one
 * finding.
 */
sealed interface Cause {

    /** Nobody hears its server. */
    record ServerGone(ServerId server) implements Cause {}

    /** Its server is well, the disk is not. */
    record DeviceFailed(ServerId server, DeviceId device) implements Cause {}

    /** All is well with it, but for new blocks there is no room. */
    record DeviceFull(ServerId server, DeviceId device) implements Cause {}

    /** It is within reach, and lacks changes that have to be copied to it. */
    record Behind(ServerId server) implements Cause {}

    /** Its server or device was put back to an older state. */
    record RolledBack(ServerId server) implements Cause {}

    /** It is to leave its server; another takes its place first. */
    record Leaving(ServerId server) implements Cause {}

    /** Its volume is encrypted, and no server has the master key. */
    record Locked(MasterId master) implements Cause {}

    /** No server could take the mirror. */
    record NoPlace() implements Cause {}
}
