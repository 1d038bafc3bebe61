package io.ashlar.dataplane.store.log.gc;

/**
 * Paces the cleaner by the clients' writes, so that every write bears about the same share of the
 * cleaning. The debt is the space that the cleaner has yet to gain. Writes add to it, in proportion
 * to the shortage of free segments. Cleaning a byte of a victim with utilization u gains 1 - u
 * bytes and copies u bytes, so at a shortage of 1 the cleaner copies u / (1 - u) bytes for each
 * byte written, and the free space stays constant.
 */
final class CleaningDebt {

    /** A smaller debt is not worth a step, which costs a write to the log. */
    static final long MIN_BYTES = 32 << 10;

    /** Limits the burst of cleaning that follows a slow read of the victim. */
    static final long MAX_BYTES = 4 << 20;

    /** Negative if the cleaner is ahead. */
    private double bytes;

    /**
     * Counts bytes that clients have written.
     *
     * @param shortage the bytes to gain for each byte written; 0 if there is enough free space
     */
    void written(long writtenBytes, double shortage) {
        bytes = Math.min(MAX_BYTES, bytes + writtenBytes * shortage);
    }

    /** Counts bytes of a victim, live or dead, that the cleaner has processed. */
    void cleaned(long victimBytes, double utilization) {
        bytes = Math.max(-MAX_BYTES, bytes - victimBytes * (1 - utilization));
    }

    /** Cancels the debt, because no segment is worth cleaning or cleaning is no longer paced. */
    void cancel() {
        bytes = 0;
    }

    boolean isDue() {
        return bytes >= MIN_BYTES;
    }

    /** Returns the bytes of a victim, live or dead, that the cleaner should process now. */
    long victimBytes(double utilization) {
        return (long) Math.ceil(Math.max(0, bytes) / (1 - utilization));
    }
}
