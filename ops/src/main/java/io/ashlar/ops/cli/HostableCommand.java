package io.ashlar.ops.cli;

import io.ashlar.ops.daemon.Lifecycle;

/** The command of a daemon that runs in its own process, or in the agent's. */
interface HostableCommand extends Runnable {
    /** Runs the daemon until the process ends or this thread is interrupted. */
    void run(Lifecycle lifecycle);

    @Override
    default void run() {
        run(Lifecycle.OWN_PROCESS);
    }
}
