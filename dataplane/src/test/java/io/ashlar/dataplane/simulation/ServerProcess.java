package io.ashlar.dataplane.simulation;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.lease.ControlPlane;
import io.ashlar.dataplane.lease.MisplacedLease;
import io.ashlar.dataplane.lease.VolumeHost;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.mirror.Mirror;
import io.ashlar.dataplane.net.wire.Identity;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorContent;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One process of a server, from its start to its end: its mirrors and its coordinators. */
final class ServerProcess {

    /** The report of a healthy server that runs the current version. */
    static final ServerReport ABLE = ServerReport.NONE.withLevel(ServerReport.LEVEL);

    private final Server server;
    private final World world;
    private final long nonce;
    private final Map<MirrorId, Mirror> mirrors = new HashMap<>();
    private final EpochTracker coordinatorEpochs;
    private final ControlPlane control;
    private final ArrayDeque<Runnable> backlog = new ArrayDeque<>();
    private final FrontEnd frontEnd;
    private final RollbackWatch rollbacks;
    private boolean frozen;
    private boolean over;
    private boolean registered;

    /** Whether its device was rolled back and is not in use yet. */
    private boolean quarantined;

    ServerProcess(Server server, long nonce) {
        this.server = server;
        this.world = server.world();
        this.nonce = nonce;
        this.coordinatorEpochs = new EpochTracker(this);
        this.control = new SimulatedControl(this);
        this.frontEnd = new FrontEnd(this, control);
        this.rollbacks = new RollbackWatch(this);
    }

    Server server() {
        return server;
    }

    Holder holder() {
        return new Holder(server.id(), nonce);
    }

    /** The identity that it sends in its hello. */
    Identity identity() {
        return new Identity(World.CLUSTER, server.id(), nonce);
    }

    FrontEnd frontEnd() {
        return frontEnd;
    }

    RollbackWatch rollbacks() {
        return rollbacks;
    }

    long now() {
        return server.clock().now();
    }

    boolean registered() {
        return registered;
    }

    boolean over() {
        return over;
    }

    boolean frozen() {
        return frozen;
    }

    /** Runs an input of this process: now, after it thaws, or never if it has ended. */
    void run(Runnable input) {
        if (over) {
            return;
        }
        if (frozen) {
            backlog.add(input);
        } else {
            input.run();
        }
    }

    void after(long delay, Runnable input) {
        world.eventQueue().after(delay, () -> run(input));
    }

    private void openDevice() {
        quarantined = false;
        List<StoredMirror> found = server.device().open(this::run);
        for (StoredMirror stored : found) {
            MirrorShell port = new MirrorShell(this, stored.id());
            port.serve(
                    Mirror.recovered(
                            world.injector().recovered(stored), world.setup().timing(), port));
            mirrors.put(stored.id(), port.mirror());
        }
        rollbacks.check(member ->
                Optional.ofNullable(mirrors.get(member.mirror()))
                        .map(mirror -> mirror.lacks(member.flushed()))
                        .orElse(true));
    }

    void begin() {
        quarantined = rollbacks.advance();
        if (!quarantined) {
            openDevice();
        }
        frontEnd.begin();
        register();
        after(world.rng().between(0, Nanos.seconds(1)), this::lookAfterVolumes);
        after(world.rng().between(0, Nanos.millis(400)), this::heartbeat);
        after(world.rng().between(0, Nanos.seconds(2)), this::dropUnplaced);
    }

    private void register() {
        new RetriedCommand(
                        this,
                        server.registration(
                                nonce, server.address(), server.device().generation().own()),
                        this::registered)
                .begin();
    }

    /** After a refusal the next heartbeat registers again. */
    private void registered(Answer answer) {
        if (answer instanceof Answer.Registered && !registered) {
            registered = true;
            if (quarantined) {
                rollbacks.quarantine(this::openDevice);
            }
        }
    }

    private void heartbeat() {
        if (!registered && server.moves()) {
            // As in the real server: a heartbeat would keep the previous session from expiring.
            register();
            after(Nanos.millis(200), this::heartbeat);
            return;
        }
        world.metadata()
                .ask(
                        this,
                        new Query.Heartbeat(server.id(), nonce, world.injector().reports(report())),
                        answer -> {
                            if (answer instanceof Answer.Heard heard) {
                                heard(heard);
                            }
                        });
        after(world.rng().between(Nanos.millis(400), Nanos.millis(600)), this::heartbeat);
    }

    private ServerReport report() {
        DeviceId device = server.device().device();
        ServerReport report = world.metadata().balancing().report(server);
        if (world.checkingHealth()) {
            long free = Math.min(1L << 39, server.device().roomBytes());
            report =
                    new ServerReport(
                                    "",
                                    List.of(),
                                    List.of(new ServerReport.DeviceSpace(device, 1L << 39, free)))
                            .withLevel(ServerReport.LEVEL);
        }
        List<MirrorId> suspects =
                mirrors.values().stream()
                        .filter(mirror -> mirror.standing().suspect())
                        .map(Mirror::id)
                        .sorted()
                        .toList();
        return report.withLoad(
                report.load()
                        .withDeviceChecks(
                                new DeviceChecks(
                                        quarantined ? List.of() : List.of(device),
                                        List.of(),
                                        suspects)));
    }

    private void heard(Answer.Heard heard) {
        if (!heard.registered()) {
            register();
        }
        heard.snapshots().forEach(this::followPlan);
    }

    /** The server's periodic polls. It reads the rows only of volumes that need attention. */
    private void lookAfterVolumes() {
        frontEnd.leases().unsettled().forEach(this::followPlan);
        // Only some processes do so, because the others must keep forwarding for a long time.
        if (nonce % 3 == 0) {
            followClients();
        }
        eachListed(new Query.ListReplanned(server.id()), this::followPlan);
        eachListed(new Query.ListNeglected(server.id()), id -> frontEnd.leases().host(id).care());
        takeOverUnusedLeases();
        after(world.rng().between(Nanos.millis(700), Nanos.millis(1300)), this::lookAfterVolumes);
    }

    /**
     * The answer has a fixed delay and is never lost. Random numbers would change the runs of all
     * stored seeds.
     */
    private void takeOverUnusedLeases() {
        if (!world.metadata().isDown()
                && !server.cutFromMetadata()
                && world.metadata().catalog().ask(new Query.ListUnusedLeases(server.id()))
                        instanceof Answer.Volumes found) {
            for (VolumeRow row : found.volumes()) {
                after(
                        Nanos.millis(500),
                        () -> frontEnd.leases().host(row.id()).leaseFound(row.lease().epoch()));
            }
        }
    }

    /**
     * Hands leases to the servers of their clients. It does nothing after the faults have ended,
     * when a change of lease counts as a violation.
     */
    void followClients() {
        List<MisplacedLease> misplaced =
                world.calm()
                        ? List.of()
                        : frontEnd.leases().misplaced(Duration.ofSeconds(1), _ -> true);
        for (MisplacedLease lease : misplaced) {
            world.metadata()
                    .ask(
                            this,
                            new Query.ListServers(true),
                            answer -> {
                                if (answer instanceof Answer.Servers cluster
                                        && lease.canMove(cluster)
                                        && !world.calm()) {
                                    world.leaseFollows();
                                    world.trace()
                                            .add(
                                                    server.id().name(),
                                                    "lease follows its clients to "
                                                            + lease.target());
                                    frontEnd.leases()
                                            .host(lease.volume().id())
                                            .followClients(lease);
                                }
                            });
        }
    }

    private void eachListed(Query query, Consumer<VolumeId> action) {
        world.metadata()
                .ask(
                        this,
                        query,
                        answer -> {
                            if (answer instanceof Answer.Volumes found) {
                                found.volumes().forEach(row -> action.accept(row.id()));
                            }
                        });
    }

    private void followPlan(VolumeId volume) {
        VolumeHost host = frontEnd.leases().host(volume);
        control.read(volume, answer -> answer.flatMap(view -> view).ifPresent(host::replanned));
    }

    /** Drops the mirrors that the metadata no longer places here. */
    private void dropUnplaced() {
        world.metadata()
                .ask(
                        this,
                        new Query.ListMirrors(server.id()),
                        answer -> {
                            if (answer instanceof Answer.MirrorsOn placed) {
                                dropUnplaced(placed);
                            }
                        });
        after(world.rng().between(Nanos.millis(700), Nanos.seconds(2)), this::dropUnplaced);
    }

    private void dropUnplaced(Answer.MirrorsOn placed) {
        for (Mirror mirror : List.copyOf(mirrors.values())) {
            if (mirror.exists()
                    && !placed.mirrors().contains(mirror.id())
                    && placed.knownMirrors().has(mirror.id().value())) {
                world.trace().add(server.id().name(), "drops mirror " + mirror.id());
                mirrors.remove(mirror.id());
                server.device().submit(mirror.id(), new StoreRequest.Drop(), done -> {});
            } else if (mirror.exists() && placed.mirrors().contains(mirror.id())) {
                keepSnapshots(mirror.id(), placed);
            }
        }
    }

    private void keepSnapshots(MirrorId mirror, Answer.MirrorsOn placed) {
        VolumeId volume = world.volumeOf(mirror);
        Set<SnapshotId> keep = placed.snapshots().getOrDefault(volume, Set.of());
        server.device()
                .submit(
                        mirror,
                        new StoreRequest.KeepSnapshots(keep, placed.knownSnapshots()),
                        done -> {});
    }

    /** What it would report of a mirror before an override. */
    MirrorContent content(MirrorId id) {
        return Optional.ofNullable(mirrors.get(id))
                .map(Mirror::content)
                .orElse(MirrorContent.MISSING);
    }

    void received(long link, ToMirror message) {
        if (message.request() instanceof MirrorRequest.Fence fence
                && (quarantined || !fence.device().equals(server.device().device()))) {
            FromMirror notHere =
                    new FromMirror(
                            message.mirror(),
                            message.epoch(),
                            message.conn(),
                            new MirrorReply.Failed(
                                    ErrorCode.NOT_FOUND, "no device " + fence.device()));
            world.network().link(link).ifPresent(to -> to.reply(notHere));
            return;
        }
        if (quarantined) {
            return;
        }
        Mirror mirror =
                mirrors.computeIfAbsent(
                        message.mirror(),
                        id -> {
                            MirrorShell port = new MirrorShell(this, id);
                            port.serve(Mirror.absent(id, world.setup().timing(), port));
                            return port.mirror();
                        });
        mirror.received(link, message);
    }

    /** Reports what a scrub has found, as {@code ScrubReports} does. */
    void scrubbed(MirrorId id, StoreAnswer.Corrupt found) {
        Mirror mirror = mirrors.get(id);
        if (mirror != null) {
            mirror.scrubbed(found);
            VolumeId volume = world.volumeOf(id);
            control.read(
                    volume,
                    answer ->
                            answer.flatMap(view -> view)
                                    .filter(view -> view.volume().lease().holder().isEmpty())
                                    .ifPresent(_ -> frontEnd.leases().host(volume).care()));
        }
    }

    /** As in {@code MirrorHost}, a timer does not reach a mirror that was dropped. */
    void tick(MirrorId id) {
        Optional.ofNullable(mirrors.get(id)).ifPresent(Mirror::tick);
    }

    EpochTracker coordinatorEpochs() {
        return coordinatorEpochs;
    }

    void freeze() {
        if (!frozen) {
            frontEnd.frozen();
        }
        frozen = true;
    }

    void thaw() {
        frozen = false;
        while (!backlog.isEmpty() && !frozen && !over) {
            backlog.remove().run();
        }
        if (!frozen) {
            frontEnd.thawed();
        }
    }

    void end() {
        over = true;
        coordinatorEpochs.running().forEach(CoordinatorEpoch::ended);
        frontEnd.ended();
        world.clients().forEach(client -> client.died(this));
    }
}
