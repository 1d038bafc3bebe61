package io.ashlar.dataplane.nvme;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.nvme.protocol.AnaState;
import io.ashlar.dataplane.nvme.protocol.Connect;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.PathLosses;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.Optional;

/**
 * Keeps a controller attached to its volume. When the attachment is lost or has no route for too
 * long, the path becomes inaccessible, so that the host uses another one, and is attached again.
 * Runs on the volume's loop.
 */
final class PathAttachment {

    private final String name;
    private final EventLoop loop;
    private final PublicationNqn subsystem;
    private final Connect connect;
    private final TargetContext context;
    private final Controller controller;
    private final Timeout timeout = new Timeout();
    private final PathLosses losses = new PathLosses();
    private Optional<Attempt> current;
    private long sizeBytes;
    private boolean arrived;
    private boolean everLost;
    private boolean inaccessible;
    private boolean closed;

    PathAttachment(
            AttachedVolume volume,
            PublicationNqn subsystem,
            Connect connect,
            TargetContext context,
            Controller controller) {
        this.name = volume.info().name();
        this.loop = volume.loop();
        this.sizeBytes = volume.info().sizeBytes();
        this.subsystem = subsystem;
        this.connect = connect;
        this.context = context;
        this.controller = controller;
        this.current = Optional.of(new Attempt(volume));
    }

    /** Returns the name of the volume. */
    String name() {
        return name;
    }

    /** Returns the volume, or empty while the path is inaccessible. */
    Optional<AttachedVolume> volume() {
        return current.isPresent() ? current.get().usable : Optional.empty();
    }

    /**
     * Exempts the host from the losses before this controller's start. Returns false after the
     * first attachment has ended, because a later one may follow a loss of the host's own writes.
     */
    boolean declareNew() {
        Optional<AttachedVolume> first = volume().filter(_ -> !everLost);
        first.ifPresent(AttachedVolume::declareNew);
        return first.isPresent();
    }

    boolean isClosed() {
        return closed;
    }

    /** Announces the path to the lease holder. */
    void arrive() {
        current.ifPresent(Attempt::arrive);
    }

    void close() {
        closed = true;
        detach();
        countInaccessible(false);
    }

    private void detach() {
        timeout.cancel();
        Optional<Attempt> ended = current;
        current = Optional.empty();
        ended.ifPresent(attempt -> attempt.volume.detach());
    }

    /** Detaches first, so that nothing is resent that the host repeats on another path. */
    private void lose() {
        everLost = true;
        detach();
        if (!arrived) {
            controller.end("volume '" + name + "' is not served");
            return;
        }
        countInaccessible(true);
        controller.changed(AnaState.INACCESSIBLE, sizeBytes);
        attachLater();
    }

    private void countInaccessible(boolean now) {
        if (now != inaccessible) {
            inaccessible = now;
            context.metrics().inaccessible().inc(now ? 1 : -1);
        }
    }

    private void attachLater() {
        if (!closed) {
            timeout.start(loop, context.limits().attachPause(), this::attach);
        }
    }

    private void attach() {
        Reply<SubsystemDirectory.Namespace> reply = Reply.of(this::attached, this::notAttached);
        context.directory().attach(subsystem, connect.hostNqn(), reply.on(loop));
    }

    private void attached(SubsystemDirectory.Namespace namespace) {
        AttachedVolume volume = namespace.volume();
        if (closed || !volume.loop().equals(loop)) {
            volume.loop().execute(volume::detach);
            controller.end("volume '" + name + "' has moved to another event loop");
            return;
        }
        if (namespace.requiresAuthentication() && !controller.authenticates()) {
            volume.detach();
            controller.end("the publication of '" + name + "' now requires authentication");
            return;
        }
        current = Optional.of(new Attempt(volume));
        arrive();
    }

    private void notAttached(ErrorCode code, String why) {
        if (code == ErrorCode.NOT_FOUND || code == ErrorCode.FENCED) {
            controller.end(why);
        } else {
            attachLater();
        }
    }

    /** One attachment. Its callbacks do nothing once it is no longer the current one. */
    private final class Attempt implements HostPath {

        private final AttachedVolume volume;

        /** The volume, once commands may be submitted to it. */
        private Optional<AttachedVolume> usable = Optional.empty();

        private AnaState state = AnaState.NON_OPTIMIZED;

        Attempt(AttachedVolume volume) {
            this.volume = volume;
        }

        private boolean isCurrent() {
            return current.isPresent() && current.get().equals(this);
        }

        void arrive() {
            volume.onRollCall(controller::checkHost);
            IoQueues queues = controller.ioQueues();
            volume.onRest(nanos -> queues.forEach(queue -> queue.throttleFor(nanos)));
            volume.onWritesWait(() -> queues.forEach(IoQueue::writesWait));
            volume.onResend(queues::whenBudgetAllows);
            volume.onLost(this::lost);
            if (isCurrent()) {
                volume.arrive(this, Reply.of(_ -> open(), (_, _) -> lost()));
            }
        }

        private void lost() {
            if (isCurrent()) {
                lose();
            }
        }

        private void open() {
            if (!isCurrent()) {
                return;
            }
            usable = Optional.of(volume);
            countInaccessible(false);
            report();
            if (!arrived) {
                arrived = true;
                controller.arrived();
            }
        }

        private void report() {
            if (usable.isPresent()) {
                sizeBytes = volume.info().sizeBytes();
                controller.changed(state, sizeBytes);
            }
        }

        @Override
        public HostIdentity host() {
            return new HostIdentity(connect.hostDigest(), Optional.of(connect.hostNqnDigest()));
        }

        @Override
        public PathLosses losses() {
            return losses;
        }

        @Override
        public boolean isNew() {
            return !arrived;
        }

        @Override
        public void challenge(Runnable answered) {
            if (isCurrent()) {
                controller.challenge(answered);
            }
        }

        @Override
        public void changed(State next) {
            if (!isCurrent()) {
                return;
            }
            if (next != State.NO_ROUTE) {
                timeout.cancel();
            } else if (!timeout.running()) {
                timeout.start(loop, context.limits().noRouteTime(), this::lost);
            }
            state = next == State.OPTIMIZED ? AnaState.OPTIMIZED : AnaState.NON_OPTIMIZED;
            report();
        }
    }
}
