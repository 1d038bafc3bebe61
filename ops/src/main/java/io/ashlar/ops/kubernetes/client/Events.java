package io.ashlar.ops.kubernetes.client;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.kubernetes.service.Identity;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Adds warnings to the events of Kubernetes objects. */
public final class Events {

    private static final Logger LOG = LoggerFactory.getLogger(Events.class);

    /** Kubernetes deletes an event after an hour, so a lasting condition is reported again. */
    private static final Duration REPEAT = Duration.ofMinutes(30);

    private Events() {}

    /** Adds a warning. */
    public static void warn(Api api, Ref about, String uid, String reason, String message) {
        api.create(Kind.EVENT, event(UUID.randomUUID().toString(), about, uid, reason, message));
    }

    /**
     * Adds and logs a warning, unless any process has added it in this half hour. A failure is only
     * logged.
     */
    public static void warnOnce(Api api, Ref about, String uid, String reason, String message) {
        long period = Instant.now().getEpochSecond() / REPEAT.toSeconds();
        String id = Sha256.ofText(uid + reason + message + period).substring(0, 32);
        try {
            api.create(Kind.EVENT, event(id, about, uid, reason, message));
            LOG.warn("{}: {}", about, message);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.CONFLICT) {
                LOG.warn("{}: {} (no event: {})", about, message, e.getMessage());
            }
        }
    }

    private static ObjectNode event(
            String id, Ref about, String uid, String reason, String message) {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        String namespace = about.namespace().isEmpty() ? "default" : about.namespace();
        ObjectNode event =
                Kind.EVENT
                        .named(namespace, "ashlar-" + id)
                        .newObject()
                        .put("type", "Warning")
                        .put("reason", reason)
                        .put("message", message)
                        .put("count", 1)
                        .put("firstTimestamp", now)
                        .put("lastTimestamp", now);
        event.putObject("source").put("component", Identity.DRIVER);
        return event.set("involvedObject", about.reference(uid));
    }
}
