package io.ashlar.dataplane.server.attach;

import io.ashlar.dataplane.volume.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits how many clients attach volumes at the same time, and queues the others in FIFO order. To
 * attach a volume, this server may first have to become its coordinator, which is called a
 * takeover. Without a limit, thousands of simultaneous takeovers would all time out, and would drop
 * healthy mirrors from their in-sync sets.
 *
 * <p>The limit is a number of permits, as in a semaphore. An attachment holds its permits for at
 * most one time slice (a turn). If it takes longer, it continues but releases the permits, so that
 * a volume that cannot be served does not block other volumes. Thread-safe.
 */
final class AttachQueue {
    /**
     * After this many turns a client proceeds without free permits, so that the queue cannot grow
     * while clients time out and reconnect.
     */
    private static final int MAX_TURNS_WAITED = 30;

    /**
     * A waiting client also proceeds if no attachment has succeeded for this many turns, because
     * the attachments ahead of it are then stuck and cause no load.
     */
    private static final int MAX_TURNS_STUCK = 5;

    private record Waiting(long since, int permits, Consumer<Runnable> attach) {}

    private final int permits;
    private final Duration turn;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private int taken;
    private volatile long attachedAt = System.nanoTime();

    /** Creates a queue with {@code permits} permits, each held for at most {@code turn}. */
    AttachQueue(int permits, Duration turn) {
        this.permits = permits;
        this.turn = turn;
    }

    /**
     * Runs {@code attach} when permits are free, and passes its result to {@code reply}.
     *
     * @param weight the number of permits that the attachment takes
     */
    <T> void add(int weight, Reply<T> reply, Consumer<Reply<T>> attach) {
        synchronized (this) {
            waiting.add(
                    new Waiting(
                            System.nanoTime(),
                            weight,
                            release -> attach.accept(releasing(release, reply))));
        }
        admit();
    }

    private void admit() {
        for (var next = next(); next.isPresent(); next = next()) {
            Waiting client = next.get();
            CompletableFuture<Boolean> finished = new CompletableFuture<>();
            var _ =
                    finished.completeOnTimeout(true, turn.toNanos(), TimeUnit.NANOSECONDS)
                            .thenRunAsync(() -> released(client), Thread::startVirtualThread);
            client.attach().accept(() -> finished.complete(true));
        }
    }

    private synchronized Optional<Waiting> next() {
        if (waiting.isEmpty() || (taken >= permits && !overdue(waiting.element()))) {
            return Optional.empty();
        }
        taken += waiting.element().permits();
        return Optional.of(waiting.remove());
    }

    private boolean overdue(Waiting client) {
        long waited = turnsSince(client.since());
        return waited >= MAX_TURNS_WAITED
                || Math.min(waited, turnsSince(attachedAt)) >= MAX_TURNS_STUCK;
    }

    private long turnsSince(long then) {
        return (System.nanoTime() - then) / turn.toNanos();
    }

    private void released(Waiting client) {
        synchronized (this) {
            taken -= client.permits();
        }
        admit();
    }

    private <T> Reply<T> releasing(Runnable release, Reply<T> reply) {
        return Reply.of(
                result -> {
                    attachedAt = System.nanoTime();
                    release.run();
                    reply.done(result);
                },
                (code, message) -> {
                    release.run();
                    reply.failed(code, message);
                });
    }
}
