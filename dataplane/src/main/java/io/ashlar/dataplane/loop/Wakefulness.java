package io.ashlar.dataplane.loop;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Detects that an event loop has stalled ("slept"), because the process was frozen or the machine
 * was overloaded. After a stall, the data waiting in the sockets may be old, and its senders may
 * have given up. All methods must be called on the loop; the constructor may be called on any
 * thread.
 *
 * <p>This class notifies listeners of a stall, but the loop may read its sockets before the
 * listeners run. Code that handles such data can call {@link #slept}, which returns true from the
 * stall until the listeners run.
 */
public final class Wakefulness {

    /**
     * The timer interval. It is half the stall threshold, so a delay of 125 ms may already count as
     * a stall.
     */
    private static final long TICK_NANOS = Duration.ofMillis(125).toNanos();

    /**
     * The stall threshold. It is longer than the usual scheduling delays on a busy machine, and
     * shorter than any client's timeout.
     */
    private static final long STALL_NANOS = Duration.ofMillis(250).toNanos();

    private final EventLoop loop;
    private final Set<Runnable> listeners = new LinkedHashSet<>();
    private long tickNanos = System.nanoTime();

    /** Monitors the loop until it terminates. */
    public Wakefulness(EventLoop loop) {
        this.loop = loop;
        Future<?> _ =
                loop.scheduleWithFixedDelay(
                        this::tick, TICK_NANOS, TICK_NANOS, TimeUnit.NANOSECONDS);
    }

    /** Returns whether the loop has just resumed after a stall. */
    public boolean slept() {
        return slept(System.nanoTime());
    }

    private boolean slept(long now) {
        return now - tickNanos > STALL_NANOS;
    }

    /** Runs {@code action} after every stall. */
    public void onWaking(Runnable action) {
        requireLoop();
        listeners.add(action);
    }

    /** Removes an action that was added with {@link #onWaking}. */
    public void forget(Runnable action) {
        requireLoop();
        listeners.remove(action);
    }

    private void tick() {
        long now = System.nanoTime(); // read once: a stall between two reads would be missed
        boolean slept = slept(now);
        tickNanos = now;
        if (slept) {
            List.copyOf(listeners).forEach(Runnable::run);
        }
    }

    private void requireLoop() {
        if (!loop.inEventLoop()) {
            throw new IllegalStateException(
                    "called from a thread other than the monitored event loop");
        }
    }
}
