package io.ashlar.dataplane.store.log.task;

/**
 * Runs a device's I/O tasks, inline or on other threads. Every task is completed later on the
 * device thread, through {@code DeviceCore.end} or {@code DeviceCore.endWithError}.
 */
public interface IoTaskRunner {

    /** Runs a read. Reads may run in any order. */
    void read(IoTask task);

    /** Runs a read of a few blocks, whose I/O {@link IoTask#begin} can start. */
    default void shortRead(IoTask task) {
        read(task);
    }

    /** Runs a slow task that no client waits for. */
    void background(IoTask task);

    /** Runs a sync. At most one is in flight. */
    void sync(IoTask task);
}
