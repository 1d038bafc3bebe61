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
 * Answers to queries that wait until coordinators are as far as each other: at once when they are,
 * else after a moment as they stand, and who asked asks again. They hold writes back meanwhile, and
 * asking now and then would cost that much more. Thread-safe.
 */
final class LongPollQueries {

    /** Well below the time after which a client takes a peer for dead. */
    private static final Duration MAX_WAIT = Duration.ofMillis(250);

    private final Function<Query, Answer> read;
    private final Map<Query.AwaitSnapshots, CompletableFuture<Answer>> pending =
            new ConcurrentHashMap<>();

    /**
     * Nobody waits yet.
     *
     * @param read answers from the tables as they are now
     */
    LongPollQueries(Function<Query, Answer> read) {
        this.read = read;
    }

    /** All who ask the same wait for the same, which knows nothing of how many they are. */
    CompletableFuture<Answer> await(Query.AwaitSnapshots query) {
        CompletableFuture<Answer> own = new CompletableFuture<>();
        Optional<CompletableFuture<Answer>> earlier =
                Optional.ofNullable(pending.putIfAbsent(query, own));
        CompletableFuture<Answer> answer = earlier.orElse(own);
        recheck(query, answer); // only now: whatever is applied later finds it
        if (earlier.isEmpty()) {
            CompletableFuture.delayedExecutor(
                            MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(() -> expire(query, own));
        }
        return answer;
    }

    /** Reads again: a caller that joined later must see what was applied before it asked. */
    private void expire(Query.AwaitSnapshots query, CompletableFuture<Answer> answer) {
        if (pending.remove(query, answer)) {
            var _ = answer.completeAsync(() -> read.apply(query), Runnable::run);
        }
    }

    /** The tables have changed. */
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
