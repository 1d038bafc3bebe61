package io.ashlar.ops.replication;

import io.ashlar.ops.apiclient.ApiConnection;
import io.ashlar.ops.backup.store.Ahead;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Limits the pieces in flight, and so their memory. A fast link with a long round trip needs many.
 * On a slow link, as many would share its bandwidth until they all time out. So the limit grows
 * while pieces complete quickly, and shrinks otherwise. Thread-safe.
 */
final class TransferWindow {
    static final int MIN_PIECES = 16;

    /** With a round trip of 50 ms, this allows 960 MiB/s. */
    static final int MAX_PIECES = 48;

    private static final Duration SLOW_PIECE = Duration.ofSeconds(1);

    private final Semaphore permits = new Semaphore(MIN_PIECES, true);
    private final LongSupplier clock;
    private int size = MIN_PIECES;

    TransferWindow(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Starts copies in order until the time is over, and waits for them. Callers take turns.
     *
     * @return how many were started; at least one, if there is one
     */
    int run(List<PieceCopy> copies, Duration time) {
        long began = clock.getAsLong();
        int started = 0;
        try (Ahead<Boolean> running = new Ahead<>(2 * MAX_PIECES, _ -> {})) {
            for (PieceCopy copy : copies) {
                Semaphore admitted = new Semaphore(0);
                running.add(() -> {
                    permits.acquire();
                    admitted.release();
                    return timed(copy);
                });
                admitted.acquire();
                started++;
                if (since(began).compareTo(time) >= 0) {
                    break;
                }
            }
            running.finish();
        } catch (InterruptedException e) {
            throw ApiConnection.interrupted(e);
        }
        return started;
    }

    private boolean timed(PieceCopy copy) {
        long began = clock.getAsLong();
        boolean fetched = false;
        try {
            fetched = copy.run();
            return fetched;
        } finally {
            release(since(began).compareTo(SLOW_PIECE) > 0 ? -1 : fetched ? 1 : 0);
        }
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(clock.getAsLong() - nanos);
    }

    private synchronized void release(long growth) {
        int next = Math.clamp(size + growth, MIN_PIECES, MAX_PIECES);
        permits.release(1 + next - size);
        size = next;
    }

    synchronized int size() {
        return size;
    }
}
