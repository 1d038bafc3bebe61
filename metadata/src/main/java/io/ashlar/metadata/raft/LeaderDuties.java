package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.Handovers;
import io.ashlar.metadata.catalog.JobScheduler;
import io.ashlar.metadata.catalog.KubernetesProblems;
import io.ashlar.metadata.catalog.NodeHeartbeats;
import io.ashlar.metadata.catalog.Reachability;
import io.ashlar.metadata.catalog.Reader;
import io.ashlar.metadata.catalog.Reconnects;
import io.ashlar.metadata.catalog.Repairs;
import io.ashlar.metadata.catalog.Schedules;
import io.ashlar.metadata.catalog.Sessions;
import io.ashlar.metadata.catalog.balance.Balancer;
import io.ashlar.metadata.catalog.health.VolumeScan;
import io.ashlar.metadata.catalog.periodic.CopyWatch;
import io.ashlar.metadata.catalog.periodic.DeletedVolumeExpiry;
import io.ashlar.metadata.catalog.periodic.MaintenanceExpiry;
import io.ashlar.metadata.catalog.periodic.RequestExpiry;
import io.ashlar.metadata.catalog.periodic.SelectorSync;
import io.ashlar.metadata.catalog.periodic.SlowDevices;
import io.ashlar.metadata.catalog.periodic.SpaceRelief;
import io.ashlar.metadata.catalog.periodic.TemporarySnapshotExpiry;
import io.ashlar.metadata.catalog.periodic.UpgradeFinalizer;
import io.ashlar.metadata.catalog.periodic.VerificationSync;
import io.ashlar.metadata.catalog.rules.HostKeyRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.raft.leader.AgendaUpdater;
import io.ashlar.metadata.raft.leader.DutyTimer;
import io.ashlar.metadata.raft.leader.GroupEventLogger;
import io.ashlar.metadata.raft.leader.LeaderCommands;
import io.ashlar.metadata.raft.leader.LoadRecorder;
import io.ashlar.metadata.raft.leader.LogLagDetector;
import io.ashlar.metadata.raft.leader.PeerLevels;
import io.ashlar.metadata.raft.leader.ProblemLogger;
import io.ashlar.metadata.raft.leader.ProcessProbe;
import io.ashlar.metadata.raft.leader.RefusalRecorder;
import io.ashlar.metadata.raft.leader.SlowLeaderTransfer;
import io.ashlar.metadata.raft.machine.Leadership;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.transport.ReadLease;
import io.ashlar.metadata.raft.transport.ServerStreams;
import io.ashlar.metadata.store.LiveTables;
import io.ashlar.metadata.table.TablesView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the leader's periodic work: it initializes the cluster once, expires and restores the
 * servers' sessions, and starts mirror repairs and moves, scheduled snapshots and backup jobs. One
 * thread checks for due work at the intervals of a {@link DutyTimer}, and proposes the resulting
 * commands through the log.
 *
 * <p>While this peer is not the leader, the thread only checks that Ratis is still running, and
 * tracks how long servers have been down and volumes have been deleted.
 */
final class LeaderDuties implements Leadership, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);

    /** The poll interval of a peer that knows no leader. */
    private static final long LEADERLESS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The poll interval of a follower: the longest election timeout. */
    private static final long FOLLOWING_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The same failure is logged at most once in this time. */
    private static final long REPEAT_ERROR_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The sizes of mirrors may take this fraction of the heap. */
    private static final int SIZES_HEAP_DIVISOR = 4;

    private final PeerConfig config;
    private final Halt halt;
    private final Sessions sessions;
    private final LogLagDetector backlog;
    private final SlowLeaderTransfer slowLeader;
    private final Handovers handovers = new Handovers();
    private final Reconnects reconnects = new Reconnects();
    private final Repairs repairs = new Repairs();
    private final CopyWatch copies = new CopyWatch();
    private final DeletedVolumeExpiry deletedVolumes =
            new DeletedVolumeExpiry(System.currentTimeMillis(), System.nanoTime());
    private final RefusalRecorder refusals = new RefusalRecorder(this::propose);
    private final RequestExpiry requests = new RequestExpiry();
    private final UpgradeFinalizer finalizer = new UpgradeFinalizer();
    private final VolumeScan volumes = new VolumeScan();
    private final VerificationSync verifications = new VerificationSync();

    private final Balancer balancer = new Balancer();
    private final Schedules schedules = new Schedules();
    private final SpaceRelief space = new SpaceRelief();
    private final JobScheduler jobs =
            new JobScheduler(() -> ThreadLocalRandom.current().nextDouble());
    private final NodeHeartbeats nodes = new NodeHeartbeats();
    private final KubernetesProblems kubernetes = new KubernetesProblems();
    private final Reachability reachability =
            new Reachability(Runtime.getRuntime().maxMemory() / SIZES_HEAP_DIVISOR);
    private final SlowDevices slowDevices;
    private final ProblemLogger problemLogger = new ProblemLogger();
    private final ReadLease lease = new ReadLease();
    private final PeerLevels levels;
    private final LeaderSearch leaderSearch;
    private final AgendaUpdater agenda;
    private final LoadRecorder load;
    private final LeaderCommands leaderCommands = new LeaderCommands(this::propose);
    private volatile GroupMembers members = GroupMembers.NONE;
    private final ProcessProbe probe =
            new ProcessProbe(ProcessProbe::connect, Thread::startVirtualThread);
    private final ClientId self = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final ExecutorService ticker;
    private final DutyTimer timer;
    private final ServerStreams streams = new ServerStreams();
    private volatile Optional<PeerConnections> connections = Optional.empty();
    private volatile Optional<RaftServer> server = Optional.empty();
    private volatile LeaderView observed;
    private volatile Optional<LiveTables> tables = Optional.empty();
    private final GroupEventLogger groupEvents = new GroupEventLogger();
    private final Map<ServerId, Long> ended = new HashMap<>();
    private Set<String> impairedHosts = Set.of();
    private long ledTerm = -1;

    private String failure = "";
    private long failedAt;

    LeaderDuties(PeerConfig config, Halt halt) {
        this.config = config;
        this.halt = halt;
        this.observed = ownLevelOnly(config);
        this.slowDevices = new SlowDevices(config.latencyWindow());
        this.sessions = new Sessions(config.sessionTerm());
        this.backlog = new LogLagDetector(config.sessionTerm().toNanos() / 4);
        this.timer = new DutyTimer(config.sessionTerm());
        this.slowLeader = new SlowLeaderTransfer(config.id(), config.self().address());
        this.leaderSearch = new LeaderSearch(config.tls());
        this.agenda = new AgendaUpdater(config.id());
        this.load = new LoadRecorder(config.id(), this::propose);
        this.levels =
                new PeerLevels(
                        new GroupAdminClient(config.tls())::level, Thread::startVirtualThread);

        this.ticker =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().name(config.id() + "-duties").daemon().factory());
    }

    /** What a leader knows before its first poll. */
    private static LeaderView ownLevelOnly(PeerConfig config) {
        return LeaderView.of(
                Map.of(),
                Set.of(),
                Map.of(config.self().toString(), ClusterVersion.LATEST.level()),
                0);
    }

    /** Returns the registry of the servers' open heartbeat streams. */
    ServerStreams streams() {
        return streams;
    }

    /** Returns the read lease, which the followers' replies renew. */
    ReadLease lease() {
        return lease;
    }

    /** Starts the polling thread. The Ratis server must be running. */
    void start(RaftServer running, LiveTables live) {
        server = Optional.of(running);
        tables = Optional.of(live);
        connections =
                Optional.of(
                        new PeerConnections(config.id(), running, this::division, this::others));
        ticker.execute(this::pollUntilClosed);
        if (live.read(TablesView::version) != ClusterVersion.LATEST) {
            others().forEach(peer -> Thread.startVirtualThread(() -> haltIfTooOld(peer)));
        }
    }

    /** As the leader, this peer would write entries that such a peer applies only in part. */
    private void haltIfTooOld(HostPort peer) {
        OptionalInt level = new GroupAdminClient(config.tls()).level(peer);
        if (level.isPresent() && level.getAsInt() < ClusterVersion.MINIMUM.level()) {
            String reason = ClusterVersion.tooOld("the metadata peer at " + peer);
            halt.now(reason, new StorageException(ErrorCode.WRONG_VERSION, reason));
        }
    }

    private void pollUntilClosed() {
        try {
            while (!ticker.isShutdown()) {
                tick();
                if (timer.await(pauseNanos())) {
                    restartSessions();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Restarts the timeout of every server and node plugin, so that a pause of this peer does not
     * expire their sessions.
     */
    private void restartSessions() {
        sessions.restart();
        nodes.restart();
    }

    private long pauseNanos() {
        try {
            if (division().filter(DivisionInfo::isLeader).isPresent()) {
                return timer.intervalNanos();
            }
            return hasLeader() ? FOLLOWING_NANOS : LEADERLESS_NANOS;
        } catch (RuntimeException | Error e) { // rethrowing would end the polling thread
            LOG.error("{}: cannot read the peer's role", config.id(), e);
            return LEADERLESS_NANOS;
        }
    }

    /** Returns the tables, once this peer has joined the group. */
    Optional<LiveTables> tables() {
        return tables;
    }

    boolean hasLeader() {
        return division().filter(d -> d.getLeaderId() != null).isPresent();
    }

    boolean isLeftOut() {
        return leaderSearch.isLeftOut(others());
    }

    private Optional<DivisionInfo> division() {
        return member().map(Division::getInfo);
    }

    /** Returns the members according to the log, which may differ from the configured peers. */
    private GroupMembers members() {
        List<RaftPeer> peers =
                member().map(division -> List.copyOf(division.getRaftConf().getAllPeers()))
                        .orElse(List.of());
        GroupMembers known = members;
        if (!known.peers().equals(peers)) {
            known = GroupMembers.of(peers, PeerNames.knownTo(config));
            members = known;
        }
        return known;
    }

    private List<HostPort> others() {
        return members().named().keySet().stream()
                .filter(address -> !address.equals(config.self().address()))
                .toList();
    }

    /**
     * Returns Ratis' state for the group; empty before the start, and after Ratis has removed the
     * group.
     */
    private Optional<Division> member() {
        return server.flatMap(Group::division);
    }

    @Override
    public boolean leads() {
        return division().filter(DivisionInfo::isLeaderReady).isPresent();
    }

    @Override
    public CompletableFuture<Boolean> confirm() {
        return member().filter(division -> division.getInfo().isLeaderReady())
                .map(lease::confirm)
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    @Override
    public void refused(AuditEntry entry) {
        refusals.add(entry, System.nanoTime());
    }

    @Override
    public void begin() {
        nodes.restart(); // queries are answered before the first poll
        timer.wakeUp();
    }

    /** Does not take this object's lock, so a heartbeat never waits for a poll. */
    @Override
    public Optional<Answer> heard(Query query) {
        long now = System.nanoTime();
        return switch (query) {
            case Query.Heartbeat heartbeat -> {
                sessions.touch(heartbeat.server(), heartbeat.nonce(), now);
                reachability.heard(heartbeat);
                nodes.heard(heartbeat, now);
                slowDevices.heard(heartbeat.report().load().devices());
                yield Optional.empty();
            }
            case Query.RunnerHeartbeat heartbeat -> {
                jobs.heard(heartbeat);
                yield Optional.empty();
            }
            case Query.ReportProblems report -> {
                kubernetes.heard(report, now);
                yield Optional.of(new Answer.Done());
            }
            case Query.ReportClients clients -> {
                reachability.heard(clients);
                yield Optional.of(new Answer.Done());
            }
            case Query.ReportSizes sizes -> Optional.of(reachability.heard(sizes));
            case Query.ReportPaths paths -> Optional.of(reachability.heard(paths));
            case Query.NodeHeartbeat heartbeat -> Optional.of(nodes.heard(heartbeat, now));
            case Query.ShowNode node -> Optional.of(nodes.state(node, now));
            default -> Optional.empty();
        };
    }

    /**
     * Does not take this object's lock. That must be taken before the tables' lock, which the
     * caller holds.
     */
    @Override
    public Answer complete(TablesView view, Query query, Answer answer) {
        if (query instanceof Query.AdmitClient client) {
            return reachability.admit(view, client, System.nanoTime());
        }
        if (answer instanceof Answer.Handover handover) {
            synchronized (handovers) {
                handovers.want(handover, System.nanoTime());
            }
        }
        if (answer instanceof Answer.Reconnect reconnect) {
            synchronized (reconnects) {
                reconnects.want(reconnect, System.nanoTime());
            }
        }
        return query instanceof Query.Heartbeat h && answer instanceof Answer.Heard heard
                ? heard.with(
                        handovers(view, h.server()),
                        reconnects(),
                        agenda.notice(h.server()).map(notice -> withHostKeys(notice, view)))
                : answer;
    }

    private List<Answer.Handover> handovers(TablesView view, ServerId holder) {
        synchronized (handovers) {
            return handovers.of(view, observed, holder, System.nanoTime());
        }
    }

    private List<Answer.Reconnect> reconnects() {
        synchronized (reconnects) {
            return reconnects.current(System.nanoTime());
        }
    }

    private static Notice withHostKeys(Notice notice, TablesView view) {
        return new Notice(
                notice.work(), notice.servers() + HostKeyRule.changes(view), notice.ended());
    }

    @Override
    public GroupState group(long appliedIndex) {
        GroupMembers now = members();
        return new GroupState(
                now.names(),
                leader(now).orElse(""),
                appliedIndex,
                config.sessionTerm(),
                observed,
                System.currentTimeMillis());
    }

    private Optional<String> leader(GroupMembers now) {
        return division().map(DivisionInfo::getLeaderId).map(now.ids()::get);
    }

    private void tick() {
        try {
            checkAlive();
            leaderCommands.propose(due(), System.nanoTime());
            if (leads()) {
                refusals.poll(System.nanoTime());
            }
        } catch (RuntimeException | Error e) { // rethrowing would end the polling thread
            long now = System.nanoTime();
            if (!failure.equals(e.toString()) || now - failedAt > REPEAT_ERROR_NANOS) {
                failure = e.toString();
                failedAt = now;
                LOG.error(
                        "{}: the peer's periodic tasks failed and will be retried", config.id(), e);
            }
        }
    }

    /** Halts the peer if Ratis has closed the server, which would leave the process running. */
    private void checkAlive() {
        RaftServer running = server.orElseThrow();
        boolean alive =
                !running.getLifeCycleState().isClosingOrClosed()
                        && division().filter(DivisionInfo::isAlive).isPresent();
        if (!alive && !ticker.isShutdown()) {
            halt.now(
                    "metadata peer " + config.id() + " was closed by Ratis",
                    new IllegalStateException("state " + running.getLifeCycleState()));
        }
    }

    private synchronized List<Command> due() {
        if (!leads()) {
            logGroupEvents();
            observed = ownLevelOnly(config);
            return tables.orElseThrow().read(this::watch);
        }
        boolean planning = timer.beginPoll();
        if (planning) {
            logGroupEvents();
        }
        long term = division().orElseThrow().getCurrentTerm();
        if (term != ledTerm) {
            ledTerm = term;
            restartSessions();
            repairs.restart();
            copies.restart();
            balancer.restart();
            schedules.restart();
            space.restart();
            jobs.restart();
            reachability.restart();
            slowDevices.restart();
            impairedHosts = Set.of();
            finalizer.restart();
            volumes.restart();
            load.restart();
            agenda.restart();
            slowLeader.restart(System.nanoTime());
        }
        Division division = member().orElseThrow();
        long now = System.nanoTime();
        slowLeader.poll(server.orElseThrow(), division, this::isOnImpairedMachine, now);
        if (isApplyStalled(division, now)) {
            restartSessions();
        }
        List<Command> due = tables.orElseThrow().read(view -> due(view, planning));
        long applied = division.getInfo().getLastAppliedIndex();
        agenda.poll(tables.orElseThrow(), applied, observed);
        if (planning) {
            load.poll(tables.orElseThrow(), observed);
        }
        return due;
    }

    /**
     * Returns whether applying the log has stalled, for example during a snapshot. Heartbeats are
     * linearizable reads, so they then stall too.
     */
    private boolean isApplyStalled(Division division, long now) {
        return backlog.isLate(
                division.getRaftLog().getLastCommittedIndex(),
                division.getInfo().getLastAppliedIndex(),
                now);
    }

    @Override
    public Set<String> peersDown() {
        Map<HostPort, Boolean> followers = followers();
        return members().named().entrySet().stream()
                .filter(peer -> !followers.getOrDefault(peer.getKey(), true))
                .map(Map.Entry::getValue)
                .collect(Collectors.toSet());
    }

    /** Says for each follower whether it has answered lately. Empty unless this peer leads. */
    private Map<HostPort, Boolean> followers() {
        Map<HostPort, Boolean> followers = new HashMap<>();
        division()
                .filter(DivisionInfo::isLeader)
                .map(division -> division.getRoleInfoProto().getLeaderInfo().getFollowerInfoList())
                .stream()
                .flatMap(List::stream)
                .forEach(other ->
                        followers.put(
                                HostPort.parse(other.getId().getAddress()),
                                other.getLastRpcElapsedTimeMs()
                                        < GroupEventLogger.GRACE_PERIOD.toMillis()));
        return followers;
    }

    private void logGroupEvents() {
        PeerNames names = PeerNames.knownTo(config);
        SortedMap<String, Boolean> others = new TreeMap<>();
        followers().forEach((address, answers) -> others.put(names.id(address), answers));
        for (GroupEventLogger.Line line :
                groupEvents.poll(leader(members()), others, System.nanoTime())) {
            if (line.isWarning()) {
                warnWithPeerStates(line.text());
            } else {
                LOG.info("{}: {}", config.id(), line.text());
            }
        }
    }

    private void warnWithPeerStates(String warning) {
        PeerSurvey survey = new MetadataGroup(others(), config.tls()).survey();
        var _ =
                survey.over()
                        .thenRun(() ->
                                LOG.warn(
                                        "{}: {}: {}",
                                        config.id(),
                                        warning,
                                        survey.peers().stream()
                                                .map(PeerState::toString)
                                                .collect(Collectors.joining(", "))));
    }

    private List<Command> watch(TablesView view) {
        repairs.watch(view, System.nanoTime());
        deletedVolumes.watch(view, System.nanoTime());
        requests.watch(view, System.nanoTime());
        return List.of();
    }

    private List<Command> due(TablesView view, boolean planning) {
        if (view.cluster().id().isEmpty()) {
            return List.of(new Command.FormCluster(new ClusterId(UUID.randomUUID())));
        }
        long now = System.nanoTime();
        observed = observe(view, now);
        List<Command> due = new ArrayList<>(sessions.due(view, now));

        if (planning) {
            due.addAll(repairs.due(view, observed, now));
            copies.poll(view, observed, now);
            due.addAll(balancer.due(view, group(0).view(), now));
            due.addAll(schedules.due(view, System.currentTimeMillis(), now));
            due.addAll(SelectorSync.due(view));
            due.addAll(verifications.due(view, observed.nowMillis(), now));
            due.addAll(jobs.due(view, observed.nowMillis(), now));
            due.addAll(space.due(view, observed, now));
            due.addAll(MaintenanceExpiry.due(view, observed.nowMillis()));
            due.addAll(deletedVolumes.due(view, observed.nowMillis(), now));
            due.addAll(requests.due(view, now));
            due.addAll(TemporarySnapshotExpiry.due(view, observed.nowMillis()));
            due.addAll(slowDevices.due(view, now));
            due.addAll(finalizer.due(view, group(0).view(), now));
            problemLogger.poll(() -> Reader.problems(view, observed), System::nanoTime);
        }
        probe.probeNew(view.servers().rows());
        probe.probeQuiet(
                sessions.quiet(view, now).stream().filter(row -> !streams.has(row)).toList(),
                row -> ended(row, now));
        return List.copyOf(due);
    }

    private LeaderView observe(TablesView view, long now) {
        if (view.version() != ClusterVersion.LATEST) {
            levels.poll(others(), now);
        }
        Map<String, Integer> known = new HashMap<>();
        members()
                .named()
                .forEach((address, name) -> {
                    if (address.equals(config.self().address())) {
                        known.put(name, ClusterVersion.LATEST.level());
                    } else {
                        levels.of(address, now).ifPresent(level -> known.put(name, level));
                    }
                });
        reachability.poll(view, now);
        Map<ServerId, ServerReport> reports = reachability.reports(view);
        return LeaderView.of(
                        reports,
                        Reachability.cutOff(view, reports),
                        known,
                        System.currentTimeMillis())
                .with(
                        new LeaderView.Findings(
                                impairments(view),
                                copies.stalled(),
                                kubernetes.current(now),
                                volumes.poll(view, System.currentTimeMillis(), now)));
    }

    private Impairments impairments(TablesView view) {
        Impairments found = reachability.impairments(view);
        impairedHosts =
                found.servers().keySet().stream()
                        .map(server -> view.servers().require(server).peerAddress())
                        .filter(address -> !address.isLoopback())
                        .map(address -> address.host().toLowerCase(Locale.ROOT))
                        .collect(Collectors.toSet());
        return found.withSlowPeers(
                slowLeader.slowPeers().stream()
                        .filter(peer -> !isOnImpairedMachine(peer))
                        .flatMap(peer -> Stream.ofNullable(members().named().get(peer)))
                        .collect(Collectors.toSet()));
    }

    private boolean isOnImpairedMachine(HostPort peer) {
        return impairedHosts.contains(peer.host().toLowerCase(Locale.ROOT));
    }

    /** Ends the session of a process that has exited. Called on each poll until that is applied. */
    void ended(ServerRow row, long since) {
        boolean isNew;
        synchronized (this) {
            sessions.ended(row, since);
            isNew = !Objects.equals(ended.put(row.id(), row.nonce()), row.nonce());
        }
        if (isNew) {
            LOG.info(
                    "{}: the process of {} has ended: its port refuses connections",
                    config.id(),
                    row.id());
        }
        begin();
    }

    CompletableFuture<RaftClientReply> propose(List<Command> commands) {
        RaftServer running = server.orElseThrow();
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(self)
                        .setServerId(running.getId())
                        .setGroupId(Group.ID)
                        .setCallId(calls.incrementAndGet())
                        .setMessage(
                                Message.valueOf(
                                        UnsafeByteOperations.unsafeWrap(
                                                BatchCodec.ofCommands(commands))))
                        .setType(RaftClientRequest.writeRequestType())
                        .build();
        try {
            // The outcome shows in the tables, and the next poll repeats what is still due.
            return running.submitClientRequestAsync(request)
                    .whenComplete((reply, e) -> LOG.debug("{}: {} {}", commands, reply, e));
        } catch (IOException e) {
            LOG.debug("{} was not proposed", commands, e);
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void close() {
        ticker.shutdownNow();
        connections.ifPresent(PeerConnections::close);
        agenda.close();
        load.close();
    }
}
