package io.ashlar.dataplane.loop;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Detects that an event loop stalled ("slept"), because the process was frozen or the machine
 * overloaded. Data in the sockets may then be old, and its senders gone. All methods must be called
 * on the loop; the constructor need not be.
 *
 * <p>In whatever order the loop resumes its work, code that reads a socket before the listeners
 * have run finds {@link #slept} true.
 */
public final class Wakefulness {

    /** Half the stall threshold, so a delay of 125 ms may already count as a stall. */
    private static final long TICK_NANOS = Duration.ofMillis(125).toNanos();

    /**
     * Longer than usual scheduling delays on a busy machine, and shorter than any client's timeout.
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
            throw new IllegalStateException("not on the loop that is watched");
        }
    }
}
