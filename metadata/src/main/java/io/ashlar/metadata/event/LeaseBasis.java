package io.ashlar.metadata.event;

/**
 * The reason why the leader may grant a volume's lease, for example that the previous holder's
 * session has expired. It is checked again when the grant is applied.
 */
public enum LeaseBasis {
    /** Never granted, or released. */
    FREE,
    /** The session of the holder's server has expired. */
    EXPIRED,
    /** The holder's server has registered a later process. */
    REPLACED,
    /** The caller forced the grant. The state of the previous lease holder is not checked. */
    FORCED
}
