package io.ashlar.ops.tool;

import java.util.concurrent.locks.LockSupport;

/**
 * Runs a cleanup action if the process is terminated, by Ctrl-C or a supervisor, before this object
 * is closed. The action runs in a shutdown hook, so it may run concurrently with the work that it
 * cleans up.
 */
public final class IfEnded implements AutoCloseable {

    private final Thread last;
    private final boolean armed;

    /** Registers the action until this object is closed. */
    public IfEnded(Runnable last) {
        this.last = Thread.ofPlatform().name("if-ended").unstarted(last);
        this.armed = arm();
    }

    private boolean arm() {
        try {
            Runtime.getRuntime().addShutdownHook(last);
            return true;
        } catch (IllegalStateException e) {
            return false; // already shutting down: this work is itself part of a cleanup
        }
    }

    /**
     * Unregisters the action. If shutdown has already begun, this never returns: the work is being
     * undone, so the caller must not report it as done.
     */
    @Override
    public void close() {
        if (armed && !disarm()) {
            while (true) {
                LockSupport.park();
            }
        }
    }

    private boolean disarm() {
        try {
            return Runtime.getRuntime().removeShutdownHook(last);
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
