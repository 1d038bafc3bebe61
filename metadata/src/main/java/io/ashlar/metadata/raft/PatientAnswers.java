package io.ashlar.metadata.raft;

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
final class PatientAnswers {

    /** Well below the time after which a client takes a peer for dead. */
    private static final Duration MOMENT = Duration.ofMillis(250);

    private final Function<Query, Answer> read;
    private final Map<Query.AwaitSnapshots, CompletableFuture<Answer>> open =
            new ConcurrentHashMap<>();

    /**
     * Nobody waits yet.
     *
     * @param read answers from the tables as they are now
     */
    PatientAnswers(Function<Query, Answer> read) {
        this.read = read;
    }

    /** All who ask the same wait for the same, which knows nothing of how many they are. */
    CompletableFuture<Answer> to(Query.AwaitSnapshots query) {
        CompletableFuture<Answer> own = new CompletableFuture<>();
        Optional<CompletableFuture<Answer>> earlier =
                Optional.ofNullable(open.putIfAbsent(query, own));
        CompletableFuture<Answer> answer = earlier.orElse(own);
        look(query, answer); // only now: whatever is applied later finds it
        if (earlier.isEmpty()) {
            CompletableFuture.delayedExecutor(
                            MOMENT.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(() -> expire(query, own));
        }
        return answer;
    }

    /** Reads again: a caller that joined later must see what was applied before it asked. */
    private void expire(Query.AwaitSnapshots query, CompletableFuture<Answer> answer) {
        if (open.remove(query, answer)) {
            var _ = answer.completeAsync(() -> read.apply(query), Runnable::run);
        }
    }

    /** The tables have changed. */
    void look() {
        open.forEach(this::look);
    }

    private void look(Query.AwaitSnapshots query, CompletableFuture<Answer> answer) {
        Answer now = read.apply(query);
        if (!(now instanceof Answer.Snapshots found)
                || SnapshotGroup.reached(found.snapshots(), query.stage())) {
            open.remove(query, answer);
            answer.complete(now);
        }
    }
}
