package io.ashlar.dataplane.nbd.protocol;

/** The level of access that a client has to a volume. */
public enum Access {
    /** No access; the volume is not listed. */
    NONE,
    /** Read. */
    READ_ONLY,
    /** Read and write. */
    READ_WRITE
}
