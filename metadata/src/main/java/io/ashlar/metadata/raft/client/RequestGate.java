package io.ashlar.metadata.raft.client;

import io.ashlar.common.time.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.retry.RetryPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the load that one client puts on the metadata group, however many threads call it. At most
 * {@link #MAX_IN_FLIGHT} calls are in flight. While the group does not answer, the callers take
 * turns, so that only one attempt is made per retry interval. As soon as any call is answered, all
 * waiting callers proceed. A call whose deadline passes while it waits is not sent. Thread-safe.
 *
 * <p>A retry waits for its turn inside Ratis' retry policy, that is, before Ratis chooses which
 * peer to contact. Ratis therefore chooses the peer from up-to-date information, however long the
 * wait was.
 */
public final class RequestGate implements RetryPolicy {

    static final int MAX_IN_FLIGHT = 64;

    /** Which limits apply to a call. */
    public enum Kind {
        /**
         * The call counts towards the limit on calls in flight, and takes turns with other calls
         * while the group does not answer.
         */
        ORDINARY,
        /**
         * The call does not count towards the limit on calls in flight, because it could otherwise
         * block the calls that it is waiting for.
         */
        LONG_POLL,
        /**
         * The call never waits for other calls. A server has only one heartbeat in flight, and its
         * session depends on it.
         */
        HEARTBEAT
    }

    /** A call through Ratis' client, with its retries. */
    public interface Call<T> {
        T run() throws IOException;
    }

    private final CallDeadline limit;
    private final Semaphore slots = new Semaphore(MAX_IN_FLIGHT, true);
    private final ThreadLocal<Kind> current = ThreadLocal.withInitial(() -> Kind.ORDINARY);

    /** Held by the caller whose turn is next; guards {@link #nextAttemptAt}. */
    private final ReentrantLock turn = new ReentrantLock(true);

    private long nextAttemptAt;
    private volatile @Nullable Thread nextCaller;
    private volatile Optional<Throwable> lastFailure = Optional.empty();
    private volatile boolean closed;

    public RequestGate(CallDeadline limit) {
        this.limit = limit;
        this.nextAttemptAt = limit.now();
    }

    /**
     * Runs a call within this thread's deadline.
     *
     * @throws IOException if the call fails, or if it was not sent in time; the cause is then the
     *     last failure of any call
     */
    public <T> T call(Kind kind, Call<T> call) throws IOException {
        current.set(kind);
        boolean hasSlot = false;
        try {
            hasSlot =
                    kind == Kind.ORDINARY
                            && slots.tryAcquire(limit.remainingNanos(), TimeUnit.NANOSECONDS);
            if ((hasSlot || kind != Kind.ORDINARY) && awaitTurn()) {
                return call.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (hasSlot) {
                slots.release();
            }
        }
        throw new IOException("not sent within the time limit", lastFailure.orElse(null));
    }

    @Override
    public Action handleAttemptFailure(Event event) {
        if (event.getCause() != null) {
            lastFailure = Optional.of(event.getCause());
        }
        Action action = limit.handleAttemptFailure(event);
        long pause = action.getSleepTime().toLong(TimeUnit.NANOSECONDS);
        if (!action.shouldRetry() || pause == 0) {
            return action;
        }
        try {
            Thread.sleep(Backoff.jitter(Duration.ofNanos(pause)));
            return awaitTurn() ? RETRY_WITHOUT_SLEEP_ACTION : NO_RETRY_ACTION;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return NO_RETRY_ACTION;
        }
    }

    /** Waits until this thread may make an attempt. Returns false if its deadline passed first. */
    private boolean awaitTurn() throws InterruptedException {
        if (isOpen() || current.get() == Kind.HEARTBEAT) {
            return true;
        }
        if (!turn.tryLock(limit.remainingNanos(), TimeUnit.NANOSECONDS)) {
            return false;
        }
        try {
            nextCaller = Thread.currentThread();
            while (!isOpen() && nextAttemptAt - limit.now() > 0) {
                if (limit.isExpired() || Thread.currentThread().isInterrupted()) {
                    return false;
                }
                LockSupport.parkNanos(
                        Math.min(nextAttemptAt - limit.now(), limit.remainingNanos()));
            }
            nextAttemptAt = limit.now() + Backoff.jitter(limit.retryInterval()).toNanos();
            return true;
        } finally {
            nextCaller = null;
            turn.unlock();
        }
    }

    private boolean isOpen() {
        return closed || !limit.isSilent();
    }

    /** Releases all waiting callers, because the group has answered a call. */
    public void answered() {
        limit.answered();
        lastFailure = Optional.empty();
        LockSupport.unpark(nextCaller);
    }

    /** Releases all callers: the closed client fails their calls at once. */
    public void close() {
        closed = true;
        LockSupport.unpark(nextCaller);
    }
}
