package io.ashlar.metadata.model;

/** A summary of a volume's health. */
public enum VolumeState {
    /** Every extent has as many reachable in-sync mirrors as the policy requires. */
    HEALTHY,
    /** An extent has fewer reachable in-sync mirrors than the policy requires. */
    DEGRADED,
    /** Clients cannot be served: an extent has no usable mirror, or a parent or key is missing. */
    UNAVAILABLE
}
