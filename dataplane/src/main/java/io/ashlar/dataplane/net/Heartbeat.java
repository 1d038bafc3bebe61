package io.ashlar.dataplane.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Tells a link whose peer is gone without a word, frozen or cut off, from one that has nothing to
 * say (wire.md, "Links that fall silent"). A kernel answers for a frozen process, and a dead
 * machine resets nothing: only the peer's own loop can say that it is there. On the link's loop.
 */
final class Heartbeat {

    /** What a beat does. */
    interface Listener {

        /** Sends a sign of life. */
        void beat();

        /** Nothing has come for too long. */
        void silent(Duration since);
    }

    private final LinkPace pace;
    private final Listener listener;
    private Optional<EventLoop> loop = Optional.empty();
    private Optional<ScheduledFuture<?>> next = Optional.empty();

    /**
     * Does nothing until {@link #start}.
     *
     * @param timeout silence of the peer
     * @param mayIdle whether a link without messages may beat less often
     */
    Heartbeat(Duration timeout, boolean mayIdle, Listener listener) {
        this.pace = new LinkPace(timeout, mayIdle, System.nanoTime());
        this.listener = listener;
    }

    void start(EventLoop on) {
        stop();
        loop = Optional.of(on);
        pace.restart(System.nanoTime());
        schedule();
    }

    /** Something has come. */
    void heard() {
        pace.heard(System.nanoTime());
    }

    /** A message is sent; see {@link LinkPace#used}. */
    void used(boolean routine) {
        if (pace.used(routine)) {
            loop.ifPresent(this::start);
        }
    }

    private void beat() {
        long now = System.nanoTime();
        boolean timedOut = pace.timedOut(now);
        schedule();
        if (timedOut) {
            listener.silent(Duration.ofNanos(now - pace.heardAt()));
        } else {
            listener.beat();
        }
    }

    private void schedule() {
        long pause = pace.pauseNanos();
        next = loop.map(on -> on.schedule(this::beat, pause, TimeUnit.NANOSECONDS));
    }

    void stop() {
        next.ifPresent(task -> task.cancel(false));
        loop = Optional.empty();
    }
}
