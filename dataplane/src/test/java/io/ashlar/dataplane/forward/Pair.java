package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.dataplane.net.wire.Frames;
import io.ashlar.dataplane.net.wire.Identity;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A forwarder and a lease holder, with a network that the test controls. Messages wait in two
 * queues, as encoded frames, until the test delivers them.
 */
final class Pair {

    static final VolumeId VOLUME = new VolumeId(7);
    static final ServerId HOLDER = new ServerId("holder");
    static final int MAX_PATHS = 4;

    /** One connection. Its messages in flight are lost with it. */
    final class Link implements PeerLink<FromPeer> {

        final Queue<byte[]> toHolder = new ArrayDeque<>();
        final Queue<byte[]> fromHolder = new ArrayDeque<>();

        @Override
        public Identity peer() {
            return new Identity(new ClusterId(new UUID(1, 1)), new ServerId("forwarder"), 99);
        }

        @Override
        public EventLoop loop() {
            return loop;
        }

        @Override
        public void send(FromPeer message) {
            fromHolder.add(Frames.encode(message));
        }

        @Override
        public void close(String reason) {
            throw new AssertionError(reason);
        }

        void deliverToHolder() {
            while (!toHolder.isEmpty()) {
                deliverOneToHolder();
            }
        }

        void deliverOneToHolder() {
            if (!toHolder.isEmpty()) {
                hostedSessions.received(this, (ToHolder) Frames.decodeRequest(toHolder.remove()));
            }
        }

        void deliverFromHolder() {
            while (!fromHolder.isEmpty()) {
                FromHolder reply = (FromHolder) Frames.decodeReply(fromHolder.remove());
                forwarder.received(HOLDER, reply);
            }
        }
    }

    private final EmbeddedChannel channel = new EmbeddedChannel();
    final EventLoop loop = channel.eventLoop();
    final Forwarder forwarder = new Forwarder(loop, new Wire());
    final HostedSessions hostedSessions = new HostedSessions(new Holder());
    final List<ManualVolume> attachments = new ArrayList<>();
    final List<Reply<Route>> attaching = new ArrayList<>();
    final byte[] content = new byte[8 << 20];
    Optional<Link> up = Optional.empty();
    boolean attachLater;
    long epoch = 5;
    long losses;
    boolean untold;
    int looks;

    /** Decides when the volume has settled for a claim. */
    Consumer<Runnable> settling = Runnable::run;

    ClaimTable claims = newClaims();

    private ClaimTable newClaims() {
        return new ClaimTable(loop, then -> settling.accept(then), MAX_PATHS);
    }

    /** Stops the real time, so that only {@link #passTime} advances it. */
    void freezeTime() {
        channel.freezeTime();
    }

    private final class Holder implements HostedSessions.Served {

        @Override
        public void attach(VolumeId volume, ServerId through, Reply<Route> reply) {
            if (attachLater) {
                attaching.add(reply);
            } else {
                serve(reply);
            }
        }

        @Override
        public void callRoll(VolumeId volume) {
            looks++;
        }
    }

    void serve(Reply<Route> reply) {
        reply.done(route(false));
    }

    /** Attaches at the lease holder, for one of its own clients or for a session. */
    Route route(boolean local) {
        ManualVolume volume = new ManualVolume(loop, content);
        volume.onArrival = settled -> hostedSessions.arrived(VOLUME, settled);
        attachments.add(volume);
        PathRegistry paths = claims.registry(volume, local);
        return new Route(volume, HOLDER, epoch, losses, untold, Admission.OPEN, paths);
    }

    private final class Wire implements Forwarder.Wire {

        @Override
        public boolean want(ServerId server) {
            return up.isPresent();
        }

        @Override
        public void send(ServerId server, ToHolder message) {
            up.ifPresent(link -> link.toHolder.add(Frames.encode(message)));
        }
    }

    Link linkUp() {
        Link link = new Link();
        up = Optional.of(link);
        forwarder.linked(HOLDER, true);
        return link;
    }

    /** Fences this epoch and starts the next one on the lease holder. */
    void endEpoch() {
        epoch++;
        claims = newClaims();
        List<ManualVolume> old = List.copyOf(attachments);
        attachments.clear();
        attachments.add(new ManualVolume(loop, content)); // unused, so that a last one exists
        old.forEach(ManualVolume::lose);
    }

    /** The forwarder notices the break, but the lease holder does not yet. */
    void linkDownHere() {
        up = Optional.empty();
        forwarder.linked(HOLDER, false);
    }

    /** Delivers and answers until nothing moves. */
    void settle() {
        Link link = up.orElseThrow();
        do {
            link.deliverToHolder();
            List.copyOf(attachments).forEach(ManualVolume::answerAll);
            link.deliverFromHolder();
        } while (!link.toHolder.isEmpty());
    }

    void passTime(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    Got<Route> open() {
        Got<Route> got = new Got<>();
        forwarder.open(VOLUME, "v", HOLDER, got);
        return got;
    }

    /** Opens the volume at the forwarder, which must succeed. */
    Route attach() {
        Got<Route> got = open();
        settle();
        return got.result.orElseThrow();
    }

    /** Writes the first byte of a volume. */
    static Got<Done> write(AttachedVolume volume, int value) {
        Got<Done> got = new Got<>();
        volume.write(0, new byte[] {(byte) value}, false, got);
        return got;
    }

    static Got<Done> flush(AttachedVolume volume) {
        Got<Done> got = new Got<>();
        volume.flush(got);
        return got;
    }

    static Got<byte[]> read(AttachedVolume volume, long offset, int length) {
        Got<byte[]> got = new Got<>();
        volume.read(offset, length, got);
        return got;
    }

    ManualVolume lastAttachment() {
        return attachments.getLast();
    }

    /** Records a reply. */
    static final class Got<T> implements Reply<T> {

        Optional<T> result = Optional.empty();
        Optional<ErrorCode> failure = Optional.empty();
        int answers;

        @Override
        public void done(T value) {
            result = Optional.of(value);
            answers++;
        }

        @Override
        public void failed(ErrorCode code, String message) {
            failure = Optional.of(code);
            answers++;
        }
    }
}
