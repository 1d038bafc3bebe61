package io.ashlar.ops.health;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.VolumeFault;
import java.util.List;

/**
 * The reason why a mirror or a volume is unusable or at risk. A cause that affects many extents
 * produces one finding.
 */
sealed interface Cause {

    /** The mirror's server is down: its session has expired. */
    record ServerGone(ServerId server) implements Cause {}

    /** The server is alive, but the mirror's device has failed. */
    record DeviceFailed(ServerId server, DeviceId device) implements Cause {}

    /** The mirror's device has no free space for new blocks. */
    record DeviceFull(ServerId server, DeviceId device) implements Cause {}

    /** The mirror's device is much slower than the others of its class. */
    record DeviceSlow(ServerId server, DeviceId device) implements Cause {}

    /** The mirror is not in sync, because the coordinator avoids its device or its server. */
    record KeptOut(ServerId server, DeviceId device) implements Cause {}

    /** The mirror is reachable, but needs a resync. */
    record Behind(ServerId server) implements Cause {}

    /** The mirror's server or device was restored to an older state. */
    record RolledBack(ServerId server) implements Cause {}

    /** The mirror is in sync according to the tables, but lost power. */
    record Suspect(ServerId server) implements Cause {}

    /** The mirror is in sync, but has bad blocks that another mirror can read. */
    record Damaged(ServerId server) implements Cause {}

    /** The mirror's server is alive, but most other servers cannot reach it. */
    record CutOff(ServerId server) implements Cause {}

    /** The mirror's device has stopped completing requests. */
    record DeviceHung(ServerId server) implements Cause {}

    /** A fault that concerns the volume as a whole, such as a missing parent. */
    record OfVolume(VolumeFault.Kind kind, List<ServerId> servers, String subject)
            implements Cause {}

    /** The mirror is being moved. It is removed once its replacement is in sync. */
    record Leaving(ServerId server) implements Cause {}

    /** The volume is encrypted, and no server has its master key. */
    record Locked(MasterId master) implements Cause {}

    /** The extent has fewer copies than the volume's minimum, so writes wait. */
    record TooFewCopies() implements Cause {}

    /** The extent needs another mirror, but no server is able to host it. */
    record NoPlace() implements Cause {}
}
