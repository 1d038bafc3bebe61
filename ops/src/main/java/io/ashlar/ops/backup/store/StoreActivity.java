package io.ashlar.ops.backup.store;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Observes the requests of one job to its backup store, so that a daemon can start another job
 * while this one is blocked. Thread-safe.
 */
public final class StoreActivity implements InterceptedStore.Interceptor {
    /** A job is blocked if it has requests in flight, and none has ended for this long. */
    public static final Duration BLOCKED_AFTER = Duration.ofSeconds(3);

    private static final ScopedValue<StoreActivity> CURRENT = ScopedValue.newInstance();

    private final LongSupplier nanos;
    private int inFlight;
    private long waitingSinceNanos;

    /** {@code nanos} is a monotonic clock. */
    public StoreActivity(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Returns the activity of the current thread's job. Outside a job, it returns a new one that no
     * daemon reads.
     */
    public static StoreActivity current() {
        return CURRENT.isBound() ? CURRENT.get() : new StoreActivity(System::nanoTime);
    }

    /** Runs a job, and observes the shared stores that it opens on this thread. */
    public <T> T observe(Supplier<T> job) {
        return ScopedValue.where(CURRENT, this).call(job::get);
    }

    /** Whether the job waits for a store that has stopped answering, or is very slow. */
    public synchronized boolean isBlocked() {
        return inFlight > 0 && nanos.getAsLong() - waitingSinceNanos >= BLOCKED_AFTER.toNanos();
    }

    @Override
    public <T> T run(boolean changes, Supplier<T> request) {
        started();
        try {
            return request.get();
        } finally {
            ended();
        }
    }

    private synchronized void started() {
        if (inFlight++ == 0) {
            waitingSinceNanos = nanos.getAsLong();
        }
    }

    private synchronized void ended() {
        inFlight--;
        waitingSinceNanos = nanos.getAsLong();
    }
}
