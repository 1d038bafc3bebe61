package io.ashlar.dataplane.lease;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.volume.Reply;
import java.time.Duration;

/**
 * Another server takes a volume over from a coordinator that serves on. Clients wait from 3 to 4.
 *
 * <ol>
 *   <li>The lease is released.
 *   <li>The successor acquires it, connects to the mirrors and fences each.
 *   <li>The first fence ends the epoch here, and with it what the mirrors have promised.
 *   <li>When the successor serves, the attachments are lost, so that their clients find it.
 * </ol>
 */
final class Handover {

    /** For a successor that has ended an epoch to serve before the clients look for themselves. */
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofMillis(1500);

    private final LeaseContext context;
    private final ServedEpoch epoch;
    private final ServerId successor;
    private final Runnable onFinish;
    private boolean finished;

    /** {@code onFinish} runs once, before the clients look for the volume. */
    Handover(LeaseContext context, ServedEpoch epoch, ServerId successor, Runnable onFinish) {
        this.context = context;
        this.epoch = epoch;
        this.successor = successor;
        this.onFinish = onFinish;
    }

    ServedEpoch epoch() {
        return epoch;
    }

    void begin() {
        context.release(epoch.volume(), epoch.number(), this::contactSuccessor);
    }

    private void contactSuccessor() {
        if (!finished) { // else somebody else was first
            Reply<Route> reply = Reply.of(this::opened, (_, _) -> finish());
            context.forwarder().open(epoch.volume(), epoch.name(), successor, reply);
        }
    }

    /** With the session open, clients find it; without clients it is left again. */
    private void opened(Route route) {
        finish();
        route.volume().detach();
    }

    void epochEnded() {
        epoch.holdAttachments();
        context.after(SUCCESSOR_TIMEOUT, this::finish);
    }

    /** The successor serves, or does not take the volume: either way the clients look for it. */
    private void finish() {
        if (!finished) {
            finished = true;
            onFinish.run();
            epoch.stepDown("handed over"); // unless the successor's fence has ended it
            epoch.loseAttachments();
        }
    }
}
