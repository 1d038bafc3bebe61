package io.ashlar.ops.action;

/** Receives the progress of one copy. Calls must not overlap. */
public interface Progress {

    /**
     * Reports how much has been copied.
     *
     * @param fraction the completed fraction, from 0 to 1
     * @param bytes the size of the whole copy
     */
    void show(double fraction, long bytes);

    /** Reports that the copy has ended, successfully or not. */
    void end();
}
