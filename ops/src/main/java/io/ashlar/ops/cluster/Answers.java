package io.ashlar.ops.cluster;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Rejections;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;

/** Unwraps the metadata group's answers, and turns a rejection into a {@link StorageException}. */
public final class Answers {

    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);

    private Answers() {}

    /**
     * Retries a request while the group is unavailable, for example during start-up or an election.
     *
     * @throws StorageException the last failure, after one minute or an interrupt
     */
    public static <T> T retryWhileUnavailable(Supplier<T> request) {
        return Polling.retry(RETRY_TIMEOUT, Set.of(ErrorCode.UNAVAILABLE), request);
    }

    /**
     * Repeats a command while a new leader rejects it, because the servers have not reported yet.
     * If the group does not answer, it fails without a retry.
     */
    public static <A extends Answer> A submitWhenReady(
            MetadataClient metadata, Command command, Class<A> expected) {
        Answer answer =
                Polling.until(
                        RETRY_TIMEOUT,
                        () -> metadata.submit(command),
                        now -> !Rejections.is(now, ErrorCode.UNAVAILABLE));
        return Rejections.expect(answer, expected);
    }
}
