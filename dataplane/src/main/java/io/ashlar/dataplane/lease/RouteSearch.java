package io.ashlar.dataplane.lease;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Finds a client's route to a volume. The route is local if this server holds or can acquire the
 * lease, and goes through the lease holder otherwise. Failed attempts are retried, because a dead
 * server keeps its lease until its metadata session expires. Runs on the shard's loop.
 *
 * <p>The search always ends with a result or an error within its timeout, even if no other server
 * answers.
 */
final class RouteSearch {

    /** Long enough for a dead lease holder's session to expire and for the takeover after it. */
    private static final int MIN_SECONDS = 8;

    /** Less than the 20 s for which Ashlar's own NBD clients wait. */
    private static final int MAX_SECONDS = 18;

    /** The timeout of an attach that waits only for a slow metadata leader. */
    private static final Duration SLOW_LEADER_TIMEOUT = Duration.ofSeconds(60);

    /** A takeover fences every extent. A busy machine still manages this many in a second. */
    private static final int EXTENTS_PER_SECOND = 100;

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final LeaseContext context;
    private final VolumeHost host;
    private final long publication;

    private final Reply<Route> reply;
    private boolean answered;
    private boolean contactingHolder;
    private boolean leaseUnavailable = true;
    private ErrorCode code = ErrorCode.UNAVAILABLE;
    private String message = "the metadata group does not answer";

    /** The last attach request that was passed to the local {@code VolumeHost}. */
    private Optional<Reply<Route>> attaching = Optional.empty();

    /** The unavailable servers that the volume needs, as of the last metadata read. */
    private Optional<String> missing = Optional.empty();

    /**
     * Prepares a search for a client. {@code publication} is the publication number that the client
     * names, or 0 if it names none.
     */
    RouteSearch(LeaseContext context, VolumeHost host, long publication, Reply<Route> reply) {
        this.context = context;
        this.host = host;
        this.publication = publication;
        this.reply = reply;
    }

    static Duration timeout(int extents) {
        return Duration.ofSeconds(
                Math.min(MAX_SECONDS, MIN_SECONDS + extents / EXTENTS_PER_SECOND));
    }

    /**
     * Starts the search.
     *
     * @param lost the client's previous route
     */
    void begin(Optional<Route> lost) {
        // A failover repeats its search, and each search reconnects to the lease holder once.
        Duration timeout =
                lost.isPresent() ? Duration.ofSeconds(MIN_SECONDS) : timeout(host.extents());
        context.after(timeout, () -> timedOut(timeout, lost.isEmpty()));
        if (!host.serving() && context.forwarder().reaches(host.id())) {
            context.forwarder().open(host.id(), orElse((why, text) -> here()));
            return;
        }
        // Perhaps only the link broke. Reconnecting works without the metadata group (P9).
        lost.map(Route::server).filter(this::linkBroke).ifPresent(this::rejoin);
        here();
    }

    private boolean linkBroke(ServerId server) {
        return !context.isSelf(server) && !context.port().up(server);
    }

    private void rejoin(ServerId holder) {
        context.forwarder().rejoin(host.id(), host.name(), holder, orElse((why, text) -> {}));
    }

    private void here() {
        if (!answered) {
            Reply<Route> attached =
                    orElse((why, text) -> {
                        leaseUnavailable = why == ErrorCode.UNAVAILABLE;
                        switch (why) {
                            case HELD -> atHolder(text);
                            case LOCKED -> withKey(text);
                            case CONFLICT, UNAVAILABLE -> later(why, text);
                            default -> failed(why, text);
                        }
                    });
            attaching = Optional.of(attached);
            host.attach(attached);
        }
    }

    /** Looks for a server that has the key, and fails if there is none. */
    private void withKey(String locked) {
        new KeySearch(
                        context,
                        host,
                        locked,
                        orElse((why, text) -> {
                            if (why == ErrorCode.LOCKED) {
                                failed(why, text);
                            } else {
                                later(why, text);
                            }
                        }))
                .begin();
    }

    /** Contacts the lease holder, and retries in parallel because a dead one never answers. */
    private void atHolder(String held) {
        if (!contactingHolder) {
            contactingHolder = true;
            context.read(host.id(), view -> contactHolder(held, view));
        }
        later(ErrorCode.HELD, held);
    }

    private void contactHolder(String held, Optional<VolumeView> found) {
        found.ifPresent(view -> missing = MissingMirrors.of(view));
        found.ifPresent(view -> host.named(view.volume()));
        Optional<Holder> other =
                found.flatMap(view -> view.volume().lease().holder())
                        .filter(holder -> !context.isSelf(holder.server()));
        if (answered || other.isEmpty()) {
            contactingHolder = false; // the lease was released meanwhile
            return;
        }
        context.forwarder()
                .open(
                        host.id(),
                        host.name(),
                        other.get().server(),
                        orElse((why, text) -> {
                            contactingHolder = false;
                            message = held + "; " + text;
                        }));
    }

    private void later(ErrorCode why, String text) {
        code = why;
        message = text;
        if (!answered) {
            context.after(PAUSE, this::here);
        }
    }

    /**
     * An attach keeps waiting for the metadata group, because that group has just answered its
     * lookup, and NBD can only refuse a client by telling it that the export does not exist.
     */
    private void timedOut(Duration waited, boolean attaches) {
        if (attaches
                && !answered
                && waited.compareTo(SLOW_LEADER_TIMEOUT) < 0
                && awaitsMetadata()) {
            Duration more = Duration.ofSeconds(2);
            context.after(more, () -> timedOut(waited.plus(more), true));
        } else {
            giveUp(waited);
        }
    }

    private boolean awaitsMetadata() {
        return host.epoch()
                .map(epoch -> !epoch.serving() && epoch.coordinator().awaitsOnlyMetadata())
                .orElseGet(() -> leaseUnavailable && missing.isEmpty());
    }

    private void giveUp(Duration timeout) {
        if (answered) {
            return;
        }
        attaching.ifPresent(host::withdraw);
        String cause = host.epoch().flatMap(ServedEpoch::awaited).or(() -> missing).orElse(message);
        failed(
                code,
                "volume '%s' is not served within %s s: %s"
                        .formatted(host.name(), timeout.toSeconds(), cause));
    }

    private void failed(ErrorCode why, String text) {
        if (!answered) {
            answered = true;
            reply.failed(why, text);
        }
    }

    /**
     * Handles a route whose epoch does not admit the client. The metadata shows whether that
     * epoch's list of publications is outdated.
     */
    private void checkPublication(
            Optional<VolumeView> view, BiConsumer<ErrorCode, String> onFailure) {
        String text = "volume '" + host.name() + "' is published to another node";
        if (view.map(now -> Admission.of(now.volume().publications()))
                .filter(now -> now.refuses(publication))
                .isPresent()) {
            failed(ErrorCode.FENCED, text);
            return;
        }
        view.ifPresent(host::behind);
        onFailure.accept(ErrorCode.CONFLICT, text);
    }

    private Reply<Route> orElse(BiConsumer<ErrorCode, String> onFailure) {
        return Reply.of(route -> found(route, onFailure), onFailure);
    }

    private void found(Route route, BiConsumer<ErrorCode, String> onFailure) {
        if (answered) {
            route.volume().detach(); // another route won, or the search timed out
        } else if (!route.admission().admits(publication)) {
            route.volume().detach();
            context.read(host.id(), view -> checkPublication(view, onFailure));
        } else {
            answered = true;
            reply.done(route);
        }
    }
}
