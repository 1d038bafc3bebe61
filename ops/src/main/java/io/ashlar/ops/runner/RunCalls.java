package io.ashlar.ops.runner;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.time.Duration;
import java.util.function.Function;

/**
 * Sends the requests of one backup run to the metadata group. A backup must survive an election or
 * a restart of the group, so each request is retried with backoff until it is answered or the run
 * is cancelled. Thread-safe.
 */
final class RunCalls {
    private final MetadataClient metadata;
    private final RunnerClock clock;
    private volatile boolean cancelled;

    RunCalls(MetadataClient metadata, RunnerClock clock) {
        this.metadata = metadata;
        this.clock = clock;
    }

    /**
     * Casts an answer to the expected type, or throws a {@link StorageException} if it is a
     * rejection.
     */
    static <A extends Answer> A accept(Answer answer, Class<A> expected) {
        if (answer instanceof Answer.Rejected(ErrorCode code, String message)) {
            throw new StorageException(code, message);
        }
        return expected.cast(answer);
    }

    <A extends Answer> A ask(Query query, Class<A> expected) {
        return repeat(group -> accept(group.ask(query), expected));
    }

    void submit(Command command) {
        repeat(group -> accept(group.submit(command), Answer.Done.class));
    }

    /** Repeats a call while the group is unavailable. */
    <T> T repeat(Function<MetadataClient, T> call) {
        Backoff backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));
        while (true) {
            checkNotCancelled();
            try {
                return call.apply(metadata);
            } catch (StorageException e) {
                if (e.code() != ErrorCode.UNAVAILABLE) {
                    throw e;
                }
                pause(backoff.next());
            }
        }
    }

    void pause(Duration time) {
        checkNotCancelled();
        clock.pause(time);
    }

    /** Makes every later call fail. */
    void cancel() {
        cancelled = true;
    }

    boolean cancelled() {
        return cancelled;
    }

    void checkNotCancelled() {
        if (cancelled) {
            throw new StorageException(ErrorCode.FENCED, "the run was cancelled");
        }
    }
}
