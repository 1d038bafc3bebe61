package io.ashlar.dataplane.lease;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Lease;
import java.time.Duration;
import java.util.Optional;

/**
 * Hands a volume over to another server, the successor, while the local coordinator keeps serving
 * for as long as possible. Clients stall only between steps 3 and 4.
 *
 * <ol>
 *   <li>This server releases the lease.
 *   <li>The successor acquires the lease, connects to the mirrors and fences each of them.
 *   <li>As soon as one mirror is fenced, the local coordinator stops serving. It gives up the read
 *       leases that the mirrors granted to it, so that the successor need not wait for them to
 *       expire.
 *   <li>When the successor is serving, the local attachments are ended, and their clients fail over
 *       to the successor.
 * </ol>
 *
 * <p>The successor needs the metadata group in step 2. While that group is unavailable, the local
 * coordinator keeps serving and step 2 is repeated (guarantee P9).
 */
final class Handover {

    /** How long to wait for the successor after the epoch has ended, before clients fail over. */
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofMillis(1500);

    /** How many times the successor may fail to take over while the metadata group answers. */
    private static final int MAX_FAILURES = 3;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private enum Phase {
        RELEASING,
        CONTACTING,
        BETWEEN_ATTEMPTS,
        FINISHED
    }

    private final LeaseContext context;
    private final ServedEpoch epoch;
    private final ServerId successor;
    private final Runnable onFinish;
    private Phase phase = Phase.RELEASING;
    private int failures;
    private boolean epochEnded;
    private boolean succeeded;

    /** Prepares a handover. {@code onFinish} runs once, before the clients fail over. */
    Handover(LeaseContext context, ServedEpoch epoch, ServerId successor, Runnable onFinish) {
        this.context = context;
        this.epoch = epoch;
        this.successor = successor;
        this.onFinish = onFinish;
    }

    ServedEpoch epoch() {
        return epoch;
    }

    /** Whether the successor was seen to serve the volume. */
    boolean succeeded() {
        return succeeded;
    }

    /**
     * Whether the lease is the successor's. The local coordinator then serves until it is fenced,
     * because the successor may not have received the grant yet.
     */
    boolean expects(Lease lease) {
        return lease.holder().map(Holder::server).equals(Optional.of(successor));
    }

    void begin() {
        context.release(epoch.volume(), epoch.number(), this::contactSuccessor);
    }

    private void contactSuccessor() {
        if (phase == Phase.RELEASING || phase == Phase.BETWEEN_ATTEMPTS) {
            phase = Phase.CONTACTING;
            Reply<Route> reply = Reply.of(this::opened, (code, _) -> notOpened(code));
            context.forwarder().open(epoch.volume(), epoch.name(), successor, reply);
        }
    }

    private void notOpened(ErrorCode code) {
        if (phase != Phase.CONTACTING) {
            return;
        }
        phase = Phase.BETWEEN_ATTEMPTS;
        if (!epochEnded) {
            context.control().read(epoch.volume(), context.onLoop(rows -> retry(rows.isPresent())));
        } else if (code == ErrorCode.UNAVAILABLE && context.port().up(successor)) {
            // The successor may be about to serve. SUCCESSOR_TIMEOUT ends these attempts.
            context.after(RETRY_PAUSE, this::contactSuccessor);
        } else {
            finish();
        }
    }

    /** Keeps the epoch while the metadata group is down, because a new one could not start. */
    private void retry(boolean metadataAnswers) {
        if (phase != Phase.BETWEEN_ATTEMPTS) {
            return;
        }
        if (metadataAnswers && (++failures == MAX_FAILURES || !context.port().up(successor))) {
            finish();
        } else {
            context.after(RETRY_PAUSE, this::contactSuccessor);
        }
    }

    /**
     * Makes the clients fail over to the forwarding session that has just opened. The handover then
     * detaches from that session, which closes it if no client uses it.
     */
    private void opened(Route route) {
        succeeded = true;
        finish();
        route.volume().detach();
    }

    void epochEnded() {
        epochEnded = true;
        epoch.holdAttachments();
        context.after(SUCCESSOR_TIMEOUT, this::finish);
        if (phase == Phase.BETWEEN_ATTEMPTS) {
            context.after(Duration.ZERO, this::contactSuccessor);
        }
    }

    /** Makes the clients fail over, whether or not the successor has taken the volume. */
    private void finish() {
        if (phase != Phase.FINISHED) {
            phase = Phase.FINISHED;
            onFinish.run();
            epoch.stepDown("handed over"); // unless a fence has ended it
            epoch.loseAttachments();
        }
    }
}
