package io.ashlar.metadata.model;

/** Whether a server's session with the metadata group is alive. */
public enum ServerState {
    /** Heartbeats arrive. */
    ALIVE,
    /** No heartbeat arrived for a session term. The server's leases may be granted to others. */
    EXPIRED
}
