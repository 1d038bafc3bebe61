package io.ashlar.stores;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.StoreRefusal;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Retries the requests to one S3 store after transient failures. The SDK's own retries are disabled
 * for two reasons: its retry quota runs out during an outage, and it does not retry a failure while
 * the response body is being read. Thread-safe.
 */
final class Retries {

    /** The failure was transient, but the limits or an interrupt ended the retries. */
    static final class Ended extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Ended(Throwable cause) {
            super(cause);
        }
    }

    private static final Thread NO_HOOK = Thread.ofPlatform().unstarted(() -> {});

    private final RetryLimits limits;
    private final OptionalInt maxAttempts;
    private final S3Failures failures;
    private final Runnable renewCredentials;
    private final Consumer<String> warnings;

    /** Whether the endpoint has ever answered as an S3 server. */
    private volatile boolean answered;

    /**
     * Whether a request has exhausted its retries since the last success. Requests then use the
     * short retry window, so that a failed command's cleanup does not wait through the long window
     * again.
     */
    private volatile boolean givenUp;

    private volatile BooleanSupplier othersWait = () -> false;
    private long nextWarningNanos = System.nanoTime();

    /**
     * Creates the retry policy. If {@code maxAttempts} is present, it limits the retries instead of
     * the long retry window.
     */
    Retries(
            RetryLimits limits,
            OptionalInt maxAttempts,
            S3Failures failures,
            Runnable renewCredentials,
            Consumer<String> warnings) {
        this.limits = limits;
        this.maxAttempts = maxAttempts;
        this.failures = failures;
        this.renewCredentials = renewCredentials;
        this.warnings = warnings;
    }

    /**
     * Runs a request with retries, and throws {@link StorageException} if it fails for good. After
     * an interrupt, the thread's interrupt flag stays set.
     */
    <T> T run(S3Operation operation, String key, Function<Attempt, T> request) {
        long failingSinceNanos = 0;
        boolean renewed = false;
        int attempts = 0;
        try {
            while (true) {
                attempts++;
                Attempt attempt =
                        new Attempt(
                                hasLongWindow() ? limits.stall() : limits.shortWindow(),
                                limits.stall());
                try {
                    T result = attempt.run(request);
                    answered = true;
                    givenUp = false;
                    return result;
                } catch (RuntimeException e) {
                    if (attempts == 1) {
                        failingSinceNanos = System.nanoTime() - attempt.idle().toNanos();
                    }
                    if (S3Failures.isS3Error(e)) {
                        answered = true;
                    }
                    if (S3Failures.isExpiredToken(e) && !renewed) {
                        renewed = true;
                        renewCredentials.run();
                        continue;
                    }
                    if (attempts == 1 && S3Failures.isUnsupportedWrite(operation, e)) {
                        continue;
                    }
                    S3Failures.Failure failure =
                            failures.classify(operation, key, e, attempt.sent(), answered);
                    if (!failure.isTransient()) {
                        throw new StorageException(
                                failure.code(),
                                failure.message(),
                                failure.code() == ErrorCode.UNAVAILABLE ? new StoreRefusal(e) : e);
                    }
                    Duration failing = Duration.ofNanos(System.nanoTime() - failingSinceNanos);
                    Thread.sleep(backoff(failure, e, attempts, failing));
                }
            }
        } catch (InterruptedException e) {
            if (attempts > 1) {
                givenUp = true;
            }
            Thread.currentThread().interrupt();
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    failures.describe(operation, key, "interrupted"),
                    new Ended(e));
        }
    }

    /** Ends the long window after twice the stall limit whenever the condition is true. */
    void shortenWhile(BooleanSupplier condition) {
        othersWait = condition;
    }

    private boolean hasLongWindow() {
        return answered && !givenUp && !isShuttingDown();
    }

    /**
     * Whether the JVM is shutting down. Retries must then be short: after Ctrl-C, a shutdown hook
     * releases the backup lock, and the user cannot interrupt that hook.
     */
    private static boolean isShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(NO_HOOK);
            return false;
        } catch (IllegalStateException _) {
            return true;
        }
    }

    /**
     * Returns the delay before the next attempt, or throws if the retry limits allow no further
     * attempt.
     */
    private Duration backoff(
            S3Failures.Failure failure, RuntimeException cause, int attempts, Duration failing) {
        Duration delay = limits.delay(attempts, ThreadLocalRandom.current().nextDouble());
        boolean longWindow = hasLongWindow();
        Duration window = longWindow ? limits.window() : limits.shortWindow();
        boolean timed = !longWindow || maxAttempts.isEmpty();
        if (attempts >= maxAttempts.orElse(Integer.MAX_VALUE)
                || (timed && failing.plus(delay).compareTo(window) > 0)
                || yieldsToOthers(attempts, failing)) {
            givenUp = true;
            throw new StorageException(
                    failure.code(),
                    "%s; gave up after attempt %s and %s s%s"
                            .formatted(
                                    failure.message(),
                                    attempts,
                                    failing.toSeconds(),
                                    answered ? ": check the store and the network to it" : ""),
                    new Ended(cause));
        }
        // One failure is routine, for example on a connection that the server has closed.
        if (longWindow && attempts > 1 && isWarningDue()) {
            warnings.accept("%s; retrying after attempt %s".formatted(failure.message(), attempts));
        }
        return delay;
    }

    /** A single stall may be the fault of its connection, so it is always retried. */
    private boolean yieldsToOthers(int attempts, Duration failing) {
        return attempts > 1
                && failing.compareTo(limits.stall().multipliedBy(2)) >= 0
                && othersWait.getAsBoolean();
    }

    private synchronized boolean isWarningDue() {
        long now = System.nanoTime();
        if (now - nextWarningNanos < 0) {
            return false;
        }
        nextWarningNanos = now + limits.warningInterval().toNanos();
        return true;
    }
}
