package io.ashlar.dataplane.nvme.auth;

import io.ashlar.dataplane.nvme.protocol.Authentication;
import java.util.Optional;

/** Decides which hosts must authenticate, and with which secrets. Thread-safe and non-blocking. */
public interface HostSecrets {

    /** No host has to authenticate. */
    HostSecrets NONE = (_, _) -> Optional.empty();

    /**
     * Starts the authentication of one queue.
     *
     * @param subsystemNqn the name exactly as the host gave it in Connect
     * @return empty if this host need not authenticate
     */
    Optional<Authentication> begin(String hostNqn, String subsystemNqn);

    /** Returns whether the host must authenticate, but no secret of it is known. */
    default boolean lacks(String hostNqn) {
        return false;
    }
}
