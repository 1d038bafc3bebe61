package io.ashlar.ops.runner;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Sends the requests of one backup run to the metadata group. A backup must survive an election or
 * a restart of the group, so each request is retried with backoff until it is answered, the run is
 * cancelled, or {@link #TIMEOUT} has passed. Thread-safe.
 */
final class RunCalls {
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private final MetadataClient metadata;
    private final RunnerClock clock;
    private final BooleanSupplier cancelled;

    RunCalls(MetadataClient metadata, RunnerClock clock, BooleanSupplier cancelled) {
        this.metadata = metadata;
        this.clock = clock;
        this.cancelled = cancelled;
    }

    <A extends Answer> A ask(Query query, Class<A> expected) {
        return repeat(group -> group.ask(query, expected));
    }

    void submit(Command command) {
        repeat(group -> group.submit(command, Answer.Done.class));
    }

    /** Repeats a call while the group is unavailable. */
    <T> T repeat(Function<MetadataClient, T> call) {
        Backoff backoff = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));
        long startNanos = clock.nanos();
        while (true) {
            checkNotCancelled();
            try {
                return call.apply(metadata);
            } catch (StorageException e) {
                if (e.code() != ErrorCode.UNAVAILABLE) {
                    throw e;
                }
                if (clock.nanos() - startNanos > TIMEOUT.toNanos()) {
                    throw new StorageException(
                            ErrorCode.UNAVAILABLE,
                            "the metadata group has not answered a request for %d minutes (%s): see 'ashlar status'"
                                    .formatted(TIMEOUT.toMinutes(), e.getMessage()),
                            e);
                }
                pause(backoff.next());
            }
        }
    }

    void pause(Duration time) {
        checkNotCancelled();
        clock.pause(time);
    }

    void checkNotCancelled() {
        if (cancelled.getAsBoolean()) {
            throw new StorageException(ErrorCode.FENCED, "the run was cancelled");
        }
    }
}
