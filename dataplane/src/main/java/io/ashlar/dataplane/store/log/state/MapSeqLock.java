package io.ashlar.dataplane.store.log.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A sequence lock for reading block maps from other threads. The device thread makes the counter
 * odd before a change and even after it, at the cost of two plain stores. A reader's view is
 * consistent if it saw the same even value before and after reading.
 */
public final class MapSeqLock {

    private static final VarHandle VALUE;

    static {
        try {
            VALUE = MethodHandles.lookup().findVarHandle(MapSeqLock.class, "value", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private long value;

    /** Starts a change. Only the device thread may call this. */
    public void beginWrite() {
        VALUE.setOpaque(this, (long) VALUE.get(this) + 1);
        VarHandle.storeStoreFence();
    }

    /** Ends a change. */
    public void endWrite() {
        VALUE.setRelease(this, (long) VALUE.get(this) + 1);
    }

    /** Starts a read on any thread, and returns the value to validate. */
    public long beginRead() {
        return (long) VALUE.getAcquire(this);
    }

    /**
     * Returns whether everything read since {@link #beginRead} returned {@code seen} is consistent.
     */
    public boolean validate(long seen) {
        VarHandle.loadLoadFence();
        return (seen & 1) == 0 && (long) VALUE.getOpaque(this) == seen;
    }
}
