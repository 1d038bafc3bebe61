package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/** The complete state of one simulation run. */
final class World {

    static final ClusterId CLUSTER = new ClusterId(new UUID(7, 7));

    private final EventQueue eventQueue = new EventQueue();
    private final IdlePeriod idlePeriod = new IdlePeriod(eventQueue);
    private final Trace trace;
    private final History history = new History();
    private final long seed;
    private final SeededRandom rng;
    private final Setup setup;
    private final BugInjector injector;
    private final Checks checks;
    private final SlowBackoffs slowBackoffs = new SlowBackoffs(this);
    private final ImpairedServers impairedServers;
    private final Network network;
    private final MetadataGroup metadata;
    private final Map<ServerId, Server> servers = new LinkedHashMap<>();
    private final List<Server> serverList = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<ExtentId> extents = new ArrayList<>();
    private final Map<MirrorId, LocationRow> locations = new HashMap<>();
    private final Map<MirrorId, VolumeId> volumeOfMirror = new HashMap<>();
    private final Map<VolumeId, Volume> volumes = new LinkedHashMap<>();
    private final Map<Volume, Workload> workloads = new HashMap<>();
    private final Set<Volume> alone = new HashSet<>();
    private final Snapshotter snapshotter;
    private long completed;
    private boolean calm;
    private boolean downgraded;
    private boolean checkingHealth;
    private OptionalLong leaseFollowedAt = OptionalLong.empty();
    private boolean allIsWell;

    World(long seed, BugInjector injector, int traceLines) {
        this.seed = seed;
        this.impairedServers = new ImpairedServers(this);
        this.trace = new Trace(eventQueue, traceLines);
        this.rng = new SeededRandom(seed);
        this.injector = injector;
        this.setup = Setup.draw(rng.split());
        this.checks = new Checks();
        this.network = new Network(eventQueue, rng.split());
        this.metadata = new MetadataGroup(this);
        for (int i = 0; i < setup.servers(); i++) {
            Server server = new Server(this, i);
            servers.put(server.id(), server);
            serverList.add(server);
        }
        register();
        for (int i = 0; i < setup.volumes(); i++) {
            createVolume(i);
        }
        for (int i = 0; i < setup.clients(); i++) {
            Volume volume = volumes().get(i % setup.volumes());
            clients.add(
                    MultipathHost.isHost(seed, i)
                            ? new MultipathHost(this, i, volume, setup.lanes())
                            : new SinglePathClient(this, i, volume, setup.lanes()));
        }
        snapshotter = new Snapshotter(this);
        checks.watch(this);
    }

    /** The servers have registered once and are not running yet. */
    private void register() {
        for (Server server : serverList) {
            metadata.catalog()
                    .submit(server.registration(1, server.address(), DeviceGeneration.NONE));
            if (setup.minCopies() > 1) {
                metadata.catalog().ask(new Query.Heartbeat(server.id(), 1, ServerProcess.ABLE));
            }
        }
        metadata.catalog()
                .submit(new Command.Configure(new ClusterSettings(0, setup.repairAfter())));
    }

    private void createVolume(int number) {
        Answer made =
                metadata.catalog()
                        .submit(
                                new Command.CreateVolume(
                                        new UUID(0xC, 1 + number),
                                        "v" + number,
                                        setup.extents() * setup.extentBytes(),
                                        setup.extentBytes(),
                                        setup.policy()));
        if (!(made instanceof Answer.Volume(VolumeView view))) {
            throw new IllegalStateException("no volume: " + made);
        }
        Volume volume =
                new Volume(
                        number,
                        view.volume().id(),
                        view.volume().name(),
                        number * setup.volumeUnits(),
                        setup.volumeUnits(),
                        view.volume().extents());
        volumes.put(volume.id(), volume);
        extents.addAll(volume.extents());
        locations.putAll(view.locations());
        workloads.put(volume, new Workload(volume, rng.split(), LargeExtents.happenIn(seed)));
    }

    /**
     * Whether processes that start now report idle extents. Their syncs leave less unflushed data
     * for faults to hit, so not all runs have them.
     */
    boolean recordsIdleExtents() {
        return seed % 5 < 2 && !downgraded && !injector.equals(BugInjector.WITHOUT_IDLE_RECORDS);
    }

    /** Makes the processes that start from now on behave like an earlier version, or not. */
    void downgraded(boolean yes) {
        downgraded = yes;
    }

    IdlePeriod idlePeriod() {
        return idlePeriod;
    }

    EventQueue eventQueue() {
        return eventQueue;
    }

    Trace trace() {
        return trace;
    }

    History history() {
        return history;
    }

    SeededRandom rng() {
        return rng;
    }

    long seed() {
        return seed;
    }

    Setup setup() {
        return setup;
    }

    BugInjector injector() {
        return injector;
    }

    ImpairedServers impairedServers() {
        return impairedServers;
    }

    SlowBackoffs slowBackoffs() {
        return slowBackoffs;
    }

    Checker watch() {
        return checks;
    }

    /** Ends the checks of the protocol. From now on, the servers report their true free space. */
    void beginHealthCheck() {
        checks.stop();
        checkingHealth = true;
    }

    boolean checkingHealth() {
        return checkingHealth;
    }

    Network network() {
        return network;
    }

    Snapshotter snapshotter() {
        return snapshotter;
    }

    MetadataGroup metadata() {
        return metadata;
    }

    /** Whether a volume is not a clone, or has been flattened. */
    boolean standsAlone(Volume volume) {
        return !setup.clones() || alone.contains(volume);
    }

    /** Records that a clone has been flattened. */
    void leavesOrigin(Volume volume) {
        alone.add(volume);
    }

    Workload workload(Volume volume) {
        return Optional.ofNullable(workloads.get(volume)).orElseThrow();
    }

    List<Server> servers() {
        return serverList;
    }

    Server server(ServerId id) {
        return Optional.ofNullable(servers.get(id)).orElseThrow();
    }

    List<Client> clients() {
        return clients;
    }

    List<Volume> volumes() {
        return List.copyOf(volumes.values());
    }

    Volume volume(VolumeId id) {
        return Optional.ofNullable(volumes.get(id)).orElseThrow();
    }

    /** The extents of all volumes, in unit order. */
    List<ExtentId> extents() {
        return extents;
    }

    /** The extents' rows as the metadata group has them now. */
    List<ExtentRow> rows() {
        return extents.stream().map(this::row).toList();
    }

    ExtentRow row(ExtentId extent) {
        return metadata.tables().extents().get(extent).orElseThrow();
    }

    /** The epoch of the newest grant of a volume. */
    long leaseEpoch(VolumeId volume) {
        return metadata.tables().volumes().get(volume).orElseThrow().lease().epoch();
    }

    /** Whether a coordinator has the newest grant. */
    boolean current(CoordinatorEpoch coordinatorEpoch) {
        return coordinatorEpoch.epoch() == leaseEpoch(coordinatorEpoch.volume().id());
    }

    ExtentId extentOf(MirrorId mirror) {
        return location(mirror).extent();
    }

    VolumeId volumeOf(MirrorId mirror) {
        return volumeOfMirror.computeIfAbsent(mirror, id -> row(extentOf(id)).volume());
    }

    int extentIndex(MirrorId mirror) {
        return extents.indexOf(extentOf(mirror));
    }

    /** Records an extent's new placement. Old locations are kept for late messages. */
    void planned(ExtentId extent) {
        for (MirrorId mirror : row(extent).mirrors()) {
            metadata.tables().locations().get(mirror).ifPresent(l -> locations.put(mirror, l));
        }
    }

    LocationRow location(MirrorId mirror) {
        return Optional.ofNullable(locations.get(mirror)).orElseThrow();
    }

    Server serverOf(MirrorId mirror) {
        return server(location(mirror).server());
    }

    /** Whether a mirror is on a server that is being drained. */
    boolean drains(MirrorId mirror) {
        return metadata.tables()
                .servers()
                .get(location(mirror).server())
                .filter(ServerRow::draining)
                .isPresent();
    }

    /** The device that is now where the tables place a mirror. */
    ModelDevice deviceOf(MirrorId mirror) {
        return server(location(mirror).server()).device();
    }

    /** The stored mirror; empty if it is missing or was restored from an image. */
    Optional<ModelMirror> stored(MirrorId mirror) {
        LocationRow at = location(mirror);
        return Optional.of(server(at.server()).device())
                .filter(device -> device.device().equals(at.device()))
                .flatMap(device -> device.mirror(mirror))
                .filter(stored -> !stored.fromImage());
    }

    /** The number of servers with an in-sync mirror. */
    long copies(ExtentRow row) {
        return row.inSync().stream().map(mirror -> location(mirror).server()).distinct().count();
    }

    /** The in-sync mirrors of an extent that exist and are not suspect. */
    List<ModelMirror> trustedMembers(ExtentId extent) {
        List<ModelMirror> trusted = new ArrayList<>(); // hot path: no streams
        for (MirrorId member : row(extent).inSync()) {
            stored(member).filter(m -> !m.standing().suspect()).ifPresent(trusted::add);
        }
        return trusted;
    }

    /** Every coordinator that has not stepped down. */
    List<CoordinatorEpoch> coordinatorEpochs() {
        List<CoordinatorEpoch> all = new ArrayList<>(); // hot path: no streams
        for (Server server : serverList) {
            if (server.process().isPresent()) {
                server.process().get().coordinatorEpochs().running().forEach(all::add);
            }
        }
        return all;
    }

    List<CoordinatorEpoch> coordinatorEpochs(Volume volume) {
        List<CoordinatorEpoch> all = coordinatorEpochs();
        all.removeIf(coordinatorEpoch -> !coordinatorEpoch.volume().equals(volume));
        return all;
    }

    /** How long a message between a client and a server takes. */
    long clientDelay() {
        return rng.skewed(Nanos.micros(30), Nanos.millis(2));
    }

    /** Whether the faults and their consequences have ended. */
    boolean calm() {
        return calm;
    }

    void becameCalm() {
        calm = true;
    }

    /** Records that a server has begun to hand a lease to the server of its clients. */
    void leaseFollows() {
        leaseFollowedAt = OptionalLong.of(eventQueue.now());
    }

    /** Whether such a handover began at or after this time. */
    boolean leaseFollowedSince(long time) {
        return leaseFollowedAt.isPresent() && leaseFollowedAt.getAsLong() >= time;
    }

    /** Whether, after the faults, every volume was served and fully redundant at the last check. */
    boolean allIsWell() {
        return allIsWell;
    }

    void allIsWell(boolean now) {
        allIsWell = now;
    }

    /** A client got an answer. */
    void completed() {
        completed++;
    }

    /** How many answers clients got. */
    long completions() {
        return completed;
    }
}
