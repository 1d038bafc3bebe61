package io.ashlar.dataplane.lease;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.volume.Reply;
import java.time.Duration;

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
 */
final class Handover {

    /** How long to wait for the successor after the epoch has ended, before clients fail over. */
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofMillis(1500);

    private final LeaseContext context;
    private final ServedEpoch epoch;
    private final ServerId successor;
    private final Runnable onFinish;
    private boolean finished;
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

    void begin() {
        context.release(epoch.volume(), epoch.number(), this::contactSuccessor);
    }

    private void contactSuccessor() {
        if (!finished) { // else another server has taken over
            Reply<Route> reply = Reply.of(this::opened, (_, _) -> finish());
            context.forwarder().open(epoch.volume(), epoch.name(), successor, reply);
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
        epoch.holdAttachments();
        context.after(SUCCESSOR_TIMEOUT, this::finish);
    }

    /** Makes the clients fail over, whether or not the successor has taken the volume. */
    private void finish() {
        if (!finished) {
            finished = true;
            onFinish.run();
            epoch.stepDown("handed over"); // unless a fence has ended it
            epoch.loseAttachments();
        }
    }
}
