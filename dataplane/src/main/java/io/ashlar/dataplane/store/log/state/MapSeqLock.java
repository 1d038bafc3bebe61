package io.ashlar.dataplane.store.log.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Tells who looks at maps from another thread whether they changed meanwhile. The device's thread
 * makes it odd, changes something, and makes it even again, which costs it two plain stores. Who
 * looked between two equal even values saw maps that nobody was changing.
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

    /** Before a change; on the device's thread, as all changes. */
    public void beginWrite() {
        VALUE.setOpaque(this, (long) VALUE.get(this) + 1);
        VarHandle.storeStoreFence();
    }

    /** After a change. */
    public void endWrite() {
        VALUE.setRelease(this, (long) VALUE.get(this) + 1);
    }

    /** Begins to look; from any thread. */
    public long beginRead() {
        return (long) VALUE.getAcquire(this);
    }

    /** Whether all that was seen since {@link #beginRead} returned this belongs together. */
    public boolean validate(long seen) {
        VarHandle.loadLoadFence();
        return (seen & 1) == 0 && (long) VALUE.getOpaque(this) == seen;
    }
}
