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
 * A Ratis retry policy that enforces the deadline of the current thread's call. The deadline is
 * thread-local, because Ratis consults the policy on the calling thread but does not tell it which
 * call is being retried.
 *
 * <p>The longer the group has not answered, the longer the delay between retries. This limits the
 * load during an outage, in which storage servers keep retrying and each attempt opens a
 * connection.
 */
public final class CallDeadline implements RetryPolicy {

    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The backoff is the time since the group stopped answering, divided by this number. */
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

    /** Starts the deadline of a new call on this thread. */
    public void begin() {
        deadline.set(clock.getAsLong() + limitNanos);
    }

    /** Returns whether this thread's deadline has passed. */
    public boolean isExpired() {
        return clock.getAsLong() - deadline.get() >= 0;
    }

    /** Returns the time until this thread's deadline; negative once it has passed. */
    long remainingNanos() {
        return deadline.get() - clock.getAsLong();
    }

    long now() {
        return clock.getAsLong();
    }

    /** Resets the backoff: the group has answered a call on some thread. */
    void answered() {
        if (silentSince.isPresent()) {
            silentSince = OptionalLong.empty();
        }
    }

    /** Returns whether an attempt has failed and no call has been answered since. */
    public boolean isSilent() {
        return silentSince.isPresent();
    }

    /**
     * Returns the delay before the next attempt. It grows by a sixteenth with each retry. With
     * doubling, clients would still be waiting long after an election has ended.
     */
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
     * Returns whether this is the first redirect of a call. Only that one is followed without a
     * pause, because peers may keep naming a dead leader. A redirect is recognized by its missing
     * cause: Ratis gives none when a peer has replied that it is not the leader, or not ready.
     */
    private static boolean isFirstRedirect(Event event) {
        return event.getAttemptCount() == 1 && event.getCause() == null;
    }

    @Override
    public Action handleAttemptFailure(Event event) {
        // The peer cannot reach the leader for a read. Fail now, so the caller locates the leader.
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
