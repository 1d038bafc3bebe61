package io.ashlar.metadata.api;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Holder;
import java.time.Duration;

/**
 * The client interface to the metadata group. Calls block, so run them on virtual threads. They
 * find the leader automatically, and retry until the client's timeout.
 */
public interface MetadataClient extends AutoCloseable {

    /**
     * Submits a command.
     *
     * @return the answer, which may be {@link Answer.Rejected}
     * @throws StorageException {@code UNAVAILABLE} if no leader answered in time. The outcome is
     *     then unknown: send the identical command again, or query the state
     */
    Answer submit(Command command);

    /**
     * Runs a query.
     *
     * @throws StorageException {@code UNAVAILABLE} if no leader answered in time
     */
    Answer ask(Query query);

    /**
     * Returns how long an idle server may delay its next heartbeat. Ashlar no longer has an idle
     * heartbeat mode: its clients return zero, and its servers do not call this method.
     *
     * @param wake a non-blocking callback that would end the delay early
     * @deprecated Servers send every heartbeat at a fixed interval.
     */
    @Deprecated
    default Duration rest(Holder process, Runnable wake) {
        return Duration.ZERO;
    }

    /**
     * Ends the delay granted by {@link #rest}.
     *
     * @deprecated Ashlar's clients do nothing here.
     */
    @Deprecated
    default void endRest() {}

    @Override
    void close();
}
