package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Lets clients attach a few at a time, in the order in which they came. Hundreds of takeovers at
 * once would all miss their deadlines. One that takes long loses its place and goes on, so volumes
 * that cannot be served keep no others out. Thread-safe.
 */
final class AttachQueue {
    /**
     * Then a client goes without a place: the queue must not grow while clients give up and return.
     */
    private static final int MOST_TURNS_WAITED = 10;

    private record Waiting(long since, Consumer<Runnable> attach) {}

    private final int places;
    private final Duration turn;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private int taken;

    /** With so many places, each kept for a turn at most. */
    AttachQueue(int places, Duration turn) {
        this.places = places;
        this.turn = turn;
    }

    /** Runs {@code attach} in its turn, and passes its result on. */
    <T> void add(Reply<T> reply, Consumer<Reply<T>> attach) {
        synchronized (this) {
            waiting.add(
                    new Waiting(System.nanoTime(), leave -> attach.accept(leaving(leave, reply))));
        }
        admit();
    }

    private void admit() {
        for (var attach = next(); attach.isPresent(); attach = next()) {
            CompletableFuture<Boolean> over = new CompletableFuture<>();
            var _ =
                    over.completeOnTimeout(true, turn.toNanos(), TimeUnit.NANOSECONDS)
                            .thenRunAsync(this::left, Thread::startVirtualThread);
            attach.get().accept(() -> over.complete(true));
        }
    }

    private synchronized Optional<Consumer<Runnable>> next() {
        if (waiting.isEmpty() || (taken >= places && !overdue(waiting.element()))) {
            return Optional.empty();
        }
        taken++;
        return Optional.of(waiting.remove().attach());
    }

    private boolean overdue(Waiting client) {
        return System.nanoTime() - client.since() > MOST_TURNS_WAITED * turn.toNanos();
    }

    private void left() {
        synchronized (this) {
            taken--;
        }
        admit();
    }

    private static <T> Reply<T> leaving(Runnable leave, Reply<T> reply) {
        return new Reply<>() {
            @Override
            public void done(T result) {
                leave.run();
                reply.done(result);
            }

            @Override
            public void failed(ErrorCode code, String message) {
                leave.run();
                reply.failed(code, message);
            }
        };
    }
}
