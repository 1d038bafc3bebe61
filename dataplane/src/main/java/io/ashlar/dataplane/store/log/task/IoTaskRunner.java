package io.ashlar.dataplane.store.log.task;

/**
 * Who runs the device's errands. Each ends with {@code DeviceCore.end} or {@code
 * DeviceCore.endWithError} on the device's thread: at once, or later.
 */
public interface IoTaskRunner {

    /** Runs a read; reads may run in any order. */
    void read(IoTask task);

    /** Runs what may take long, and for which nobody waits. */
    void background(IoTask task);

    /** Runs a sync; there is never more than one. */
    void sync(IoTask task);
}
