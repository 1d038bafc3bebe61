package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.report.DoneReport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;

/**
 * Makes every server close its client connections to a volume, and waits for their confirmations.
 */
public record ClientReconnect(MetadataClient metadata, String volume) {
    /**
     * How long to wait for the servers' confirmations. Each server receives the request with its
     * next heartbeat.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The action in the audit log. */
    public static final String ACTION = "volume.reconnect";

    public DoneReport run() {
        // Every poll repeats the request with the same id. A new metadata leader does not know the
        // old leader's requests, and a server acts on each id only once.
        Query query = new Query.WantReconnect(volume, new SecureRandom().nextLong());
        List<ServerId> awaited =
                Polling.until(
                        TIMEOUT,
                        () -> metadata.ask(query, Answer.Reconnect.class).awaited(),
                        List::isEmpty);
        new Audit(ACTION, volume, "").record(metadata);
        if (!awaited.isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "clients of volume '%s' at %s were not disconnected: no confirmation within %d s"
                            .formatted(volume, awaited, TIMEOUT.toSeconds()));
        }
        return new DoneReport("reconnected", volume);
    }
}
