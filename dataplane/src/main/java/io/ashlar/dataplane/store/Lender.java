package io.ashlar.dataplane.store;

/**
 * A thread that would rather do a device's short work than wake another. It bears a disk that
 * hangs.
 */
public interface Lender {

    /** Runs the work soon, or says false. */
    boolean lend(Runnable work);

    /** Whether it serves nobody else, so that it may as well wait for a sync. */
    boolean hasTime();
}
