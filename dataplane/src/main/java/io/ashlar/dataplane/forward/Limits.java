package io.ashlar.dataplane.forward;

/** The flow control limits of one forwarding link (wire.md, "Forwarding"). */
final class Limits {

    /**
     * The largest piece of a read or write. Requests are split at volume offsets that are multiples
     * of this size.
     */
    static final int PIECE_BYTES = 1 << 20;

    /** The most requests in flight on one link. */
    static final int REQUESTS = 256;

    /**
     * The most bytes of reads and writes in flight on one link: an eighth of its send queue limit.
     */
    static final int BYTES = 8 << 20;

    private Limits() {}
}
