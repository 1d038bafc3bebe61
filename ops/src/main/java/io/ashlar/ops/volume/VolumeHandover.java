package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Lease;
import io.ashlar.ops.cluster.Audit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Moves a volume's lease to another server, and polls until that server holds it. */
public record VolumeHandover(MetadataClient metadata, String volume) {

    /**
     * How long to wait for the handover. The lease holder normally receives the request with its
     * next heartbeat, and acts in milliseconds.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * How often the request is resent. A new metadata leader does not know the old leader's
     * requests.
     */
    private static final Duration RESEND_INTERVAL = Duration.ofSeconds(1);

    /** The action in the audit log. */
    public static final String ACTION = "volume.handover";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    public HandoverReport run(Optional<ServerId> to) {
        long startNanos = System.nanoTime();
        Answer.Handover wanted =
                metadata.ask(new Query.WantHandover(volume, to), Answer.Handover.class);
        if (wanted.from().equals(wanted.to())) {
            return report(wanted, wanted.epoch(), startNanos);
        }
        new Audit(ACTION, volume, "to=" + wanted.to()).record(metadata);
        long sentAt = startNanos;
        while (System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            Lease lease = metadata.volume(wanted.volume()).volume().lease();
            if (lease.epoch() > wanted.epoch() && lease.holder().isPresent()) {
                ServerId holder = lease.holder().get().server();
                if (!holder.equals(wanted.to())) {
                    throw new StorageException(
                            ErrorCode.CONFLICT,
                            "volume '%s' went to server '%s' instead of '%s'; try again"
                                    .formatted(volume, holder, wanted.to()));
                }
                return report(wanted, lease.epoch(), startNanos);
            }
            if (lease.epoch() == wanted.epoch()
                    && lease.holder().isPresent()
                    && System.nanoTime() - sentAt > RESEND_INTERVAL.toNanos()) {
                sentAt = System.nanoTime();
                metadata.ask(new Query.WantHandover(volume, Optional.of(wanted.to())));
            }
        }
        throw new StorageException(
                ErrorCode.UNAVAILABLE,
                "volume '%s' was not handed over within %d s: check that server '%s' is healthy"
                        .formatted(volume, TIMEOUT.toSeconds(), wanted.from()));
    }

    private HandoverReport report(Answer.Handover done, long epoch, long startNanos) {
        return new HandoverReport(
                volume,
                done.from().name(),
                done.to().name(),
                epoch,
                (System.nanoTime() - startNanos) / 1e9);
    }
}
