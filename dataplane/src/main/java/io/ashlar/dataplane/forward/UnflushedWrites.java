package io.ashlar.dataplane.forward;

/**
 * Counts the writes that this server has acknowledged to a volume's clients and that are not
 * flushed yet. A power failure of all mirrors can lose them (protocol.md, guarantee P5). A flush on
 * any connection covers the earlier writes of all connections. Runs on the volume's loop.
 */
public final class UnflushedWrites {

    private long acknowledged;
    private long flushed;

    /** Creates a counter without writes. */
    public UnflushedWrites() {}

    /** Counts an acknowledged change that may not be durable. */
    void acknowledge() {
        acknowledged++;
    }

    /** Returns a mark for the writes that a flush starting now covers. */
    long mark() {
        return acknowledged;
    }

    /** Marks writes as settled, because their flush has completed or has reported their loss. */
    void settle(long mark) {
        flushed = Math.max(flushed, mark);
    }

    boolean outstanding() {
        return acknowledged > flushed;
    }
}
