package io.ashlar.dataplane.forward;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The roll call that one session has not answered yet, if there is one. On the volume's loop. */
final class RollCall {

    /**
     * A session without an answer by then is ended, so that those who have come need not wait
     * longer for a server that is frozen or cut off. It is opened anew in one round trip.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    private Optional<Runnable> counted = Optional.empty();
    private Optional<Future<?>> limit = Optional.empty();

    /** Begins; {@code late} runs if it is not {@link #over} in time. */
    void begin(EventLoop loop, Runnable then, Runnable late) {
        counted = Optional.of(then);
        limit = Optional.of(loop.schedule(late, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** The session has answered, or it is over. */
    void over() {
        limit.ifPresent(timer -> timer.cancel(false));
        limit = Optional.empty();
        Optional<Runnable> then = counted;
        counted = Optional.empty();
        then.ifPresent(Runnable::run);
    }
}
