package io.ashlar.dataplane.store;

import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * An event loop that can submit disk reads and receive their completions. A device uses that if it
 * is the executor of {@link DeviceStore#submitPlugged}, and the caller runs on it. All callbacks
 * except the blocking call run on the loop.
 */
public interface ReadLoop extends Executor {
    /**
     * Calls {@code signalled} after writes to an eventfd, and {@code closed} when the loop ends.
     * Returns false, and calls neither, if it cannot.
     */
    boolean watch(int eventDescriptor, Runnable signalled, Runnable closed);

    /**
     * Runs a call that rarely blocks on the loop's thread, or else {@code declined}. While the call
     * blocks, another thread runs the loop.
     */
    void lendSoon(Runnable call, Runnable declined);

    /** Returns the one object of this type that all devices share on this loop. */
    <T> T shared(Class<T> type, Function<ReadLoop, T> create);
}
