package io.ashlar.dataplane.shard;

import io.ashlar.common.metrics.Latency;
import io.ashlar.dataplane.coordinator.Liveness;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Ticks on a loop: often while there is anything to time, else only to see how late the loop is.
 */
final class Ticker {
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int WORKING_TICKS = 8;

    private final EventLoop loop;
    private final Liveness liveness;
    private final BooleanSupplier work;
    private final Latency delay = new Latency();
    private Optional<Future<?>> next = Optional.empty();
    private boolean idle;
    private long busyTicks;
    private volatile long due = System.nanoTime();

    /** {@code work} is done at each tick, and says whether there was any. */
    Ticker(EventLoop loop, Liveness liveness, BooleanSupplier work) {
        this.liveness = liveness;
        this.loop = loop;
        this.work = work;
    }

    void start() {
        after(BUSY_NANOS);
    }

    /** There is work from now on. */
    void wake() {
        if (idle) {
            stop();
            start();
        }
    }

    /** Whether every tick has found work for a while: more than one question and its answer. */
    boolean working() {
        return busyTicks >= WORKING_TICKS;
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

    /** A pause is not made up for. */
    private void tick() {
        delay.took(Math.max(0, System.nanoTime() - due));
        idle = false;
        try {
            idle = !work.getAsBoolean();
        } finally {
            busyTicks = idle ? 0 : busyTicks + 1;
            after(idle ? IDLE_NANOS : BUSY_NANOS);
        }
    }

    /** From any thread. */
    LoopReading reading() {
        return new LoopReading(delay.counted(), Math.max(0, System.nanoTime() - due) / 1e9);
    }
}
