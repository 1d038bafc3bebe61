package io.ashlar.dataplane.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The heartbeat timer of one link. It distinguishes a frozen or unreachable server from an idle one
 * (wire.md, "Link heartbeats"). TCP cannot do that: the kernel acknowledges data for a frozen
 * process, and a dead machine sends no reset. Runs on the link's loop.
 */
final class Heartbeat {

    private final LinkPace pace;
    private final Runnable send;
    private final Consumer<Duration> onSilence;
    private Optional<EventLoop> loop = Optional.empty();
    private Optional<ScheduledFuture<?>> next = Optional.empty();

    /**
     * Creates a timer that does nothing until {@link #start}.
     *
     * @param timeout how long the remote server may be silent
     * @param mayIdle whether a link without messages may send heartbeats less often
     * @param onSilence told for how long nothing was received, when that exceeds the timeout
     */
    Heartbeat(Duration timeout, boolean mayIdle, Runnable send, Consumer<Duration> onSilence) {
        this.pace = new LinkPace(timeout, mayIdle, System.nanoTime());
        this.send = send;
        this.onSilence = onSilence;
    }

    void start(EventLoop on) {
        stop();
        loop = Optional.of(on);
        pace.restart(System.nanoTime());
        schedule();
    }

    /** Records that data was received. */
    void heard() {
        pace.heard(System.nanoTime());
    }

    /** Records that a message is sent; see {@link LinkPace#used}. */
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
            onSilence.accept(Duration.ofNanos(now - pace.heardAt()));
        } else {
            send.run();
        }
    }

    private void schedule() {
        long pause = pace.delayNanos(System.nanoTime());
        next = loop.map(on -> on.schedule(this::beat, pause, TimeUnit.NANOSECONDS));
    }

    void stop() {
        next.ifPresent(task -> task.cancel(false));
        loop = Optional.empty();
    }
}
