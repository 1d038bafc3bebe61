package io.ashlar.dataplane.server;

import io.ashlar.dataplane.volume.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Lets clients attach a few at a time, in the order in which they came. Thousands of takeovers at
 * once would all miss their deadlines, and leave good mirrors behind. One that takes long loses its
 * places and goes on, so volumes that cannot be served keep no others out. Thread-safe.
 */
final class AttachQueue {
    /**
     * Then a client goes without places: the queue must not grow while clients give up and return.
     */
    private static final int MAX_TURNS_WAITED = 30;

    /** The same if nobody was attached for so long: those ahead are stuck, and take no time. */
    private static final int MAX_TURNS_STUCK = 5;

    private record Waiting(long since, int permits, Consumer<Runnable> attach) {}

    private final int permits;
    private final Duration turn;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private int taken;
    private volatile long attachedAt = System.nanoTime();

    /** With so many places, each kept for a turn at most. */
    AttachQueue(int permits, Duration turn) {
        this.permits = permits;
        this.turn = turn;
    }

    /**
     * Runs {@code attach} in its turn, and passes its result on.
     *
     * @param weight how many places it takes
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
