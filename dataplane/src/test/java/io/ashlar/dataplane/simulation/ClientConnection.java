package io.ashlar.dataplane.simulation;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.forward.FailoverVolume;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.lease.VolumeHost;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.Optional;

/**
 * A client's connection to one server process, with a volume attached. After the client closes it,
 * requests already sent may still be executed, until the process reads the close or checks for it.
 */
sealed class ClientConnection permits PathConnection {

    /** How long a busy process may take to read from a closed connection. */
    private static final long UNNOTICED = Nanos.millis(400);

    private final Client client;
    private final long number;
    private final FrontEnd at;
    private final Volume volume;
    private final VolumeHost host;
    private final FailoverVolume.Guide guide;
    private Optional<FailoverVolume> opened = Optional.empty();
    private Optional<FailoverVolume> open = Optional.empty();
    private long epoch;
    private boolean closed;
    private boolean left;

    /**
     * Creates a new connection.
     *
     * @param number counts the client's connections
     */
    ClientConnection(Client client, long number, FrontEnd at, Volume volume) {
        this.client = client;
        this.number = number;
        this.at = at;
        this.volume = volume;
        this.host = at.leases().host(volume.id());
        this.guide = at.leases().guide(host, 0);
    }

    long number() {
        return number;
    }

    ServerProcess process() {
        return at.process();
    }

    FrontEnd frontEnd() {
        return at;
    }

    Volume volume() {
        return volume;
    }

    /** The attachment at the server, which may not have noticed a close yet. */
    Optional<FailoverVolume> open() {
        return left ? Optional.empty() : open;
    }

    /** The epoch of the current route. */
    long epoch() {
        return epoch;
    }

    /** Attaches the volume. {@code then} runs on success and on failure. */
    void begin(Runnable then) {
        guide.find(Optional.empty(), Reply.of(route -> opened(route, then), (_, _) -> then.run()));
    }

    private void opened(Route first, Runnable then) {
        if (closed) {
            first.volume().detach();
            then.run();
            return;
        }
        FailoverVolume made =
                new FailoverVolume(
                        at.loop(),
                        (lost, next) -> guide.find(lost, noting(next)),
                        host.unflushedWrites(),
                        note(first));
        made.onLost(() -> client.lost(this));
        made.onRollCall(this::leaveIfClosed);
        opened = Optional.of(made);
        announce(
                made,
                new Reply<>() {
                    @Override
                    public void done(Done done) {
                        open = Optional.of(made);
                        then.run();
                    }

                    @Override
                    public void failed(ErrorCode code, String message) {
                        then.run();
                    }
                });
    }

    /** Announces the client to the lease holder. */
    void announce(FailoverVolume attachment, Reply<Done> reply) {
        at.world().injector().arrive(attachment, reply);
    }

    /** The server replaces the attachment, and keeps the connection. */
    void attachAgain() {
        if (open().isEmpty()) {
            return;
        }
        open = Optional.empty();
        opened.ifPresent(FailoverVolume::detach);
        begin(() -> {
            if (open.isEmpty()) {
                drop();
            }
        });
    }

    /** The server closes the connection. */
    void drop() {
        closed = true;
        leaveIfClosed();
        client.lost(this);
    }

    private Reply<Route> noting(Reply<Route> next) {
        return Reply.then(route -> next.done(note(route)), next);
    }

    private Route note(Route found) {
        Route route = at.world().injector().route(this, found);
        epoch = route.epoch();
        return route;
    }

    /**
     * Closes the client's end. The server can detect that at once, and otherwise notices it after
     * reading the earlier requests.
     */
    void close() {
        if (!closed) {
            closed = true;
            at.process().after(aWhile(), this::leaveIfClosed);
        }
    }

    /** Sends a request. {@code read} runs when the server process reads it. */
    void send(Runnable read) {
        at.world().eventQueue().after(at.world().clientDelay(), () -> arrived(read));
    }

    /** A request has arrived at the server's machine. */
    void arrived(Runnable read) {
        at.process().after(closed ? aWhile() : 0, read);
    }

    private long aWhile() {
        return at.world().rng().between(0, UNNOTICED);
    }

    private void leaveIfClosed() {
        if (closed && !left) {
            left = true;
            opened.ifPresent(FailoverVolume::detach);
        }
    }

    @Override
    public String toString() {
        return client + "#" + number + " at " + at.process().server();
    }
}
