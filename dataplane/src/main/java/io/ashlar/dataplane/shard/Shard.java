package io.ashlar.dataplane.shard;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.Redundancy;
import io.ashlar.dataplane.forward.FailoverVolume;
import io.ashlar.dataplane.forward.Forwarder;
import io.ashlar.dataplane.forward.HostedSessions;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One event loop and what lives on it. Everything but {@link #execute} and the accessors is called
 * on the loop.
 */
public final class Shard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);
    private static final long TICK_MILLIS = 25;

    private final EventLoop loop;
    private final Local local;
    private final MirrorHost mirrors;
    private final Links links;
    private final Forwarder forwarder;
    private final HostedSessions hostedSessions;
    private final SnapshotReaders readers;
    private final OpenSnapshots snapshots;
    private Optional<Placements> beside = Optional.empty();
    private final ControlPlane control;
    private final Map<VolumeId, VolumeHost> volumes = new HashMap<>();
    private final Map<MirrorId, VolumeHost> byMirror = new HashMap<>();
    private final LoopDelay delay =
            new LoopDelay(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS), System.nanoTime());
    private @Nullable ScheduledFuture<?> ticking;

    /**
     * An idle shard.
     *
     * @param index its number on this server
     * @param peers makes links to other servers
     * @param control the metadata group, asked off the loop
     */
    public Shard(
            int index,
            EventLoop loop,
            Local local,
            Devices devices,
            PeerDialer peers,
            ControlPlane control) {
        this.loop = loop;
        this.local = local;
        this.control = control;
        this.mirrors = new MirrorHost(this, local, devices);
        this.links = new Links(this, index, peers);
        this.forwarder = new Forwarder(loop, new ForwardWire());
        this.hostedSessions = new HostedSessions(new Hosts());
        this.readers = new SnapshotReaders(this);
        this.snapshots = new OpenSnapshots(this);
    }

    /** Begins to tick, as one of several. */
    public void start(Placements all) {
        beside = Optional.of(all);
        start();
    }

    /** Begins to tick. */
    public void start() {
        ticking =
                loop.scheduleWithFixedDelay( // a pause is not made up for
                        this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Its loop. */
    public EventLoop loop() {
        return loop;
    }

    /** Runs on the loop: at once if already there. */
    public void execute(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    Local local() {
        return local;
    }

    Links links() {
        return links;
    }

    ControlPlane control() {
        return control;
    }

    /** The mirrors of this shard. */
    public MirrorHost mirrors() {
        return mirrors;
    }

    SnapshotReaders readers() {
        return readers;
    }

    Forwarder forwarder() {
        return forwarder;
    }

    /** What other servers forward to this shard. */
    public HostedSessions hostedSessions() {
        return hostedSessions;
    }

    /** Whether {@link #attach} would need nothing of the metadata group (P9). */
    public boolean reaches(VolumeId volume) {
        VolumeHost host = volumes.get(volume);
        return (host != null && host.serving()) || forwarder.reaches(volume);
    }

    /**
     * Opens a volume for a client of this server, wherever it is served.
     *
     * @param publication that the client names; 0 for none
     */
    public void attach(VolumeView view, long publication, Reply<AttachedVolume> reply) {
        VolumeHost host = volume(view);
        approach(
                host,
                publication,
                Optional.empty(),
                new Reply<>() {
                    @Override
                    public void done(Route route) {
                        settle(
                                new FailoverVolume(
                                        loop,
                                        (lost, next) -> approach(host, publication, lost, next),
                                        host.unflushedWrites(),
                                        route),
                                reply);
                    }

                    @Override
                    public void failed(ErrorCode code, String message) {
                        reply.failed(code, message);
                    }
                });
    }

    /** The client begins when nothing older of it can land on what it writes. */
    private static void settle(FailoverVolume volume, Reply<AttachedVolume> reply) {
        volume.arrive(
                new Reply<>() {
                    @Override
                    public void done(Done done) {
                        reply.done(volume);
                    }

                    @Override
                    public void failed(ErrorCode code, String message) {
                        volume.detach();
                        reply.failed(code, message);
                    }
                });
    }

    /**
     * Opens a snapshot for a client of this server, wherever its volume is served.
     *
     * @throws io.ashlar.common.error.StorageException {@code LOCKED} if its key is not here
     */
    public AttachedVolume open(VolumeView view, SnapshotRow snapshot) {
        return snapshots.open(view, snapshot);
    }

    private void approach(
            VolumeHost host, long publication, Optional<Route> lost, Reply<Route> reply) {
        new RouteSearch(this, host, publication, reply).begin(lost);
    }

    /** Whether a way over this server may have ended for want of a link only. */
    boolean linkBroke(ServerId server) {
        return !server.equals(local.server()) && !links.up(server);
    }

    /** What other servers may open: volumes that are served here. */
    private final class Hosts implements HostedSessions.Served {

        @Override
        public void attach(VolumeId volume, Reply<Route> reply) {
            // One that was never seen here is taken over like any other: a handover comes this way.
            volumes.computeIfAbsent(volume, id -> new VolumeHost(id, id.toString(), Shard.this))
                    .attach(reply);
        }

        @Override
        public void callRoll(VolumeId volume) {
            Optional.ofNullable(volumes.get(volume)).ifPresent(VolumeHost::callRoll);
        }
    }

    /** Hands a volume to another server, if it is still coordinated here under this epoch. */
    public void handOver(VolumeId volume, long epoch, ServerId to) {
        VolumeHost host = volumes.get(volume);
        if (host != null) {
            host.handOver(epoch, to);
        }
    }

    private final class ForwardWire implements Forwarder.Wire {

        @Override
        public boolean want(ServerId server) {
            return links.want(server);
        }

        @Override
        public void send(ServerId server, ToHolder message) {
            links.send(server, message);
        }

        @Override
        public boolean callsRoll(ServerId server) {
            return links.callsRoll(server);
        }
    }

    /** The volumes coordinated here whose mirrors are about to come or go, or are missing. */
    public List<VolumeId> unsettled() {
        return volumes.values().stream().filter(VolumeHost::unsettled).map(VolumeHost::id).toList();
    }

    /** What there is on this loop now. */
    public ShardReading reading() {
        Map<String, VolumeReading> readings = new HashMap<>();
        Map<ServerId, Long> lags = new HashMap<>();
        for (VolumeHost volume : volumes.values()) {
            Optional<Redundancy> redundancy = volume.redundancy();
            if (redundancy.isPresent()) {
                readings.put(volume.name(), volume.reading(redundancy.get()));
                redundancy.get().lags().forEach((at, lag) -> lags.merge(at, lag, Math::max));
            }
        }
        Map<ServerId, PeerReading> peers = new HashMap<>();
        links.states()
                .forEach((server, up) -> {
                    double lag = lags.getOrDefault(server, 0L) / 1e9;
                    peers.put(server, new PeerReading(up ? 1 : 0, 1, lag));
                });
        return new ShardReading(readings, peers);
    }

    /** How late this loop is; from any thread. */
    public LoopReading delay() {
        return delay.reading(System.nanoTime());
    }

    private void tick() {
        delay.tick(System.nanoTime());
        for (VolumeHost volume : List.copyOf(volumes.values())) {
            try {
                volume.tick();
            } catch (RuntimeException | OutOfMemoryError e) {
                // Thrown on, it would end the ticks of every volume here for good.
                LOG.error("volume {}: a tick failed", volume.name(), e);
            }
        }
        readers.tick();
        snapshots.tick();
    }

    /** The host of a volume, made if there is none yet. */
    public VolumeHost volume(VolumeView view) {
        VolumeHost host =
                volumes.computeIfAbsent(
                        view.volume().id(), id -> new VolumeHost(id, view.volume().name(), this));
        host.named(view.volume().name());
        return host;
    }

    /**
     * A coordinator sends, or a reader of a snapshot, whose mirrors may belong to another shard: to
     * this very server over a task, else over the link.
     */
    void send(ServerId server, ToMirror message) {
        if (server.equals(local.server())) {
            Shard there = beside.flatMap(all -> all.of(message)).orElse(this);
            ReplyPath back = new ReplyPath.Here(this);
            there.loop.execute(() -> there.mirrors.received(back, message));
        } else if (message.request().ofSnapshots() && !links.keepsSnapshots(server)) {
            loop.execute(() -> received(tooOld(server, message)));
        } else {
            links.send(server, message);
        }
    }

    /** What a server would say that does not even know the question: the link would end with it. */
    private static FromMirror tooOld(ServerId server, ToMirror message) {
        return new FromMirror(
                message.mirror(),
                message.epoch(),
                message.conn(),
                new MirrorReply.Failed(
                        ErrorCode.WRONG_VERSION,
                        "server '" + server + "' runs a version without snapshots: upgrade it"));
    }

    /** A mirror answered one of this shard's coordinators, or a reader of a snapshot. */
    void received(FromMirror message) {
        if (message.epoch() == 0) {
            readers.received(message);
            return;
        }
        VolumeHost volume = byMirror.get(message.mirror());
        if (volume != null) {
            volume.received(message);
        }
    }

    /** The link to a server came up or went down. */
    void linked(ServerId server, boolean up) {
        for (VolumeHost volume : List.copyOf(volumes.values())) {
            volume.linked(server, up);
        }
        forwarder.linked(server, up);
        readers.linked(server, up);
    }

    void coordinates(VolumeHost host, List<MirrorId> hosted) {
        hosted.forEach(mirror -> byMirror.put(mirror, host));
    }

    void coordinatesNot(VolumeHost host) {
        byMirror.values().removeIf(other -> other == host);
    }

    /** Steps down from every volume, so that others need not wait, and lets the links go. */
    @Override
    public void close() {
        if (ticking != null) {
            ticking.cancel(false);
        }
        for (VolumeHost volume : List.copyOf(volumes.values())) {
            volume.stepDown("the server stops");
        }
        links.close();
    }
}
