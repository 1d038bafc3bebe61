package io.ashlar.ops.cluster;

/**
 * Receives progress updates from one data transfer, such as a backup or a restore. It must not be
 * called concurrently.
 */
public interface Progress {

    /**
     * Reports how much has been copied.
     *
     * @param fraction the completed fraction, from 0 to 1
     * @param bytes the size of the whole copy
     */
    void show(double fraction, long bytes);

    /** Like {@link #show}, for a pass that only reads, after which the copy may be refused. */
    default void showCheck(double fraction, long bytes) {
        show(fraction, bytes);
    }

    /** Reports why the copy does not advance. It is called once for each wait. */
    default void waits(String reason) {}

    /** Reports that the copy has ended, successfully or not. */
    void end();
}
