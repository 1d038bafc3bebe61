package io.ashlar.dataplane.store.log.task;

import io.ashlar.dataplane.store.StoreAnswer;
import java.io.IOException;

/** Blocking I/O that may run on another thread, and is then completed on the device thread. */
public interface IoTask {

    /**
     * Starts the I/O without blocking, and returns true if {@link #run} will not block either. May
     * be called any number of times before {@code run}, on any thread.
     */
    default boolean begin() {
        return false;
    }

    /** Performs the I/O, on any thread. */
    void run() throws IOException;

    /** Called on the device thread after {@link #run} has returned. */
    void done();

    /** Called on the device thread if {@link #run} threw or the device has failed. */
    void failed(StoreAnswer.Failed answer);

    /** Returns whether the task only reads. Running out of memory then does not fail the device. */
    default boolean isReadOnly() {
        return false;
    }

    /** Returns whether the task writes little enough to run inline. */
    default boolean small() {
        return false;
    }
}
