package io.ashlar.dataplane.forward;

import io.ashlar.dataplane.loop.Timeout;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks an unanswered roll call in one forwarding session. In a roll call, the lease holder asks
 * the forwarding server to drop its disconnected clients, so that their old requests cannot
 * overwrite newer writes. Runs on the volume's loop.
 */
final class RollCall {

    /**
     * A session that does not reply within this time is ended, so that new clients do not wait for
     * a frozen or partitioned server. Reopening it takes one round trip.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    private Optional<Runnable> counted = Optional.empty();
    private final Timeout limit = new Timeout();

    /** Starts the timer. {@code late} runs unless {@link #over} is called in time. */
    void begin(EventLoop loop, Runnable then, Runnable late) {
        counted = Optional.of(then);
        limit.start(loop, TIMEOUT, late);
    }

    /** Completes the roll call, because the session has replied or ended. */
    void over() {
        limit.cancel();
        Optional<Runnable> then = counted;
        counted = Optional.empty();
        then.ifPresent(Runnable::run);
    }
}
