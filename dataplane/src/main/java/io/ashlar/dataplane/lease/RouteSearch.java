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

/**
 * A client's route to a volume, sought until a deadline: here, if this server serves it or can have
 * the lease; else through the server that has it; and again, because a holder that is gone keeps
 * its lease until its session with the metadata group has expired. On the shard's loop.
 *
 * <p>Guarantees an answer by the deadline, whoever else does not answer.
 */
final class RouteSearch {

    /** A holder that died is replaced within its session, and the takeover after it is short. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final LeaseContext context;
    private final VolumeHost host;
    private final long publication;
    private final Reply<Route> reply;
    private boolean answered;
    private boolean contactingHolder;
    private ErrorCode code = ErrorCode.UNAVAILABLE;
    private String message = "the metadata group does not answer";

    /** The last request to the local host. */
    private Optional<Reply<Route>> attaching = Optional.empty();

    /** The servers that the volume lacks, as the tables were read last. */
    private Optional<String> missing = Optional.empty();

    /** Of a client that names this publication of the volume, or 0 for none. */
    RouteSearch(LeaseContext context, VolumeHost host, long publication, Reply<Route> reply) {
        this.context = context;
        this.host = host;
        this.publication = publication;
        this.reply = reply;
    }

    /**
     * Begins.
     *
     * @param lost the route that the client had
     */
    void begin(Optional<Route> lost) {
        context.after(TIMEOUT, this::giveUp);
        if (!host.serving() && context.forwarder().reaches(host.id())) {
            context.forwarder().open(host.id(), orElse((why, text) -> here()));
            return;
        }
        // Perhaps only the link broke: the metadata group need not be there to find that out (P9).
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

    /** Whoever has the key may serve the volume; if nobody has, that is the answer. */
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

    /** Knocks there, and does not wait for it: a holder that is gone answers nothing. */
    private void atHolder(String held) {
        if (!contactingHolder) {
            contactingHolder = true;
            context.read(host.id(), view -> contactHolder(held, view));
        }
        later(ErrorCode.HELD, held);
    }

    private void contactHolder(String held, Optional<VolumeView> found) {
        found.ifPresent(view -> missing = MissingMirrors.of(view));
        Optional<Holder> other =
                found.flatMap(view -> view.volume().lease().holder())
                        .filter(holder -> !context.isSelf(holder.server()));
        if (answered || other.isEmpty()) {
            contactingHolder = false; // let go in between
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

    private void giveUp() {
        if (answered) {
            return;
        }
        attaching.ifPresent(host::withdraw);
        String cause = host.epoch().flatMap(ServedEpoch::awaited).or(() -> missing).orElse(message);
        failed(
                code,
                "volume '%s' is not served within %d s: %s"
                        .formatted(host.name(), TIMEOUT.toSeconds(), cause));
    }

    private void failed(ErrorCode why, String text) {
        if (!answered) {
            answered = true;
            reply.failed(why, text);
        }
    }

    /** The list of the epoch does not have the client. The tables know whether that is behind. */
    private void notAdmitted(FailureHandler onFailure) {
        context.read(host.id(), view -> checkPublication(view, onFailure));
    }

    private void checkPublication(Optional<VolumeView> view, FailureHandler onFailure) {
        String text = "volume '" + host.name() + "' is published to another node";
        if (view.map(now -> Admission.of(now.volume().publications()))
                .filter(now -> now.refuses(publication))
                .isPresent()) {
            failed(ErrorCode.FENCED, text);
            return;
        }
        view.ifPresent(host::behind);
        onFailure.failed(ErrorCode.CONFLICT, text);
    }

    /** What to do when a route is closed. */
    private interface FailureHandler {
        void failed(ErrorCode code, String message);
    }

    private Reply<Route> orElse(FailureHandler onFailure) {
        return new Reply<>() {
            @Override
            public void done(Route route) {
                if (answered) {
                    route.volume().detach(); // another was found first, or it is too late
                } else if (!route.admission().admits(publication)) {
                    route.volume().detach();
                    notAdmitted(onFailure);
                } else {
                    answered = true;
                    reply.done(route);
                }
            }

            @Override
            public void failed(ErrorCode why, String text) {
                onFailure.failed(why, text);
            }
        };
    }
}
