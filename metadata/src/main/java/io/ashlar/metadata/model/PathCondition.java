package io.ashlar.metadata.model;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;

/**
 * A path that an NVMe host has to a subsystem, or that discovery lists for it.
 *
 * @param listed whether discovery lists it. A host keeps its other paths after mirrors have moved,
 *     and they work as well
 * @param lacksAuthentication see {@link NvmeConnection#lacksAuthentication}
 * @param tls whether it is encrypted
 */
public record PathCondition(
        ServerId server,
        HostPort address,
        boolean listed,
        State state,
        boolean authenticated,
        boolean lacksAuthentication,
        boolean tls) {

    /** The state of one path. */
    public enum State {
        /** The host can use it. */
        LIVE,
        /** The host can use it, but its server is draining and is no longer listed. */
        OBSOLETE,
        /** The host is connected, but the server cannot serve the volume now. */
        INACCESSIBLE,
        /** The host needs it, and may be about to connect it. */
        CONNECTING,
        /** The host needs it, and has not connected it within the grace period. */
        MISSING,
        /** The host has no path at all, or has enough others. */
        UNUSED,
        /** Its server is down. */
        DOWN,
        /** Its server has not reported yet. */
        UNKNOWN
    }

    /** Whether the host has a controller on this server. */
    public boolean isConnected() {
        return isUsable() || state == State.INACCESSIBLE;
    }

    /** Whether the path can carry I/O now. */
    public boolean isUsable() {
        return state == State.LIVE || state == State.OBSOLETE;
    }
}
