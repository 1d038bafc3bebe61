package io.ashlar.dataplane.server;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.config.Version;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.time.Polling;
import io.ashlar.dataplane.front.ClientResources;
import io.ashlar.dataplane.front.VolumeLoads;
import io.ashlar.dataplane.lease.CopyShare;
import io.ashlar.dataplane.lease.Local;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.nbd.NbdLimits;
import io.ashlar.dataplane.nbd.NbdListener;
import io.ashlar.dataplane.nbd.NbdServer;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.net.Endpoint;
import io.ashlar.dataplane.net.LinkConfig;
import io.ashlar.dataplane.net.LinkMetrics;
import io.ashlar.dataplane.net.PeerConnector;
import io.ashlar.dataplane.net.PeerListener;
import io.ashlar.dataplane.net.PeerTarget;
import io.ashlar.dataplane.net.wire.Identity;
import io.ashlar.dataplane.nvme.NvmeServer;
import io.ashlar.dataplane.nvme.SubsystemDirectory;
import io.ashlar.dataplane.server.attach.SnapshotAttachments;
import io.ashlar.dataplane.server.attach.SubsystemCatalog;
import io.ashlar.dataplane.server.attach.VolumeCatalog;
import io.ashlar.dataplane.server.attach.VolumeLookup;
import io.ashlar.dataplane.server.attach.VolumeOpener;
import io.ashlar.dataplane.server.control.AddressBook;
import io.ashlar.dataplane.server.control.ClientReports;
import io.ashlar.dataplane.server.control.ClusterKeyCache;
import io.ashlar.dataplane.server.control.DeletedVolumes;
import io.ashlar.dataplane.server.control.DuplicateWarning;
import io.ashlar.dataplane.server.control.FlushReports;
import io.ashlar.dataplane.server.control.HostKeyCache;
import io.ashlar.dataplane.server.control.LeaseFollower;
import io.ashlar.dataplane.server.control.Maintenance;
import io.ashlar.dataplane.server.control.MetadataControl;
import io.ashlar.dataplane.server.control.Notices;
import io.ashlar.dataplane.server.control.NvmeAdvertisement;
import io.ashlar.dataplane.server.control.PathReports;
import io.ashlar.dataplane.server.control.PeriodicTasks;
import io.ashlar.dataplane.server.control.ReachabilityCheck;
import io.ashlar.dataplane.server.control.Reconnections;
import io.ashlar.dataplane.server.control.Registration;
import io.ashlar.dataplane.server.control.SettingsCache;
import io.ashlar.dataplane.server.control.SizeReports;
import io.ashlar.dataplane.server.control.SpaceGrants;
import io.ashlar.dataplane.server.control.UpgradeState;
import io.ashlar.dataplane.server.device.BadPagesFile;
import io.ashlar.dataplane.server.device.DeviceAdmission;
import io.ashlar.dataplane.server.device.DeviceClassReports;
import io.ashlar.dataplane.server.device.DeviceScrub;
import io.ashlar.dataplane.server.device.KnownDevices;
import io.ashlar.dataplane.server.device.LateDevices;
import io.ashlar.dataplane.server.device.OpenDevices;
import io.ashlar.dataplane.server.device.ScrubFile;
import io.ashlar.dataplane.server.device.ScrubMetrics;
import io.ashlar.dataplane.server.device.ScrubReports;
import io.ashlar.dataplane.server.metrics.CoordinatorMetrics;
import io.ashlar.dataplane.server.metrics.DeviceMonitor;
import io.ashlar.dataplane.server.metrics.ServerMetrics;
import io.ashlar.dataplane.server.probe.Prober;
import io.ashlar.dataplane.server.recovery.DeviceGenerations;
import io.ashlar.dataplane.server.recovery.GarbageCollection;
import io.ashlar.dataplane.server.recovery.HostedMirrors;
import io.ashlar.dataplane.server.recovery.MirrorRollbackCheck;
import io.ashlar.dataplane.server.recovery.OverrideCandidates;
import io.ashlar.dataplane.server.recovery.RollbackReports;
import io.ashlar.dataplane.shard.Devices;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.store.log.DeviceOpener;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.dataplane.store.log.StoredSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.AuditSummary;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeviceChecks;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostKeyStatus;
import io.ashlar.metadata.model.MirrorCheck;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A storage server. It stores mirrors on its devices, coordinates the volumes whose leases it
 * holds, and runs an NBD server through which clients reach any volume of the cluster. It may also
 * run an NVMe target for published volumes. Its threads are described in threads.md.
 */
public final class StorageServer implements AutoCloseable {

    private static final Duration HEARTBEAT = Duration.ofMillis(400);
    private static final Duration READ_ADDRESSES = Duration.ofSeconds(1);
    private static final Duration CHECK_REACH = Duration.ofSeconds(1);
    private static final Duration MAINTENANCE = Duration.ofSeconds(1);
    private static final Duration REPORT_DEVICES = Duration.ofSeconds(1);
    private static final Duration READ_METRICS = Duration.ofSeconds(1);
    private static final Duration FIND_DEVICES = Duration.ofSeconds(1);
    private static final Duration DROP_UNPLACED = Duration.ofSeconds(5);
    private static final Duration REPORT_REFUSALS = Duration.ofSeconds(5);
    private static final Duration FIND_UNUSED_LEASES = Duration.ofSeconds(30);

    private static final Duration ELECTION_WAIT = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(StorageServer.class);

    private final CompletableFuture<StorageException> replaced = new CompletableFuture<>();
    private final AuditSummary refusals = AuditSummary.ofRefusals();
    private final Deque<AutoCloseable> parts;
    private final ServerConfig config;
    private final HostPort nbdAddress;
    private final HostPort peerAddress;
    private final Optional<HostPort> nvmeAddress;
    private final VolumeCatalog exports;
    private final SubsystemCatalog subsystems;

    private StorageServer(
            ServerConfig config,
            MetadataClient client,
            Metrics metrics,
            long locationBytes,
            Deque<AutoCloseable> parts) {
        this.parts = parts;
        this.config = config;
        ClusterId cluster = clusterOf(client);
        ServerIdentity identity =
                ServerIdentity.of(config.directory(), config.server(), cluster, client);
        long nonce = new SecureRandom().nextLong();
        Holder self = new Holder(config.server(), nonce);

        EventLoopGroup loops =
                config.inlineIo()
                        ? Transport.best().loops(config.shards())
                        : Transport.best().plainLoops(config.shards());
        parts.push(() -> loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).await());
        // Opened after the loops and thus closed before them, so final completions can run.
        OpenDevices devices =
                closing(
                        new OpenDevices(
                                config.devices(),
                                new DeviceOpener(cluster, config.logOptions(), locationBytes),
                                new KnownDevices(config.directory()),
                                OpenDevices.OPEN_TIMEOUT));
        Endpoint endpoint =
                new Endpoint(
                        new Identity(cluster, config.server(), nonce),
                        LinkConfig.DEFAULT.withTls(
                                config.security()
                                        .tls()
                                        .map(TlsContexts::links)
                                        .map(links ->
                                                links.withPeerName(config.security().peerName()))),
                        new LinkMetrics(metrics.registry()));
        AddressBook addresses = new AddressBook(endpoint);
        MetadataControl control = closing(new MetadataControl(client, self));
        CoordinatorMetrics notes = new CoordinatorMetrics(metrics.registry());
        CopyShare copies = new CopyShare(config.resyncBytesPerSecond());
        copies.flattens().manage();
        CoordinatorMetrics.showWaiting(metrics.registry(), copies.permits());
        Notices notices = new Notices();
        Optional<ClusterKeyCache> clusterKeys =
                config.security()
                        .tls()
                        .map(tls -> new ClusterKeyCache(client, notices, tls.directory()));
        clusterKeys.ifPresent(ClusterKeyCache::poll); // before a client can ask for a volume
        Local local =
                new Local(
                        cluster,
                        config.server(),
                        nonce,
                        config.timing(),
                        copies,
                        config.security()
                                .keys()
                                .and(() ->
                                        clusterKeys.map(ClusterKeyCache::keys).orElse(List.of())));
        RollbackReports rollbacks = new RollbackReports(client, self);
        DeviceAdmission admission =
                new DeviceAdmission(devices, new DeviceGenerations(client, rollbacks));
        Devices hosted = admission.hosted();
        List<Shard> shards = new ArrayList<>();
        for (int i = 0; i < config.shards(); i++) {
            EventLoop loop = loops.next();
            shards.add(new Shard(i, loop, local, hosted, addresses, control, notes::noted));
        }
        Placements placements = new Placements(shards);
        admission.recoverCurrent(placements);
        shards.forEach(shard -> onLoop(shard, () -> shard.start(placements)));
        parts.push(() -> shards.forEach(shard -> onLoop(shard, shard::close)));

        PeerListener peers =
                closing(
                        new PeerListener(
                                config.peer(),
                                endpoint,
                                loops,
                                placements::home,
                                new IncomingLinks(self, placements, shards)));
        addresses.onUpdate(count -> peers.expectServers(Math.max(0, count - 1)));
        peerAddress = config.peerAt(peers.address().port());
        NbdLimits limits = NbdLimits.standard();
        ClientResources clients =
                new ClientResources(
                        limits.inFlight(), VolumeLoads.standard(hosted.activity()), metrics);
        VolumeOpener opener = new VolumeOpener(client, placements);
        exports = new VolumeCatalog(client, placements, opener, self.server());

        NbdServer nbd =
                closing(
                        new NbdServer(
                                loops,
                                exports,
                                new AuditedRules(
                                        CertificateRules.of(
                                                config.security().tls(),
                                                config.security().access()),
                                        refusals),
                                config.security().tls().map(TlsContexts::clients),
                                limits,
                                metrics,
                                clients));
        nbd.start(listeners());
        int port = ((InetSocketAddress) nbd.addresses().getFirst()).getPort();
        nbdAddress = config.nbdAt(port);
        NvmeAdvertisement advertisement = new NvmeAdvertisement(client, self, addresses::known);
        subsystems =
                new SubsystemCatalog(
                        cluster,
                        client,
                        placements,
                        opener,
                        advertisement::port,
                        addresses::known,
                        refusals);

        HostKeyCache hostKeys =
                new HostKeyCache(client, notices, config.security().tls().map(TlsFiles::directory));
        Optional<NvmeServer> target =
                config.nvme().map(nvme -> startNvme(nvme, hostKeys, loops, clients, metrics));
        nvmeAddress = target.map(this::advertised);

        EventLoop loop = loops.next();
        ReachabilityCheck.Dialler dial =
                (row, handler) -> {
                    PeerTarget peer = new PeerTarget(row.id(), row.peerAddress(), 0);
                    PeerConnector connector = new PeerConnector(loop, endpoint, peer, handler);
                    connector.start();
                    return connector::close;
                };
        Registration registration =
                register(
                        client,
                        cluster,
                        new Command.RegisterServer(
                                config.server(),
                                identity.identity(),
                                nonce,
                                config.zone(),
                                peerAddress,
                                nbdAddress,
                                admission.offered()),
                        copies,
                        dial);

        Maintenance maintenance =
                new Maintenance(
                        config.server(),
                        client,
                        shards,
                        placements,
                        addresses,
                        devices.stores(),
                        notices);
        Runnable readAddresses =
                () -> {
                    maintenance.readAddresses();
                    advertisement.run(nvmeAddress);
                };
        readAddresses.run();
        ReachabilityCheck reach = closing(new ReachabilityCheck(config.server(), dial));
        Prober prober =
                closing(
                        new Prober(
                                endpoint,
                                addresses::known,
                                server -> reach.recheck(server, System.nanoTime())));
        ServerMetrics serverMetrics = new ServerMetrics(metrics, shards, nbd::totals);
        Reconnections reconnections = new Reconnections(nbd::reconnect);

        PeriodicTasks tasks = closing(new PeriodicTasks());
        Runnable followPlans = tasks.every(MAINTENANCE, "plans", maintenance::followPlans);
        notices.onChange(Notice::work, followPlans);
        notices.onChange(
                Notice::work,
                tasks.whileNeeded(
                        MAINTENANCE, notices::work, "care", maintenance::takeOverUncoordinated));
        tasks.withDelay(
                MAINTENANCE, _ -> FIND_UNUSED_LEASES, "leases", maintenance::takeOverUnusedLeases);
        notices.onChange(
                Notice::servers,
                tasks.whileNeeded(
                        READ_ADDRESSES,
                        () -> maintenance.lacksAddresses() || advertisement.pending(),
                        "addresses",
                        readAddresses));
        clusterKeys.ifPresent(keys ->
                notices.onChange(
                        Notice::servers,
                        tasks.whileNeeded(MAINTENANCE, keys::due, "master-keys", keys::poll)));
        boolean nvmeOpen = config.nvme().filter(nvme -> nvme.secrets().isOpen()).isPresent();
        AtomicReference<HostKeyStatus> reportedKeys = new AtomicReference<>(HostKeyStatus.NONE);
        if (target.isPresent()) {
            hostKeys.poll();
            notices.onChange(
                    Notice::servers,
                    tasks.whileNeeded(MAINTENANCE, hostKeys::due, "host-keys", hostKeys::poll));
            PathReports paths = new PathReports(self, client, target.get()::connections);
            tasks.every(
                    PathReports.INTERVAL,
                    "paths",
                    () -> {
                        // Read first, so that the reported paths are at least as new.
                        HostKeyStatus known = hostKeys.status();
                        paths.poll(System.nanoTime());
                        reportedKeys.set(known);
                    });
            tasks.every(SnapshotAttachments.INTERVAL, "published", subsystems::pollSnapshots);
        }
        ClientReports attached =
                new ClientReports(
                        self,
                        client,
                        nbd::attachments,
                        () -> target.map(NvmeServer::connections).orElse(List.of()));
        tasks.every(ClientReports.INTERVAL, "clients", () -> attached.poll(System.nanoTime()));
        MirrorRollbackCheck rollbackCheck =
                new MirrorRollbackCheck(rollbacks, placements, hosted, devices::directory, notices);
        HostedMirrors mirrors = new HostedMirrors(shards, placements);
        OverrideCandidates candidates =
                new OverrideCandidates(config.server(), client, mirrors::read);
        SpaceGrants space =
                new SpaceGrants(
                        config.server(),
                        client,
                        devices.stores(),
                        copies.flattens(),
                        notices::work);
        SettingsCache cache = new SettingsCache(client);
        Runnable pollSettings = tasks.every(SettingsCache.INTERVAL, "compression", cache::poll);
        Function<VolumeId, VolumeSettings> volumeSettings = cache.lookup(pollSettings);
        Predicate<VolumeId> compressed =
                volume -> volumeSettings.apply(volume).isSet(VolumeSetting.COMPRESSION);
        copies.flattens().measure(compressed, StoredSize::of);
        Runnable pollSpace =
                tasks.whileNeeded(
                        MAINTENANCE,
                        space::due,
                        "space",
                        () -> {
                            space.poll();
                            if (space.due()) {
                                pollSettings.run(); // a reservation may rely on a new setting
                            }
                        });
        Supplier<ServerReport> report =
                () ->
                        new ServerReport(
                                Version.CURRENT,
                                reach.unreached(System.nanoTime()),
                                serverMetrics.space(),
                                reconnections.done(),
                                serverMetrics.use(),
                                ServerReport.LEVEL,
                                local.keys().ids(),
                                ServerLoad.NONE
                                        .withDevices(serverMetrics.takeLatencies())
                                        .withMirrors(serverMetrics.mirrorSizes())
                                        .withUnreadable(serverMetrics.unreadable())
                                        .withCheck(
                                                new MirrorCheck(
                                                        rollbackCheck.checkedDevices(),
                                                        candidates.contents()))
                                        .withDeviceChecks(
                                                new DeviceChecks(
                                                        List.copyOf(rollbackCheck.checkedDevices()),
                                                        serverMetrics.hung(),
                                                        hosted.suspects(DeviceChecks.MAX_SUSPECTS),
                                                        serverMetrics.damaged()))
                                        .withHostKeys(reportedKeys.get())
                                        .withDemand(space.demand())
                                        .withGrowth(serverMetrics.growth())
                                        .withNbd(config.security().reported())
                                        .withNvmeOpen(nvmeOpen)
                                        .withProbes(prober.report())
                                        .withCompressing(
                                                devices.stores().stream()
                                                        .anyMatch(LogStore::compressing))
                                        .withCopying(copies.pollDemand()));
        tasks.withDelay(
                HEARTBEAT,
                _ -> HEARTBEAT,
                "heartbeat",
                () -> {
                    stopIfReplaced(() ->
                            notices.heard(
                                    registration.heartbeat(
                                            report.get(),
                                            handover -> handOver(placements, handover),
                                            reconnections::heard,
                                            followPlans)));
                    if (space.due()) {
                        pollSpace.run();
                    }
                });
        tasks.withDelay(
                FlushReports.INTERVAL,
                control.flushes()::pause,
                "flushes",
                control.flushes()::send);
        tasks.withDelay(
                FlushReports.INTERVAL,
                control.idleExtents()::pause,
                "idle-extents",
                control.idleExtents()::send);
        Runnable checkRollbacks =
                tasks.whileNeeded(
                        MirrorRollbackCheck.INTERVAL,
                        rollbackCheck::due,
                        "rollbacks",
                        rollbackCheck::run);
        notices.onChange(Notice::servers, checkRollbacks);
        tasks.every(CHECK_REACH, "reach", () -> reach.poll(addresses.known(), System.nanoTime()));
        if (!config.leaseFollowDelay().isZero()) {
            LeaseFollower follower =
                    new LeaseFollower(
                            config.leaseFollowDelay(), client, shards, placements, addresses);
            tasks.withDelay(LeaseFollower.INTERVAL, _ -> follower.pause(), "leases", follower::run);
        }
        collectGarbage(
                new GarbageCollection(
                        self,
                        client,
                        mirrors,
                        () -> devices.stores().stream().map(LogStore::device).toList(),
                        candidates,
                        rollbackCheck,
                        notices),
                candidates,
                notices,
                tasks);
        tasks.every(
                DeletedVolumes.INTERVAL,
                "deleted",
                new DeletedVolumes(client, shards, placements, notices)::run);
        tasks.every(VolumeLookup.EXPIRY_INTERVAL, "views", this::expireViews);
        tasks.every(REPORT_DEVICES, "devices", maintenance::reportFailedDevices);
        tasks.every(READ_METRICS, "metrics", () -> serverMetrics.poll(maintenance.slowDevices()));

        SizeReports sizes = new SizeReports(self, client);
        tasks.withDelay(
                SizeReports.INTERVAL,
                _ -> sizes.pause(),
                "sizes",
                () -> sizes.poll(System.nanoTime()));
        ScrubReports reports = new ScrubReports(client, placements);
        DeviceClassReports classes = new DeviceClassReports(client, config.server());
        Runnable retryClasses =
                tasks.whileNeeded(
                        DeviceClassReports.RETRY_INTERVAL,
                        classes::anyPending,
                        "classes",
                        classes::retry);
        UpgradeState upgrade = new UpgradeState(client);
        tasks.every(PeriodicTasks.IDLE_INTERVAL, "version", upgrade::poll);
        tasks.every(REPORT_REFUSALS, "refusals", () -> refusals.report(client, System.nanoTime()));
        LateDevices late =
                admission.admitOthers(
                        registration,
                        placements,
                        store -> {
                            Path directory = devices.directory(store);
                            sizes.add(store.device(), store::countSpace);
                            store.compress(compressed);
                            store.finalizedWhen(upgrade::isFinalized);
                            serverMetrics.add(
                                    scrub(
                                            config.scrub(),
                                            store,
                                            directory,
                                            reports,
                                            metrics,
                                            tasks));
                            checkRollbacks.run();
                            classes.add(store.device(), devices.config(store));
                            retryClasses.run();
                        });
        tasks.whileNeeded(FIND_DEVICES, late::awaitsAny, "missing devices", late::poll);
    }

    /**
     * Starts a server, and returns when it is registered and accepts clients.
     *
     * @param client the metadata client, which the caller must close after closing the server
     * @param locationBytes see {@link MapCacheSizes#locationBytes}
     * @throws StorageException if the server cannot start; nothing is left running
     */
    public static StorageServer start(
            ServerConfig config, MetadataClient client, Metrics metrics, long locationBytes) {
        Deque<AutoCloseable> parts = new ArrayDeque<>();
        try {
            return new StorageServer(config, client, metrics, locationBytes, parts);
        } catch (RuntimeException e) {
            Closing.all(parts);
            throw e;
        }
    }

    /** Links native code ahead of its first use, so that a server starts sooner. */
    public static void link() {
        LogStore.link();
        Transport _ = Transport.best();
    }

    /** Reads the cluster id. Waits up to 30 s, because a new group must first elect a leader. */
    private static ClusterId clusterOf(MetadataClient client) {
        Answer answer =
                Polling.until(
                        ELECTION_WAIT,
                        () -> client.ask(new Query.ShowStatus(true)),
                        now -> !Rejections.is(now, ErrorCode.UNAVAILABLE));
        return Rejections.expect(answer, Answer.Status.class).cluster();
    }

    private static Registration register(
            MetadataClient client,
            ClusterId cluster,
            Command.RegisterServer command,
            CopyShare copies,
            ReachabilityCheck.Dialler dial) {
        if (client.ask(new Query.ShowVersions()) instanceof Answer.Versions leader
                && leader.level() < ClusterVersion.MINIMUM.level()) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION, ClusterVersion.tooOld("the metadata leader"));
        }
        try {
            return new Registration(client, cluster, command, copies::offered);
        } catch (StorageException e) {
            if (e.code() == ErrorCode.HELD) {
                DuplicateWarning.send(client, command.server(), dial);
            }
            throw e;
        }
    }

    /**
     * Sends a heartbeat, and stops the server if another process has replaced it. The mirrors and
     * leases of a replaced process are outdated, so it must not serve any more requests.
     */
    private void stopIfReplaced(Runnable heartbeat) {
        try {
            heartbeat.run();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.FENCED) {
                throw e;
            }
            LOG.error("this server stops: {}", e.getMessage());
            // On another thread, because closing interrupts this one.
            Thread.ofPlatform()
                    .name("replaced")
                    .start(() -> {
                        close();
                        replaced.complete(e);
                    });
        }
    }

    /**
     * Completes, with the reason, when this server has stopped because another process replaced it.
     */
    public CompletionStage<StorageException> replaced() {
        return replaced.minimalCompletionStage();
    }

    private <T extends AutoCloseable> T closing(T part) {
        parts.push(part);
        return part;
    }

    /**
     * Starts the garbage collection. Candidates for an override are reported only after its first
     * run, which may find a better candidate among the unlisted mirrors.
     */
    private static void collectGarbage(
            GarbageCollection garbage,
            OverrideCandidates candidates,
            Notices notices,
            PeriodicTasks tasks) {
        tasks.withDelay(
                DROP_UNPLACED,
                _ -> garbage.coversAllDevices() ? DROP_UNPLACED : MAINTENANCE,
                "drop",
                garbage::run);
        notices.onChange(
                Notice::work,
                tasks.whileNeeded(
                        MAINTENANCE,
                        notices::work,
                        "candidates",
                        () -> candidates.inspect(notices.work() && garbage.coversAllDevices())));
    }

    private static DeviceMonitor scrub(
            ServerConfig.Scrub settings,
            LogStore store,
            Path directory,
            ScrubReports reports,
            Metrics metrics,
            PeriodicTasks tasks) {
        ScrubMetrics counted = new ScrubMetrics(metrics.registry());
        boolean enabled = settings.bytesPerSecond() > 0;
        long rate =
                ServerSizing.scrubRate(
                        enabled ? settings : ServerConfig.Scrub.DEFAULT, store.capacityBytes());
        DeviceScrub scrub =
                new DeviceScrub(
                        store,
                        new ScrubFile(directory),
                        new BadPagesFile(directory),
                        new DeviceScrub.Settings(enabled, rate, settings.pause()),
                        reports,
                        counted);
        Runnable wake =
                tasks.whileNeeded(
                        DeviceScrub.STEP, scrub::hasWork, "scrub-" + store.device(), scrub::step);
        store.onDamage((mirror, page) -> {
            if (scrub.suspect(mirror, page)) {
                wake.run();
            }
        });
        return new DeviceMonitor(store, directory, counted);
    }

    private static void handOver(Placements placements, Answer.Handover handover) {
        Shard shard = placements.of(handover.volume());
        shard.execute(() -> shard.handOver(handover.volume(), handover.epoch(), handover.to()));
    }

    private static void onLoop(Shard shard, Runnable task) {
        shard.loop().submit(task).syncUninterruptibly();
    }

    private NvmeServer startNvme(
            NvmeConfig nvme,
            HostKeyCache hostKeys,
            EventLoopGroup loops,
            ClientResources clients,
            Metrics metrics) {
        NvmeServer target =
                closing(
                        new NvmeServer(
                                loops,
                                subsystems,
                                nvme.secrets().with(hostKeys),
                                clients,
                                metrics));
        target.start(nvme.listeners());
        return target;
    }

    private HostPort advertised(NvmeServer target) {
        return config.nvme()
                .orElseThrow()
                .advertisedAt(target.addresses().getFirst().getPort(), peerAddress);
    }

    private List<NbdListener> listeners() {
        List<NbdListener> listeners = new ArrayList<>();
        listeners.add(new NbdListener(config.nbd().resolve(), config.security().nbd()));
        for (HostPort address : config.nbdAlso()) {
            listeners.add(new NbdListener(address.resolve(), config.security().nbd()));
        }
        config.nbdSocket()
                .ifPresent(path ->
                        listeners.add(
                                new NbdListener(UnixDomainSocketAddress.of(path), TlsMode.OFF)));
        return listeners;
    }

    /** Returns the address advertised to clients. */
    public HostPort nbdAddress() {
        return nbdAddress;
    }

    /** Returns the address advertised to NVMe hosts, if the server listens for them. */
    public Optional<HostPort> nvmeAddress() {
        return nvmeAddress;
    }

    void expireViews() {
        exports.expireViews();
        subsystems.expireViews();
    }

    SubsystemDirectory subsystems() {
        return subsystems;
    }

    /** Steps down from its volumes, syncs its devices, and stops all its threads. */
    @Override
    public synchronized void close() {
        Closing.all(parts);
    }
}
