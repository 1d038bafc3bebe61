package io.ashlar.ops.agent;

import io.ashlar.common.config.Reloadable;
import io.ashlar.ops.daemon.Lifecycle;
import io.ashlar.ops.systemd.UnitState;
import io.ashlar.ops.work.PeriodicTask;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A daemon on a thread of the agent's process, with the states of a systemd unit. A start that
 * fails is repeated, and never ends the agent. Thread-safe.
 */
final class HostedDaemon implements Lifecycle {
    private static final Duration RESTART_DELAY = Duration.ofSeconds(2);

    private final String name;
    private final Consumer<Lifecycle> command;

    /** A run holds this until it has closed everything, so that two runs never overlap. */
    private final ReentrantLock running = new ReentrantLock();

    private Optional<PeriodicTask> task = Optional.empty();
    private String invocation = "";
    private volatile boolean ready;
    private volatile List<? extends Reloadable> files = List.of();

    /** {@code command} runs the daemon until its thread is interrupted. */
    HostedDaemon(String name, Consumer<Lifecycle> command) {
        this.name = name;
        this.command = command;
    }

    synchronized void start() {
        if (task.isEmpty()) {
            invocation = UUID.randomUUID().toString();
            task =
                    Optional.of(
                            PeriodicTask.every(
                                    "run 'ashlar " + name + "'", RESTART_DELAY, this::run));
            task.get().start();
        }
    }

    synchronized void stop() {
        task.ifPresent(PeriodicTask::close);
        task = Optional.empty();
        ready = false;
    }

    synchronized UnitState state() {
        String started = ready ? "active" : "activating";
        String stopped = running.isLocked() ? "deactivating" : "inactive";
        return new UnitState(task.isPresent() ? started : stopped, invocation, true);
    }

    List<? extends Reloadable> files() {
        return files;
    }

    private void run() {
        running.lock();
        try {
            command.accept(this);
        } finally {
            ready = false;
            files = List.of();
            running.unlock();
        }
    }

    @Override
    public void reloads(List<? extends Reloadable> reloadable) {
        files = reloadable;
    }

    @Override
    public void ready() {
        ready = true;
    }
}
