package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.forward.FailoverVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.PathLosses;
import io.ashlar.dataplane.volume.Reply;
import java.util.Optional;
import java.util.UUID;

/**
 * One path of a {@link MultipathHost}, with the behaviour of an NVMe controller at the server's
 * end. Requests and challenges travel on separate streams, so a challenge overtakes stalled
 * requests.
 */
final class PathConnection extends ClientConnection implements HostPath {

    /** The controller's limit for an unanswered challenge, and for the time without a route. */
    private static final long TIMEOUT = Nanos.seconds(3);

    /** The longest time until the keep-alive timer ends a path that the host has abandoned. */
    private static final long KEEP_ALIVE = Nanos.seconds(6);

    private final MultipathHost host;
    private final World world;
    private final Stream requests;
    private final Stream events;

    // The host's end.
    private boolean connected;
    private boolean abandoned;
    private State state = State.NO_ROUTE;

    // The server's end.
    private final PathLosses losses = new PathLosses();
    private boolean isNew = true;
    private long challenges;
    private long answered;
    private long changes;

    PathConnection(MultipathHost host, long number, FrontEnd at) {
        super(host, number, at, host.volume());
        this.host = host;
        this.world = host.world();
        this.requests = new Stream(world.eventQueue(), () -> false);
        this.events = new Stream(world.eventQueue(), () -> false);
    }

    /** The host has learned that the path is attached. */
    void connected() {
        connected = true;
    }

    boolean live() {
        return connected && !abandoned;
    }

    /** The state that the host has last been told. */
    State state() {
        return state;
    }

    /** Holds back requests for this long. */
    void stall(long nanos) {
        requests.stallUntil(world.eventQueue().now() + nanos);
    }

    /** The host stops using the path. If {@code silently}, its close does not reach the server. */
    void abandon(boolean silently) {
        abandoned = true;
        world.eventQueue().after(silently ? host.rng().between(0, KEEP_ALIVE) : 0, this::close);
    }

    @Override
    void send(Runnable read) {
        requests.send(world.clientDelay(), () -> arrived(read));
    }

    @Override
    void announce(FailoverVolume attachment, Reply<Done> reply) {
        attachment.arrive(
                this,
                Reply.then(
                        done -> {
                            isNew = false;
                            reply.done(done);
                        },
                        reply));
    }

    @Override
    public HostIdentity host() {
        return new HostIdentity(new UUID(0, host.number()), Optional.empty());
    }

    @Override
    public PathLosses losses() {
        return losses;
    }

    @Override
    public boolean isNew() {
        return isNew;
    }

    @Override
    public void challenge(Runnable then) {
        if (world.injector().challenges(this)) {
            sendChallenge(++challenges, then);
        } else {
            then.run();
        }
    }

    private void sendChallenge(long number, Runnable then) {
        world.trace().add("at " + this, "challenge " + number);
        events.send(
                world.clientDelay(),
                () -> {
                    if (!abandoned) {
                        process().after(answerDelay(), () -> answered(number, then));
                    }
                });
        process()
                .after(
                        TIMEOUT,
                        () -> {
                            if (answered < number) {
                                drop();
                            }
                        });
    }

    /** During faults, an answer may arrive after the claim is lost or the path abandoned. */
    private long answerDelay() {
        boolean slow = world.eventQueue().now() < world.setup().faultsFor() && host.rng().oneIn(8);
        return slow ? host.rng().between(0, Nanos.millis(500)) : world.clientDelay();
    }

    private void answered(long number, Runnable then) {
        answered = Math.max(answered, number);
        if (number == challenges) {
            then.run();
        }
    }

    @Override
    public void changed(State next) {
        world.trace().add("at " + this, next);
        long change = ++changes;
        events.send(world.clientDelay(), () -> state = next);
        if (next == State.NO_ROUTE) {
            // Often sooner than a real controller, so that short faults reach this case too.
            long limit = host.rng().oneIn(2) ? TIMEOUT : host.rng().between(0, Nanos.millis(500));
            process()
                    .after(
                            limit,
                            () -> {
                                if (change == changes) {
                                    attachAgain();
                                }
                            });
        }
    }
}
