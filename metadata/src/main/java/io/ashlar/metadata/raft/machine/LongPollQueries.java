package io.ashlar.metadata.raft.machine;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotGroup;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Answers the long polls with which coordinators wait for each other when they snapshot several
 * volumes at the same instant. A poll completes as soon as all snapshots have reached the requested
 * stage. Otherwise it returns their current state after 250 ms, and the caller polls again. Long
 * polls are used because coordinators hold back writes while they wait, and periodic polling would
 * stall those writes for longer. Thread-safe.
 */
final class LongPollQueries {

    /** The longest time that a poll waits, which is well below the client's request timeout. */
    private static final Duration MAX_WAIT = Duration.ofMillis(250);

    private final Function<Query, Answer> read;
    private final Map<Query.AwaitSnapshots, CompletableFuture<Answer>> pending =
            new ConcurrentHashMap<>();

    /** Creates an instance whose {@code read} function answers from the current tables. */
    LongPollQueries(Function<Query, Answer> read) {
        this.read = read;
    }

    /**
     * Starts or joins a long poll. Equal queries share one future, so memory use does not grow with
     * the number of callers.
     */
    CompletableFuture<Answer> await(Query.AwaitSnapshots query) {
        CompletableFuture<Answer> own = new CompletableFuture<>();
        Optional<CompletableFuture<Answer>> earlier =
                Optional.ofNullable(pending.putIfAbsent(query, own));
        CompletableFuture<Answer> answer = earlier.orElse(own);
        recheck(query, answer); // after registering, so that no applied entry is missed
        if (earlier.isEmpty()) {
            CompletableFuture.delayedExecutor(
                            MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(() -> expire(query, own));
        }
        return answer;
    }

    /**
     * Completes a poll that has timed out. It reads the tables again, because a caller that joined
     * the poll later must see everything that was applied before it asked.
     */
    private void expire(Query.AwaitSnapshots query, CompletableFuture<Answer> answer) {
        if (pending.remove(query, answer)) {
            var _ = answer.completeAsync(() -> read.apply(query), Runnable::run);
        }
    }

    /** Checks all pending polls after the tables have changed. */
    void recheck() {
        pending.forEach(this::recheck);
    }

    private void recheck(Query.AwaitSnapshots query, CompletableFuture<Answer> answer) {
        Answer now = read.apply(query);
        if (!(now instanceof Answer.Snapshots found)
                || SnapshotGroup.reached(found.snapshots(), query.stage())) {
            pending.remove(query, answer);
            answer.complete(now);
        }
    }
}
