package io.ashlar.metadata.model;

/** A summary of a volume's health. */
public enum VolumeState {
    /** Every extent has as many reachable in-sync mirrors as the policy requires. */
    HEALTHY(1),
    /** An extent has fewer reachable in-sync mirrors than the policy requires. */
    DEGRADED(2),
    /** Clients cannot be served: an extent has no usable mirror, or a parent or key is missing. */
    UNAVAILABLE(3);

    private final int number;

    VolumeState(int number) {
        this.number = number;
    }

    /** Returns the number that represents this state on the wire. */
    public int number() {
        return number;
    }
}
