package io.ashlar.metadata.api;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Holder;
import java.time.Duration;

/**
 * The one door to the metadata group. Calls block (run them on virtual threads), find the leader by
 * themselves and are retried within the client's time limit.
 */
public interface MetadataClient extends AutoCloseable {

    /**
     * Submits a command.
     *
     * @return the outcome, which may be {@link Answer.Rejected}
     * @throws StorageException {@code UNAVAILABLE} if no leader answered in time: the outcome is
     *     unknown, send the identical command again or read
     */
    Answer submit(Command command);

    /**
     * Asks a question.
     *
     * @throws StorageException {@code UNAVAILABLE} if no leader answered in time
     */
    Answer ask(Query query);

    /**
     * How long a server that has nothing to do may wait with its next heartbeat; does not block.
     * The client repeats the last one meanwhile: a server that has something else to say sends it.
     *
     * @param wake called when the group has news meanwhile, or is no longer heard; must not block
     * @return zero unless the group is calm, and can wake the server
     */
    default Duration rest(Holder process, Runnable wake) {
        return Duration.ZERO;
    }

    /** The server stops: its last heartbeat is not repeated any more. */
    default void endRest() {}

    @Override
    void close();
}
