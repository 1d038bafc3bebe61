package io.ashlar.dataplane.simulation;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.coordinator.Liveness;
import io.ashlar.dataplane.forward.Forwarder;
import io.ashlar.dataplane.forward.HostedSessions;
import io.ashlar.dataplane.lease.ControlPlane;
import io.ashlar.dataplane.lease.CopyShare;
import io.ashlar.dataplane.lease.LeasePort;
import io.ashlar.dataplane.lease.Leases;
import io.ashlar.dataplane.lease.Local;
import io.ashlar.dataplane.lease.OriginSource;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.model.Origin;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Runs the real lease and forwarding code of one process on simulated links, loop and clock. */
final class FrontEnd implements LeasePort {

    private static final long PING_EVERY = Nanos.millis(250);

    /** The next tick time of a process that is not frozen, and so is never late. */
    private static final long FAR_AHEAD = Nanos.seconds(1_000_000);

    private final Liveness liveness = new Liveness();
    private final ServerProcess process;
    private final World world;
    private final SimulatedLoop loop;
    private final Leases leases;
    private final Map<ServerId, Line> lines = new HashMap<>();

    FrontEnd(ServerProcess process, ControlPlane control) {
        this.process = process;
        this.world = process.server().world();
        this.loop = new SimulatedLoop(process);
        Local local =
                new Local(
                        World.CLUSTER,
                        process.server().id(),
                        process.holder().nonce(),
                        world.setup().timing(),
                        new CopyShare(
                                world.setup().copyBytesPerSecond(),
                                LargeExtents.permits(world.seed())),
                        MasterKeys.NONE);
        this.leases = new Leases(local, this, control, process.coordinatorEpochs());
    }

    /** Starts the process's link to its own mirrors. */
    void begin() {
        Line own = new Line(process.server().id());
        lines.put(own.server, own);
        own.connect(process);
    }

    Leases leases() {
        return leases;
    }

    ServerProcess process() {
        return process;
    }

    World world() {
        return world;
    }

    @Override
    public SimulatedLoop loop() {
        return loop;
    }

    Forwarder forwarder() {
        return leases.forwarder();
    }

    HostedSessions hostedSessions() {
        return leases.hostedSessions();
    }

    @Override
    public long now() {
        return process.now();
    }

    @Override
    public Liveness liveness() {
        return liveness;
    }

    /** The process is paused. */
    void frozen() {
        liveness.running(now(), now());
    }

    /** The process has resumed and handled its backlog. */
    void thawed() {
        liveness.running(now(), now() + FAR_AHEAD);
    }

    @Override
    public boolean up(ServerId server) {
        return line(server).isPresent();
    }

    @Override
    public OriginSource open(Origin origin, BlockCipher cipher) {
        return new ModelOrigin(process, origin);
    }

    private Optional<ForwardLink> line(ServerId server) {
        return Optional.ofNullable(lines.get(server)).flatMap(line -> line.link);
    }

    @Override
    public boolean want(ServerId server) {
        if (!lines.containsKey(server)) {
            Line line = new Line(server);
            lines.put(server, line);
            liveness.connecting(server, now());
            process.after(world.rng().between(Nanos.micros(100), Nanos.millis(5)), line::dial);
        }
        return line(server).isPresent();
    }

    @Override
    public void send(ServerId server, ToHolder message) {
        line(server).ifPresent(link -> world.injector().forward(this, link, message));
    }

    @Override
    public void send(ServerId server, ToMirror message) {
        Optional<ForwardLink> link = line(server);
        if (link.isPresent()) {
            CoordinatorEpoch from = coordinatorEpochOf(message.mirror());
            world.trace().add(process.server().id().name(), message);
            world.watch().sent(from, server, message);
            world.injector().send(from, link.get().toMirrors(), message);
        }
    }

    private CoordinatorEpoch coordinatorEpochOf(MirrorId mirror) {
        return process.coordinatorEpochs().latest(world.volumeOf(mirror));
    }

    /** The process has ended. */
    void ended() {
        lines.values().forEach(line -> line.link.ifPresent(ForwardLink::letGo));
    }

    /** The link to one server, which reconnects whenever it breaks. */
    private final class Line implements Link.Owner {

        private final ServerId server;
        private Optional<ForwardLink> link = Optional.empty();

        Line(ServerId server) {
            this.server = server;
        }

        private void dial() {
            Server other = world.server(server);
            if (world.network().reaches(process, other)) {
                connect(other.process().orElseThrow());
                world.injector().linked(FrontEnd.this, server, true);
            } else {
                if (other.refuses()) {
                    liveness.connectFailed(server, now());
                } else if (other.process().isPresent()) {
                    liveness.connecting(server, now());
                }
                process.after(world.rng().between(Nanos.millis(20), Nanos.millis(150)), this::dial);
            }
        }

        private void connect(ServerProcess other) {
            link = Optional.of(new ForwardLink(FrontEnd.this, world.network().link(this, other)));
            ping(link.get(), other);
        }

        /** A running process that is not partitioned answers at once. */
        private void ping(ForwardLink over, ServerProcess other) {
            if (link.filter(over::equals).isEmpty()) {
                return;
            }
            if (!other.over() && world.network().reaches(process, other.server())) {
                liveness.heard(server, now());
            }
            process.after(PING_EVERY, () -> ping(over, other));
        }

        @Override
        public ServerProcess process() {
            return process;
        }

        @Override
        public void arrived(FromMirror message) {
            liveness.heard(server, now());
            world.injector().deliver(coordinatorEpochOf(message.mirror()), message);
        }

        @Override
        public void linkBroke(Link broken) {
            link = Optional.empty();
            liveness.connecting(server, now());
            world.trace().add(process.server().id().name(), "lost its link to " + server);
            world.injector().linked(FrontEnd.this, server, false);
            process.after(world.rng().between(Nanos.millis(1), Nanos.millis(150)), this::dial);
        }
    }
}
