package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.forward.PendingRequests.Kind;
import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client attached to a volume when the coordinator changes or a link breaks. When the route
 * to the coordinator is lost, this class finds another route and resends all unanswered requests in
 * order. If no reply arrives within 20 s, the attachment ends. Runs on the volume's loop.
 *
 * <p>A request is resent only when its first copy can no longer take effect (protocol.md,
 * "Forwarding" and hazard H17). If the new route leads to a coordinator with a later epoch, that
 * coordinator has already fenced the old one. If it leads to the same coordinator, the new session
 * opens only after all requests of the old session have finished. Late replies from a lost route
 * are discarded, because the request is in flight on the new one.
 *
 * <p>The coordinator refuses changes and flushes while the volume has too few copies. Those
 * requests wait here, without a time limit, and are resent when a poll shows that the volume
 * accepts changes again.
 *
 * <p>If the client is one path of a multipath host, every change and flush, whether new or resent,
 * passes through its {@link PathClaim}.
 */
public final class FailoverVolume implements AttachedVolume {

    /** Finds routes to the volume. */
    public interface Guide {

        /** Replies with a route, or fails after a timeout. */
        void find(Optional<Route> lost, Reply<Route> reply);
    }

    /**
     * How long a failover may take. It is longer than any takeover on a busy machine, and short
     * enough for the client to try another server.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final long PAUSE_MILLIS = 100;

    /** The interval at which a volume that refuses changes is polled. */
    static final long POLL_MILLIS = 100;

    private final EventLoop loop;
    private final Guide guide;
    private final UnflushedWrites unflushedWrites;
    private final PendingRequests pending = new PendingRequests(this);

    /** The volume's count of losses when the client attached. */
    private final long initialLosses;

    /** The export as the latest route describes it. */
    private ExportInfo info;

    /** The latest route. Its epoch never decreases. */
    private Route route;

    /** Whether that route is lost. */
    private boolean lost;

    /** Whether new requests are queued: from the loss of a route until the resend. */
    private boolean queueing;

    /** Whether refused requests wait for the volume to accept changes on the current route. */
    private boolean polling;

    /** Whether the attachment has ended, for good. */
    private boolean over;

    /** Whether the client is disconnecting, so that there is no failover. */
    private boolean leaving;

    /** Whether the next flush fails in order to report lost writes (P5). */
    private boolean mustReportLoss;

    /** Whether this server's clients had unflushed writes when the route was lost. */
    private boolean hadUnflushed;

    /** Whether a reply has arrived since the last failover. If not, the next search is delayed. */
    private boolean answeredSinceLoss = true;

    /**
     * The timer that ends the attachment. It runs from the loss of a route until the next reply.
     */
    private final Timeout limit = new Timeout();

    /** Present if the client is a path of a multipath host. */
    private @Nullable PathClaim claim;

    /** The most losses that the client was told of, or has declared not to concern it. */
    private long lossesTold;

    private @Nullable LongConsumer onLossesTold;
    private Runnable onLost = () -> {};
    private Runnable clientCheck = () -> {};
    private Runnable onWritesWait = () -> {};
    private Consumer<Runnable> gate = Runnable::run;
    private LongConsumer onRest = nanos -> {};

    /**
     * Starts on a route that has just been found.
     *
     * @param unflushedWrites shared by all of the volume's clients on this server
     */
    public FailoverVolume(
            EventLoop loop, Guide guide, UnflushedWrites unflushedWrites, Route route) {
        this.info = route.volume().info();
        this.loop = loop;
        this.guide = guide;
        this.unflushedWrites = unflushedWrites;
        this.route = route;
        this.mustReportLoss = route.untold();
        this.initialLosses = route.losses();
        follow(route);
    }

    private void follow(Route next) {
        next.volume().onRollCall(() -> clientCheck.run());
        next.volume().onRest(nanos -> onRest.accept(nanos));
        next.volume().onLost(() -> lost(next));
    }

    @Override
    public ExportInfo info() {
        return info;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void read(long offset, int length, Reply<byte[]> reply) {
        ask((to, answer) -> to.read(offset, length, answer), reply, Kind.QUERY);
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        ask((to, answer) -> to.write(offset, data, fua, answer), reply, Kind.ofChange(fua));
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        ask(
                (to, answer) -> to.zero(offset, length, mayTrim, fua, answer),
                reply,
                Kind.ofChange(fua));
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        ask((to, answer) -> to.trim(offset, length, fua, answer), reply, Kind.ofChange(fua));
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        ask((to, answer) -> to.allocation(offset, length, answer), reply, Kind.QUERY);
    }

    /**
     * Flushes the volume. A flush that is resent under a later epoch still covers all earlier
     * writes, because a new coordinator treats all data as unflushed (P4). If writes that this
     * server acknowledged may have been lost, the next flush fails in order to report the loss
     * (P5).
     */
    @Override
    public void flush(Reply<Done> reply) {
        long mark = unflushedWrites.mark();
        ask(AttachedVolume::flush, Reply.then(_ -> flushed(mark, reply), reply), Kind.DURABLE);
    }

    private void flushed(long mark, Reply<Done> reply) {
        unflushedWrites.settle(mark);
        told(route.losses());
        if (claim == null ? mustReportLoss : claim.reportsLoss()) {
            mustReportLoss = false;
            reply.failed(
                    ErrorCode.LOST_UNFLUSHED,
                    "unflushed writes were lost, because every mirror lost power or by an"
                            + " operator's override");
        } else {
            reply.done(Done.DONE);
        }
    }

    /** Needs no claim, because it changes no data and reports no loss. */
    @Override
    public void finalFlush(Reply<Done> reply) {
        long mark = unflushedWrites.mark();
        ask(
                this::sendFinalFlush,
                Reply.then(
                        done -> {
                            unflushedWrites.settle(mark);
                            reply.done(done);
                        },
                        reply),
                Kind.QUERY);
    }

    /** The coordinator takes any flush for the report of a loss, so none is sent without need. */
    private void sendFinalFlush(AttachedVolume to, Reply<Done> reply) {
        if (mustReportLoss || (claim != null && claim.isLossDue())) {
            reply.failed(ErrorCode.LOST_UNFLUSHED, "unflushed writes were lost");
        } else if (route.untold() && !unflushedWrites.outstanding()) {
            // The host may have written through another server, so this is no success.
            reply.failed(ErrorCode.UNAVAILABLE, "other clients may be due a report of lost writes");
        } else {
            to.flush(reply);
        }
    }

    @Override
    public void declareNew() {
        told(initialLosses);
        if (claim == null) {
            lossesReported(initialLosses);
        } else {
            claim.told(initialLosses);
        }
    }

    @Override
    public void onLossesTold(LongConsumer action) {
        onLossesTold = action;
    }

    /**
     * The report may not arrive. It has if the client is still connected after the grace period.
     */
    private void told(long losses) {
        if (onLossesTold != null && route.untold() && losses > lossesTold) {
            lossesTold = losses;
            Future<?> _ =
                    loop.schedule(
                            () -> confirmTold(losses), Timing.LOSS_GRACE, TimeUnit.NANOSECONDS);
        }
    }

    private void confirmTold(long losses) {
        if (onLossesTold != null && !over) {
            onLossesTold.accept(losses);
        }
    }

    @Override
    public void lossesReported(long losses) {
        mustReportLoss &= route.losses() != losses;
    }

    /**
     * Announces the client. Like any request, it is resent on each new route until it is answered.
     */
    @Override
    public void arrive(Reply<Done> reply) {
        ask(AttachedVolume::arrive, reply, Kind.QUERY);
    }

    /**
     * Registers the path after the roll call, which releases the claim of a path that the host has
     * closed.
     */
    @Override
    public void arrive(HostPath path, Reply<Done> reply) {
        if (claim != null) {
            throw new IllegalStateException("the attachment already has a path");
        }
        PathClaim created = new PathClaim(loop, path, this::giveUp);
        claim = created;
        arrive(Reply.then(_ -> arrived(created, reply), reply));
    }

    private void arrived(PathClaim created, Reply<Done> reply) {
        if (over) {
            reply.failed(ErrorCode.UNAVAILABLE, PendingRequests.DETACHED);
        } else {
            created.begin(reply);
            registerPath(route);
        }
    }

    private void registerPath(Route on) {
        if (claim != null && isCurrent(on)) {
            boolean lossDue = mustReportLoss;
            mustReportLoss = false; // the path keeps track of it from now on
            claim.follow(on, lossDue);
        }
    }

    @Override
    public void onRollCall(Runnable action) {
        clientCheck = action;
    }

    @Override
    public void onResend(Consumer<Runnable> action) {
        gate = action;
    }

    @Override
    public void onWritesWait(Runnable action) {
        onWritesWait = action;
    }

    @Override
    public void onRest(LongConsumer action) {
        onRest = action;
    }

    private <T> void ask(PendingRequests.Operation<T> operation, Reply<T> reply, Kind kind) {
        if (over) {
            reply.failed(ErrorCode.UNAVAILABLE, PendingRequests.DETACHED);
            return;
        }
        PendingRequests.Request<T> request = pending.add(operation, reply, kind);
        if (!queueing) {
            send(request);
        }
    }

    private void send(PendingRequests.Request<?> request) {
        if (claim != null && request.needsClaim()) {
            claim.submit(request);
        } else {
            request.ask(route.volume());
        }
    }

    /**
     * Called when a request is answered.
     *
     * @param unflushed whether it was a successful change that may not be durable
     */
    void answered(boolean unflushed) {
        if (unflushed) {
            unflushedWrites.acknowledge();
        }
        if (!answeredSinceLoss) {
            answeredSinceLoss = true;
            limit.cancel();
        }
    }

    /**
     * Called when a request is refused because the volume has too few copies.
     *
     * @return whether the request is kept for a resend; otherwise it fails
     */
    boolean refused() {
        answered(false);
        if (leaving) {
            giveUp();
        } else if (!over) {
            onWritesWait.run();
            if (!polling) {
                polling = true;
                pollLater(route);
            }
        }
        return !over;
    }

    private void pollLater(Route on) {
        Future<?> _ = loop.schedule(() -> poll(on), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Polls with an empty trim. A refused request cannot serve as the poll, because it may be
     * resent only after a check that its client is still connected, and the number of those checks
     * is limited (nbd.md, "Hidden closes").
     */
    private void poll(Route on) {
        if (isCurrent(on)) {
            on.volume()
                    .trim(0, 0, false, Reply.of(_ -> changesAccepted(on), (_, _) -> pollLater(on)));
        }
    }

    private void changesAccepted(Route on) {
        if (isCurrent(on)) {
            clientCheck.run(); // as after a failover; the gate probes only after this check
        }
        if (isCurrent(on)) {
            gate.accept(() -> resendRefused(on));
        }
    }

    private void resendRefused(Route on) {
        if (isCurrent(on)) {
            polling = false;
            resend(pending.refused(), on);
        }
    }

    private void resend(List<PendingRequests.Request<?>> requests, Route on) {
        for (PendingRequests.Request<?> request : requests) {
            if (isCurrent(on)) {
                request.resending();
                send(request);
            }
        }
    }

    private boolean isCurrent(Route other) {
        return !over && !lost && route.equals(other);
    }

    private void lost(Route gone) {
        if (!isCurrent(gone)) {
            return;
        }
        lost = true;
        queueing = true;
        polling = false;
        hadUnflushed |= unflushedWrites.outstanding();
        if (leaving) {
            giveUp();
            return;
        }
        pending.renew();
        boolean noProgress = !answeredSinceLoss;
        answeredSinceLoss = false;
        if (!limit.running()) {
            limit.start(loop, TIMEOUT, this::giveUp);
        }
        if (claim != null) {
            claim.routeLost();
        }
        if (noProgress) {
            findRouteLater();
        } else {
            findRoute();
        }
    }

    private void findRouteLater() {
        Future<?> _ = loop.schedule(this::findRoute, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void findRoute() {
        if (over) {
            return;
        }
        guide.find(Optional.of(route), Reply.of(this::found, (code, _) -> notFound(code)));
    }

    private void notFound(ErrorCode code) {
        if (code == ErrorCode.FENCED) {
            giveUp(); // the client may no longer use the volume (H31)
        } else {
            findRouteLater();
        }
    }

    private void found(Route next) {
        clientCheck.run(); // a client that left may have resent its requests elsewhere
        if (over) {
            next.volume().detach();
            return;
        }
        if (next.epoch() < route.epoch()) {
            next.volume().detach(); // an old coordinator that has not been fenced yet
            findRouteLater();
            return;
        }
        // A client may also have unflushed writes from the server that it used before.
        mustReportLoss |= next.losses() > route.losses() && (hadUnflushed || next.untold());
        hadUnflushed = false;
        route = next;
        info = next.volume().info(); // the volume may have grown
        lost = false;
        if (pending.isEmpty()) {
            queueing = false;
            answered(false);
            follow(next);
            registerPath(next);
        } else {
            follow(next);
            registerPath(next);
            gate.accept(() -> resendPending(next));
        }
    }

    private void resendPending(Route next) {
        if (!isCurrent(next)) {
            return;
        }
        queueing = false;
        resend(pending.inOrder(), next);
    }

    @Override
    public void leaving() {
        leaving = true;
        if (queueing || polling) {
            giveUp();
        }
    }

    private void giveUp() {
        if (!over) {
            end();
            onLost.run();
            abandonUnclaimed();
            pending.abandon(); // after onLost, so the client sees none of these failures
        }
    }

    private void end() {
        over = true;
        limit.cancel();
        if (claim != null) {
            claim.end();
        }
        if (!lost) {
            route.volume().detach();
        }
    }

    private void abandonUnclaimed() {
        if (claim != null) {
            claim.abandon();
        }
    }

    @Override
    public void onLost(Runnable action) {
        onLost = action;
        if (over) {
            action.run();
        }
    }

    @Override
    public void detach() {
        if (!over) {
            boolean unasked = queueing;
            end();
            abandonUnclaimed();
            if (unasked) {
                pending.abandon();
            } else {
                pending.abandonRefused();
            }
        }
    }
}
