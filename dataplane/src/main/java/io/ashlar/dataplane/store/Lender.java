package io.ashlar.dataplane.store;

/**
 * A thread, usually an event loop, that offers to run short device work inline to avoid waking the
 * device thread. It must tolerate a disk call that hangs.
 */
public interface Lender {

    /** Runs the work soon and returns true, or declines and returns false. */
    boolean lend(Runnable work);

    /**
     * Returns whether the thread has no other clients, so that it can afford to wait for a sync.
     */
    boolean hasTime();
}
