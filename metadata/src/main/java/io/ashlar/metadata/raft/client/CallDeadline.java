package io.ashlar.metadata.raft.client;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.exceptions.ReadException;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.util.TimeDuration;

/**
 * Retries within the time limit of the call that this thread has begun: Ratis consults its policy
 * on the calling thread, but tells it only of attempts. It pauses longer the longer nobody answers:
 * servers ask for as long as a group is away, and each attempt makes a connection.
 */
public final class CallDeadline implements RetryPolicy {

    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Of the time that nobody has answered for. */
    private static final int BACKOFF_DIVISOR = 16;

    private final long limitNanos;
    private final LongSupplier clock;
    private final ThreadLocal<Long> deadline = ThreadLocal.withInitial(() -> Long.MIN_VALUE);
    private volatile OptionalLong silentSince = OptionalLong.empty();

    public CallDeadline(Duration limit) {
        this(limit, System::nanoTime);
    }

    CallDeadline(Duration limit, LongSupplier clock) {
        this.limitNanos = limit.toNanos();
        this.clock = clock;
    }

    /** A call begins on this thread. */
    public void begin() {
        deadline.set(clock.getAsLong() + limitNanos);
    }

    /** The time of this thread's call is over. */
    public boolean isExpired() {
        return clock.getAsLong() - deadline.get() >= 0;
    }

    /** What is left of this thread's call; negative when it is over. */
    long remainingNanos() {
        return deadline.get() - clock.getAsLong();
    }

    long now() {
        return clock.getAsLong();
    }

    /** Somebody has answered, on whatever thread. */
    void answered() {
        if (silentSince.isPresent()) {
            silentSince = OptionalLong.empty();
        }
    }

    /** Whether an attempt has failed, and nobody has answered since. */
    public boolean isSilent() {
        return silentSince.isPresent();
    }

    /** Grows by a sixteenth with each retry: doubling would overshoot the end of an election. */
    Duration retryInterval() {
        long now = clock.getAsLong();
        return Duration.ofNanos(
                Math.clamp(
                        (now - silentSince.orElse(now)) / BACKOFF_DIVISOR,
                        MIN_BACKOFF_NANOS,
                        MAX_BACKOFF_NANOS));
    }

    private TimeDuration pause() {
        if (silentSince.isEmpty()) {
            silentSince = OptionalLong.of(clock.getAsLong());
        }
        return TimeDuration.valueOf(retryInterval().toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Only the first: the peer that is named may be gone, and be named again and again. Ratis gives
     * no cause where a peer has answered that it does not lead, or not yet.
     */
    private static boolean isFirstRedirect(Event event) {
        return event.getAttemptCount() == 1 && event.getCause() == null;
    }

    @Override
    public Action handleAttemptFailure(Event event) {
        // A peer that cannot find the leader for a read: ask for the leader instead of waiting.
        boolean lost =
                event.getCause() instanceof ReadIndexException
                        || event.getCause() instanceof ReadException;
        if (lost || isExpired()) {
            return NO_RETRY_ACTION;
        }
        TimeDuration pause = isFirstRedirect(event) ? TimeDuration.ZERO : pause();
        return new Action() {
            @Override
            public boolean shouldRetry() {
                return true;
            }

            @Override
            public TimeDuration getSleepTime() {
                return pause;
            }
        };
    }
}
