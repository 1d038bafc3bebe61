package io.ashlar.dataplane.shard;

import io.ashlar.common.metrics.Latency;
import io.ashlar.dataplane.coordinator.Liveness;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A shard's timer. It ticks every 25 ms while the shard has work. An idle shard still ticks once a
 * second, so that the timer can measure the event loop's scheduling delay. Runs on the shard's
 * loop.
 */
final class Ticker {
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EventLoop loop;
    private final Liveness liveness;
    private final BooleanSupplier work;
    private final Latency delay = new Latency();
    private Optional<Future<?>> next = Optional.empty();
    private boolean idle;
    private volatile long due = System.nanoTime();

    /**
     * Creates a timer that calls {@code work} at each tick. That callback returns whether the shard
     * is busy.
     */
    Ticker(EventLoop loop, Liveness liveness, BooleanSupplier work) {
        this.liveness = liveness;
        this.loop = loop;
        this.work = work;
    }

    void start() {
        after(BUSY_NANOS);
    }

    /** Switches to the fast interval. */
    void wake() {
        if (idle) {
            stop();
            start();
        }
    }

    void stop() {
        idle = false;
        next.ifPresent(tick -> tick.cancel(false));
    }

    private void after(long nanos) {
        long now = System.nanoTime();
        due = now + nanos;
        liveness.running(now, due);
        next = Optional.of(loop.schedule(this::tick, nanos, TimeUnit.NANOSECONDS));
    }

    /** Runs one tick. Ticks that were missed are skipped. */
    private void tick() {
        delay.took(Math.max(0, System.nanoTime() - due));
        idle = false;
        try {
            idle = !work.getAsBoolean();
        } finally {
            after(idle ? IDLE_NANOS : BUSY_NANOS);
        }
    }

    /** Returns the loop's metrics. Thread-safe. */
    LoopReading reading() {
        return new LoopReading(delay.counted(), Math.max(0, System.nanoTime() - due) / 1e9);
    }
}
