package io.ashlar.ops.daemon;

import io.ashlar.common.config.Reloadable;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * A daemon that runs on one thread of the agent's process. Its signals and its readiness pass
 * through its stand-in process instead of this one. Thread-safe.
 */
public final class Role {
    private static final ScopedValue<Role> CURRENT = ScopedValue.newInstance();

    /** A wait that an interrupt ends. */
    public interface Wait {
        void run() throws InterruptedException;
    }

    private final long pid;
    private final Runnable announce;
    private volatile List<? extends Reloadable> files = List.of();
    private Optional<Thread> waiting = Optional.empty();
    private boolean stopped;

    Role(long pid, Runnable announce) {
        this.pid = pid;
        this.announce = announce;
    }

    /** The current thread's role; empty in a daemon that has its own process. */
    static Optional<Role> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /**
     * Runs a wait that may last until the daemon is stopped. A role is interrupted only here,
     * because an interrupted start could leave a port open.
     */
    public static void untilStopped(Wait wait) throws InterruptedException {
        Optional<Role> role = current();
        role.ifPresent(own -> own.setWaiting(Optional.of(Thread.currentThread())));
        try {
            wait.run();
        } finally {
            role.ifPresent(own -> own.setWaiting(Optional.empty()));
        }
    }

    private synchronized void setWaiting(Optional<Thread> thread) {
        waiting = thread;
        if (thread.isEmpty()) {
            boolean _ = Thread.interrupted(); // the next wait is interrupted again
        } else if (stopped) {
            thread.get().interrupt();
        }
    }

    /** Runs the daemon's command, and returns its exit code. */
    int run(IntSupplier command) {
        return ScopedValue.where(CURRENT, this).call(command::getAsInt);
    }

    /** The id of the stand-in process. */
    long pid() {
        return pid;
    }

    void ready() {
        announce.run();
    }

    void reads(List<? extends Reloadable> reloadable) {
        files = reloadable;
    }

    void reload() {
        HangupSignal.readAgain(files);
    }

    synchronized void stop() {
        stopped = true;
        waiting.ifPresent(Thread::interrupt);
    }
}
