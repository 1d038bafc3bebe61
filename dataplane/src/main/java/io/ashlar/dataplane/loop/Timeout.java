package io.ashlar.dataplane.loop;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A timer that can be restarted and cancelled. Confined to the loop on which it runs. */
public final class Timeout {

    private Optional<Future<?>> scheduled = Optional.empty();

    /** Schedules a task, instead of the one that is scheduled. */
    public void start(EventLoop loop, Duration delay, Runnable task) {
        cancel();
        Runnable expired =
                () -> {
                    scheduled = Optional.empty();
                    task.run();
                };
        scheduled = Optional.of(loop.schedule(expired, delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    public boolean running() {
        return scheduled.isPresent();
    }

    public void cancel() {
        scheduled.ifPresent(task -> task.cancel(false));
        scheduled = Optional.empty();
    }
}
