package io.ashlar.dataplane.nbd.protocol;

/** What a client may do with a volume. */
public enum Access {
    /** No access; the volume is not listed. */
    NONE,
    /** Read. */
    READ_ONLY,
    /** Read and write. */
    READ_WRITE
}
