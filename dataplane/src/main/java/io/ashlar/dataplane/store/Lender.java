package io.ashlar.dataplane.store;

/**
 * Lets a device run short pieces of work on the caller's thread, usually an event loop, which saves
 * waking the device thread. If that work hangs in a disk call, the implementation must ensure that
 * the thread's regular work still gets done.
 */
public interface Lender {

    /**
     * Schedules the work to run soon on the caller's thread and returns true, or declines and
     * returns false.
     */
    boolean lend(Runnable work);

    /**
     * Returns whether the thread serves only one client at present, so that blocking it in a sync
     * delays no other client.
     */
    boolean hasTime();
}
