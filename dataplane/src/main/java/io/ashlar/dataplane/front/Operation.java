package io.ashlar.dataplane.front;

/** The kinds of client request that the metrics of a volume distinguish. */
public enum Operation {
    READ,
    WRITE,
    FLUSH,
    /** A trim, or a write of zeros. */
    ZERO,
    /** A request that the metrics of a volume do not count. */
    OTHER
}
