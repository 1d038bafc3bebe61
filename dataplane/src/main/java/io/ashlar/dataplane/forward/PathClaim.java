package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.message.PathStatus;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.PathLosses;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the changes on a path that a multipath host has abandoned from overwriting newer data
 * (protocol.md, hazard H38). Changes and flushes wait here until the path has the host's claim, and
 * the host has answered a challenge that was sent after the grant. A claim ends with its route.
 * Runs on the volume's loop.
 */
final class PathClaim {

    static final String CLAIM_LOST = "another path of the host has claimed the volume";

    private static final Logger LOG = LoggerFactory.getLogger(PathClaim.class);

    private final EventLoop loop;
    private final HostPath path;
    private final Runnable endAttachment;
    private final PathLosses losses;
    private final Queue<PendingRequests.Request<?>> queued = new ArrayDeque<>();

    /** The tasks that wait for the host to answer the latest challenge. */
    private final List<Runnable> challenged = new ArrayList<>();

    /** Present until the path has been told its first state. */
    private @Nullable Reply<Done> arrival;

    /** Present while the path has a route. */
    private @Nullable OnRoute current;

    /** The view for changes. Present while the path has a claim that it may use. */
    private @Nullable AttachedVolume claimed;

    private boolean begun;
    private boolean over;

    /**
     * Creates a claim that queues all changes until {@link #begin}.
     *
     * @param endAttachment called if the lease holder refuses the path
     */
    PathClaim(EventLoop loop, HostPath path, Runnable endAttachment) {
        this.loop = loop;
        this.path = path;
        this.losses = path.losses();
        this.endAttachment = endAttachment;
    }

    /** Allows the path to register, after its roll call. Replies once it knows its state. */
    void begin(Reply<Done> reply) {
        begun = true;
        arrival = reply;
    }

    /**
     * Registers the path on a new route.
     *
     * @param lossDue whether the client must be told of the route's latest loss
     */
    void follow(Route route, boolean lossDue) {
        if (lossDue) {
            losses.due(route.losses());
        }
        if (begun && !over) {
            current = new OnRoute(route);
            current.register();
            claimIfNeeded();
        }
    }

    /** Forgets the claim and the queued requests, which the caller resends on the next route. */
    void routeLost() {
        queued.clear();
        leaveRoute();
        if (begun && arrival == null) {
            path.changed(HostPath.State.NO_ROUTE);
        }
    }

    private void leaveRoute() {
        OnRoute was = current;
        current = null;
        claimed = null;
        if (was != null) {
            was.entry.unregister();
        }
    }

    /** Releases the claim. */
    void end() {
        over = true;
        leaveRoute();
    }

    /** Fails everything that still waits here. Call it after {@link #end}. */
    void abandon() {
        failQueued(ErrorCode.UNAVAILABLE, PendingRequests.DETACHED);
        Reply<Done> reply = arrival;
        arrival = null;
        if (reply != null) {
            reply.failed(ErrorCode.UNAVAILABLE, PendingRequests.DETACHED);
        }
    }

    /** Sends a change or a flush under the claim, or queues it until the path has one. */
    void submit(PendingRequests.Request<?> request) {
        if (claimed != null && queued.isEmpty()) {
            request.ask(claimed);
        } else {
            queued.add(request);
            claimIfNeeded();
        }
    }

    private void claimIfNeeded() {
        if (claimed == null && current != null && !queued.isEmpty()) {
            current.claim();
        }
    }

    private void failQueued(ErrorCode code, String message) {
        List<PendingRequests.Request<?>> failed = List.copyOf(queued);
        queued.clear();
        failed.forEach(request -> request.failed(code, message));
    }

    /** An answer to the latest challenge was also sent after all earlier ones. */
    private void challenge(Runnable then) {
        challenged.add(then);
        List<Runnable> covered = List.copyOf(challenged);
        path.challenge(() -> {
            for (Runnable task : covered) {
                if (challenged.remove(task)) {
                    task.run();
                }
            }
        });
    }

    /**
     * Returns whether the flush that has just completed must fail in order to report a loss. A host
     * that still uses this path after the grace period has received that report, because it
     * abandons a path on which a request times out.
     */
    boolean reportsLoss() {
        long loss = losses.report();
        if (loss != 0) {
            Future<?> _ =
                    loop.schedule(() -> confirm(loss), Timing.LOSS_GRACE, TimeUnit.NANOSECONDS);
        }
        return loss != 0;
    }

    private void confirm(long loss) {
        if (!over) {
            challenge(() -> told(loss));
        }
    }

    /** Ends the reports of this loss and of earlier ones, on all paths of the host. */
    void told(long loss) {
        losses.told(loss);
        if (current != null) {
            current.entry.told(loss);
        }
    }

    boolean isLossDue() {
        return losses.isDue();
    }

    /** The path's state on one route. It ignores all events once that route is lost. */
    private final class OnRoute implements PathRegistry.Listener {

        private final Route route;

        private final PathRegistry.Entry entry;

        /** Whether a claim in the next status is usable without a challenge. */
        private boolean exempt;

        /** Whether the path waits for a grant, or for the answer to its challenge. */
        private boolean claiming;

        /** The claim in the latest status; 0 for none. */
        private long granted;

        private HostPath.State state = HostPath.State.NO_ROUTE;

        OnRoute(Route route) {
            this.route = route;
            this.entry = route.paths().entry(this);
        }

        void register() {
            exempt = arrival != null && path.isNew();
            entry.register(path.host(), exempt, losses.known());
        }

        void claim() {
            if (claiming) {
                return;
            }
            claiming = true;
            entry.claim();
        }

        private void refuseQueued(String why) {
            if (equals(current)) {
                claiming = false;
                failQueued(ErrorCode.FENCED, why);
            }
        }

        @Override
        public void changed(PathStatus status) {
            if (!equals(current)) {
                return;
            }
            losses.learn(status.losses());
            boolean withoutChallenge = exempt;
            exempt = false;
            long claim = status.claim();
            boolean isGrant = claim != 0 && claim != granted;
            if (claim != granted) {
                granted = claim;
                claimed = null;
            }
            if (isGrant && withoutChallenge) {
                use(claim);
            }
            report(status.optimized() ? HostPath.State.OPTIMIZED : HostPath.State.NON_OPTIMIZED);
            if (isGrant && !withoutChallenge && equals(current)) {
                challenge(() -> use(claim));
            }
        }

        /**
         * Sends the queued requests. If the claim was lost during the challenge, they fail, so that
         * the host repeats them on its preferred path. Otherwise two paths with slow challenges
         * could take the claim from each other for ever.
         */
        private void use(long claim) {
            if (claim != granted) {
                refuseQueued(CLAIM_LOST);
            } else if (equals(current)) {
                claiming = false;
                claimed = route.paths().under(claim);
                while (claimed != null && !queued.isEmpty()) {
                    queued.remove().ask(claimed);
                }
                claimIfNeeded();
            }
        }

        private void report(HostPath.State next) {
            if (next != state && equals(current)) {
                state = next;
                path.changed(next);
            }
            Reply<Done> reply = arrival;
            if (reply != null && equals(current)) {
                arrival = null;
                reply.done(Done.DONE);
            }
        }

        @Override
        public void refused() {
            if (equals(current)) {
                LOG.warn(
                        "volume '{}' has too many paths; a path of host {} is closed",
                        route.volume().info().name(),
                        path.host());
                endAttachment.run();
            }
        }
    }
}
