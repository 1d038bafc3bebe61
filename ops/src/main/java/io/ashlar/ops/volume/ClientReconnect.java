package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.report.DoneReport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes every server close its client connections to a volume, and waits for their confirmations.
 */
public final class ClientReconnect {

    /**
     * How long to wait for the servers' confirmations. Each server receives the request with its
     * next heartbeat.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final MetadataClient metadata;
    private final String volume;

    public ClientReconnect(MetadataClient metadata, String volume) {
        this.metadata = metadata;
        this.volume = volume;
    }

    public DoneReport run() {
        // Every poll repeats the request with the same id. A new metadata leader does not know the
        // old leader's requests, and a server acts on each id only once.
        Query query = new Query.WantReconnect(volume, new SecureRandom().nextLong());
        long startNanos = System.nanoTime();
        Answer.Reconnect wanted = ask(query);
        while (!wanted.awaited().isEmpty()) {
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "clients of volume '%s' at %s were not disconnected: no confirmation within %d s"
                                .formatted(volume, wanted.awaited(), TIMEOUT.toSeconds()));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            wanted = ask(query);
        }
        return new DoneReport("reconnected", volume);
    }

    private Answer.Reconnect ask(Query query) {
        return metadata.ask(query, Answer.Reconnect.class);
    }
}
