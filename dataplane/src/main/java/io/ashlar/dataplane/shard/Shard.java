package io.ashlar.dataplane.shard;

import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.Liveness;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.coordinator.Redundancy;
import io.ashlar.dataplane.lease.ControlPlane;
import io.ashlar.dataplane.lease.LeasePort;
import io.ashlar.dataplane.lease.Leases;
import io.ashlar.dataplane.lease.Local;
import io.ashlar.dataplane.lease.MisplacedLease;
import io.ashlar.dataplane.lease.OriginSource;
import io.ashlar.dataplane.lease.ServedEpoch;
import io.ashlar.dataplane.lease.VolumeHost;
import io.ashlar.dataplane.lease.VolumeReading;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumeView;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One event loop and the state that it owns: mirrors, coordinators, snapshot readers and outgoing
 * links. All methods except {@link #execute}, {@link #call} and the accessors must be called on the
 * loop.
 */
public final class Shard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);

    private static final long IDLE_LINK_CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final EventLoop loop;
    private final Local local;
    private final MirrorHost mirrors;
    private final Links links;
    private final Leases leases;
    private final SnapshotReaders readers;
    private final Set<OpenSnapshot> snapshots = new LinkedHashSet<>();
    private Optional<Placements> placements = Optional.empty();
    private final ControlPlane control;

    private final Liveness liveness = new Liveness();
    private final Ticker ticker;
    private final LoopLender lender;
    private long linksCheckedAt = System.nanoTime();

    /**
     * Creates a shard that is not started yet.
     *
     * @param index the shard's number on this server
     * @param peers the dialer that opens links to other servers
     * @param control the client that sends requests to the metadata group without blocking the loop
     * @param notes the receiver of coordinator events, each with the name of its volume
     */
    public Shard(
            int index,
            EventLoop loop,
            Local local,
            Devices devices,
            PeerDialer peers,
            ControlPlane control,
            BiConsumer<String, Note> notes) {
        this.loop = loop;
        this.local = local;
        this.control = control;
        this.ticker = new Ticker(loop, liveness, this::tick);
        this.lender = new LoopLender(loop);
        this.mirrors = new MirrorHost(this, local, devices, lender, ShardReadLoop.of(loop));
        this.links = new Links(this, index, peers, liveness);
        this.leases = new Leases(local, new Port(), control, new LeaseLog(notes));
        this.readers = new SnapshotReaders(this);
    }

    /** Starts the timer of a shard that is one of several. */
    public void start(Placements all) {
        placements = Optional.of(all);
        start();
    }

    /** Starts the timer. */
    public void start() {
        execute(ticker::start);
    }

    /** Switches the timer to its fast interval, because work has started. */
    void wake() {
        ticker.wake();
    }

    /** Observes a request to a mirror, sent or received. */
    void saw(MirrorRequest request) {
        lender.saw(request);
    }

    /** Returns the shard's event loop. */
    public EventLoop loop() {
        return loop;
    }

    /** Runs a task on the loop, immediately if called from it. */
    public void execute(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    /** Runs a task on the loop, and waits for its result. Call it on another thread. */
    public <T> T call(Callable<T> task) {
        return loop.submit(task).syncUninterruptibly().getNow();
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

    /** Returns the volumes that this shard coordinates or forwards. */
    public Leases leases() {
        return leases;
    }

    /** Returns what this shard's coordinators and snapshot readers know about other servers. */
    public Liveness liveness() {
        return liveness;
    }

    /**
     * Opens a snapshot for a client of this server, whichever server holds the volume's lease.
     *
     * @throws io.ashlar.common.error.StorageException {@code LOCKED} if this server lacks its key
     */
    public AttachedVolume open(VolumeView view, SnapshotRow snapshot) {
        OpenSnapshot opened = new OpenSnapshot(this, view, snapshot, snapshots::remove);
        snapshots.add(opened);
        return opened;
    }

    /** Gives a snapshot of a view all its points. The reply arrives on this shard's loop. */
    public void complete(SnapshotRow snapshot, Reply<SnapshotRow> reply) {
        if (snapshot.isAbridged()) {
            control.complete(snapshot, reply.on(this::execute));
        } else {
            reply.done(snapshot);
        }
    }

    /** Hands a volume to another server, if it is still coordinated here under this epoch. */
    public void handOver(VolumeId volume, long epoch, ServerId to) {
        wake();
        leases.host(volume).handOver(epoch, to);
    }

    /** Hands a volume to the server of its clients, if they are still there. */
    public void followClients(MisplacedLease lease) {
        wake();
        leases.host(lease.volume().id()).followClients(lease);
    }

    private final class Port implements LeasePort {

        @Override
        public EventLoop loop() {
            return loop;
        }

        @Override
        public long now() {
            return System.nanoTime();
        }

        @Override
        public Liveness liveness() {
            return liveness;
        }

        @Override
        public boolean up(ServerId server) {
            return links.up(server);
        }

        @Override
        public OriginSource open(Origin origin, BlockCipher cipher) {
            return new OriginBlocks(Shard.this, origin, cipher);
        }

        @Override
        public boolean want(ServerId server) {
            return links.want(server);
        }

        @Override
        public void send(ServerId server, ToHolder message) {
            lender.sawAnother();
            links.send(server, message);
        }

        @Override
        public void send(ServerId server, ToMirror message) {
            Shard.this.send(server, message);
        }
    }

    /** Returns the current metrics of this shard's volumes and links. */
    public ShardReading reading() {
        Map<String, VolumeReading> readings = new HashMap<>();
        Map<ServerId, Long> lags = new HashMap<>();
        List<UnreadableRange> unreadable = new ArrayList<>();
        for (ServedEpoch epoch : leases.epochs()) {
            Redundancy redundancy = epoch.coordinator().redundancy();
            readings.put(epoch.name(), epoch.reading(redundancy));
            unreadable.addAll(epoch.unreadable());
            redundancy.lags().forEach((at, lag) -> lags.merge(at, lag, Math::max));
        }
        Map<ServerId, PeerReading> peers = new HashMap<>();
        links.states()
                .forEach((server, up) -> {
                    double lag = lags.getOrDefault(server, 0L) / 1e9;
                    peers.put(server, new PeerReading(up ? 1 : 0, 1, lag));
                });
        return new ShardReading(readings, peers, unreadable);
    }

    /** Returns the timer delay of this loop. Thread-safe. */
    public LoopReading delay() {
        return ticker.reading();
    }

    private boolean tick() {
        links.tick();
        if (System.nanoTime() - linksCheckedAt >= IDLE_LINK_CHECK_NANOS) {
            closeIdleLinks();
            leases.expireWaiters();
        }
        List<ServedEpoch> epochs = leases.epochs();
        for (ServedEpoch epoch : epochs) {
            try {
                epoch.tick();
            } catch (RuntimeException | OutOfMemoryError e) {
                // One volume's failure must not keep the other volumes from ticking.
                LOG.error("volume {}: a tick failed", epoch.name(), e);
            }
        }
        readers.tick();
        List.copyOf(snapshots).stream().filter(OpenSnapshot::gone).forEach(OpenSnapshot::lost);
        return !epochs.stream().allMatch(ServedEpoch::quiescent) || readers.busy();
    }

    void closeIdleLinks() {
        linksCheckedAt = System.nanoTime();
        Set<ServerId> needed = leases.linksNeeded();
        links.closeIdle(server -> needed.contains(server) || readers.needsLink(server));
    }

    /** Returns the host of a volume, creating it if necessary. */
    public VolumeHost volume(VolumeView view) {
        wake();
        return leases.host(view);
    }

    /**
     * Sends a request from a coordinator or snapshot reader to a mirror. A mirror on this server
     * receives the request as a task on its own shard; that is a different shard only when a clone
     * reads from its parent. A remote mirror receives the request over the link to its server.
     */
    void send(ServerId server, ToMirror message) {
        wake();
        saw(message.request());
        if (server.equals(local.server())) {
            Shard there = placements.flatMap(all -> all.of(message)).orElse(this);
            ReplyPath back = new ReplyPath.Here(this);
            there.loop.execute(() -> there.mirrors.received(back, message));
        } else {
            links.send(server, message);
        }
    }

    /** Delivers a mirror's reply to a coordinator or snapshot reader of this shard. */
    void received(FromMirror message) {
        wake();
        if (message.epoch() == 0) {
            readers.received(message);
        } else {
            leases.received(message);
        }
    }

    /** Handles a link to a server coming up or going down. */
    void linked(ServerId server, boolean up) {
        wake();
        leases.linked(server, up);
        readers.linked(server, up);
    }

    /**
     * Steps down from every volume, so that other servers can take over at once, and closes the
     * links.
     */
    @Override
    public void close() {
        ticker.stop();
        leases.epochs().forEach(epoch -> epoch.stepDown("the server is shutting down"));
        links.close();
    }
}
