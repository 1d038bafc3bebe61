package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.snapshotSelector;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.balance.Balancer;
import io.ashlar.metadata.catalog.periodic.RequestExpiry;
import io.ashlar.metadata.catalog.periodic.SlowDevices;
import io.ashlar.metadata.catalog.periodic.SpaceRelief;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.codec.MachineSamples;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableSpec;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The cluster of {@link PairsTest}: the tables, a leader with all its periodic tasks, and the
 * servers' heartbeats. It is deterministic, so a command that was built for one fits any other.
 *
 * <p>Volume db is a clone of a scheduled snapshot of volume base. Both have a snapshot schedule,
 * and mirrors on the servers 1 and 2. Volume db also has a backup schedule. Volume other is on
 * server 3. Server n has device n, and every volume has one extent. Volume db matches a selector,
 * which its own snapshot schedule overrides.
 */
final class PairCluster {

    static final long MIB = 1 << 20;
    static final long RUNNER = 1;
    static final String HOST_WITH_KEY = "nqn.2014-08.org.example:with-key";
    static final Duration STEP = Duration.ofSeconds(5);
    static final Period HOURLY = new Period(3600);
    static final BackupTask TASK = new BackupTask("/store", "", BackupTask.Keep.ALL);
    static final Map<String, String> GOLD = Map.of("tier", "gold");
    static final VolumePolicy TWO_MIRRORS = new VolumePolicy(2, 1);

    private static final MasterId MASTER = new MasterId("cluster", "0123456789abcdef");

    /** Turns encryption on, with a key that all servers have. */
    static final Command ENCRYPT =
            new Command.ConfigureEncryption(
                    new EncryptionRow(
                            true,
                            List.of(new EncryptionRow.Key(MASTER, "a2V5", 1, false)),
                            Optional.of(MASTER),
                            0));

    private static final String PEER = "peer@localhost:1";

    final MemoryTables tables = new MemoryTables();
    final PairStorage storage = new PairStorage(tables);
    final PairWorkers workers = new PairWorkers(this);

    final PairReplication replication = new PairReplication(this);
    final Sessions sessions = new Sessions(Duration.ofSeconds(8));
    final Repairs repairs = new Repairs();
    final Balancer balancer = new Balancer();
    final Schedules schedules = new Schedules();
    final SpaceRelief space = new SpaceRelief();
    final JobScheduler jobs = new JobScheduler(() -> 0);
    final SlowDevices slowDevices = new SlowDevices(STEP);

    /** The servers that send no heartbeats. */
    final Set<ServerId> stopped = new HashSet<>();

    final VolumeId base;
    final VolumeId db;
    final VolumeId other;

    /** The oldest scheduled snapshot of db, which automatic deletions choose first. */
    final SnapshotRow source;

    final long job;
    final long token;

    long millis = 1_800_000_000_000L;
    long nanos;
    boolean runnerBusy = true;
    RequestExpiry requests = new RequestExpiry();
    List<ServerLoad.DeviceLatency> latencies = List.of();

    private Map<ServerId, ServerReport> reports = Map.of();
    private long ids;

    PairCluster() {
        this(false);
    }

    /**
     * If {@code instant}, db is an instant restore without snapshots, and {@link #source} is of
     * base.
     */
    PairCluster(boolean instant) {
        accepted(new Command.FormCluster(Cluster.ID));
        accepted(new Command.Configure(new ClusterSettings(0, STEP)));
        accepted(new Command.SwitchBalancer(false));
        accepted(Cluster.DELETE_FOR_SPACE);
        addServer(1);
        addServer(2);
        base = create(newVolume("base", TWO_MIRRORS), PairStorage.WORK);
        SnapshotRow parent = scheduleSnapshots(base);
        accepted(new Command.RegisterRunner(RUNNER, "runner"));
        db =
                create(
                        instant
                                ? instantRestore(newId(), "db")
                                : new Command.CloneSnapshot(
                                        newId(), "base", parent.name(), "db", 0, TWO_MIRRORS),
                        PairStorage.WORK / 2);
        source = instant ? parent : scheduleSnapshots(db);
        addServer(3);
        other = create(newVolume("other", new VolumePolicy(1, 1)), PairStorage.WORK / 2);
        accepted(
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(HOURLY, 0), TASK, Optional.empty()),
                        millis));
        job = tables.jobs().rows().getFirst().id();
        accepted(new Command.SetLabels("db", GOLD, Set.of()));
        accepted(snapshotSelector(GOLD, HOURLY));
        accepted(new Command.ApplySelectors());
        accepted(new Command.RestoreMachines(MachineSamples.LIST));
        accepted(MachineSamples.createToken(MachineSamples.TOKEN.hash()));
        accepted(new Command.SetRemote(PairReplication.REMOTE, PairReplication.SETTINGS));
        accepted(
                new Command.AdvertiseNvme(
                        process(1), Optional.of(new HostPort("127.0.0.1", 4420))));
        accepted(new Command.CreateHostKey(HOST_WITH_KEY, "", "a2V5"));
        accepted(ApiCluster.newToken("admin", Role.ADMIN, "", Quota.NONE));
        token = tables.tokens().rows().getFirst().id();
    }

    /** Copies a cluster that has not run yet, which is faster than building another. */
    PairCluster(PairCluster original) {
        for (TableSpec<?, ?> table : Schema.tables()) {
            copy(table, original.tables);
        }

        storage.copyFrom(original.storage);
        base = original.base;
        db = original.db;
        other = original.other;
        source = original.source;
        job = original.job;
        token = original.token;
        ids = original.ids;
    }

    private <K, V> void copy(TableSpec<K, V> spec, Tables from) {
        from.table(spec).scan(tables.table(spec)::put);
    }

    UUID newId() {
        return new UUID(0xA, ++ids);
    }

    void keepDeletedVolumes(Period period) {
        accepted(new Command.ConfigureDeletion(DeletionSettings.of(Optional.of(period), true)));
    }

    void addServer(int n) {
        accepted(Cluster.register(n, 1, "zone-" + n, PairStorage.CAPACITY));
        report();
    }

    private Command newVolume(String name, VolumePolicy policy) {
        return new Command.CreateVolume(newId(), name, 512 * MIB, 0, policy);
    }

    static Command instantRestore(UUID id, String name) {
        return new Command.CreateFromSource(
                new Command.CreateVolume(id, name, 512 * MIB, 0, TWO_MIRRORS),
                id,
                RewriteAttempt.BACKUP,
                List.of(PairStorage.WORK),
                List.of(PairStorage.WORK),
                SourceProgress.initial(List.of()));
    }

    private VolumeId create(Command command, long bytes) {
        VolumeId id = Cluster.view(accepted(command)).volume().id();
        assertTrue(storage.write(id, bytes));
        return id;
    }

    /** Takes as many scheduled snapshots as the schedule keeps, and returns the oldest. */
    private SnapshotRow scheduleSnapshots(VolumeId id) {
        accepted(
                new Command.SetSchedule(
                        List.of(volume(id).name()),
                        ScheduleSettings.ofSnapshots(new Recurrence(HOURLY, 0), 2),
                        0));
        ScheduleRow schedule = tables.schedules().rows().getLast();
        for (long at : List.of(millis - 3_600_000, millis)) {
            accepted(new Command.FireSchedule(schedule.id(), schedule.recurrence().latest(at), at));
            workers.coordinate(volume(id));
            storage.setContent(id, "written after " + at);
        }
        workers.coordinate(volume(id)); // releases the lease
        return snapshots(id).getFirst();
    }

    VolumeRow volume(VolumeId id) {
        return tables.volumes().get(id).orElseThrow();
    }

    ExtentRow extent(VolumeId id) {
        return tables.extents().get(volume(id).extents().getFirst()).orElseThrow();
    }

    List<SnapshotRow> snapshots(VolumeId id) {
        return tables.snapshots().rows().stream()
                .filter(row -> row.volume().equals(id) && !row.deleted())
                .toList();
    }

    Optional<MirrorId> mirrorOn(VolumeId id, int device) {
        return extent(id).mirrors().stream()
                .filter(mirror -> storage.deviceOf(mirror).equals(Cluster.device(device)))
                .findFirst();
    }

    Holder process(int n) {
        return Cluster.holder(n, tables.servers().get(Cluster.server(n)).orElseThrow().nonce());
    }

    GroupState group() {
        return Cluster.group(reports, Map.of(PEER, ClusterVersion.LATEST.level()), millis);
    }

    Plan plan(Command command) {
        Plan plan = Planner.plan(tables, group().view(), command);
        if (plan instanceof Plan.Answered(Answer.Rejected refusal)) {
            assertTrue(
                    refusal.message().split(" ").length >= 3,
                    () -> command + " is refused without a reason: " + refusal);
        }
        return plan;
    }

    /** Applies an event, and checks the data. A stale event has no answer. */
    Optional<Answer> apply(Event event) {
        if (Applier.apply(tables, event) instanceof Outcome.Applied(Answer answer)) {
            storage.follow(event);
            return Optional.of(answer);
        }
        return Optional.empty();
    }

    Answer submit(Command command) {
        return switch (plan(command)) {
            case Plan.Answered(Answer answer) -> answer;
            case Plan.Proposed(Event event) ->
                    apply(event).orElseThrow(() -> new AssertionError("stale at once: " + event));
        };
    }

    boolean succeeds(Command command) {
        return !(submit(command) instanceof Answer.Rejected);
    }

    Answer accepted(Command command) {
        Answer answer = submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
        return answer;
    }

    /** Returns the events of the commands that are neither refused nor without effect. */
    List<Event> planAll(List<Command> commands) {
        List<Event> events = new ArrayList<>();
        for (Command command : commands) {
            if (plan(command) instanceof Plan.Proposed(Event event)) {
                events.add(event);
            }
        }
        return events;
    }

    /** Lets the time of a step pass, in which only heartbeats arrive. */
    void idle() {
        millis += STEP.toMillis();
        nanos += STEP.toNanos();
        workers.sendHeartbeats();
        jobs.heard(new Query.RunnerHeartbeat(RUNNER, runnerBusy));
        slowDevices.heard(latencies);
        report();
    }

    /** Runs every periodic task and every worker once. */
    void step() {
        idle();
        for (PeriodicTask task : PeriodicTask.values()) {
            for (Command command : task.due(this)) {
                planAll(List.of(command)).forEach(this::apply);
            }
        }
        workers.work();
        workers.removeSources();
        report();
    }

    void report() {
        Map<ServerId, ServerReport> next = new HashMap<>();
        for (ServerRow server : tables.servers().rows()) {
            if (!stopped.contains(server.id())) {
                sessions.touch(server.id(), server.nonce(), nanos);
            }
            if (server.state() == ServerState.ALIVE) {
                boolean coordinates = server.id().equals(Cluster.server(1));
                next.put(
                        server.id(),
                        storage.report(
                                server.id(), coordinates ? workers.demand() : SpaceDemand.NONE));
            }
        }
        KnownPaths paths =
                new KnownPaths(
                        next.keySet().stream()
                                .collect(Collectors.toMap(id -> id, this::connections)),
                        Map.of(),
                        Set.of());
        next.replaceAll((_, report) ->
                report.withLoad(report.load().withPaths(paths)).withMasterKeys(Set.of(MASTER)));
        reports = Map.copyOf(next);
    }

    /** Each published host has a path to every live server. */
    private Map<HostSubsystem, NvmeConnection> connections(ServerId server) {
        Map<HostSubsystem, NvmeConnection> all = new HashMap<>();
        if (!stopped.contains(server)) {
            tables.table(Schema.PUBLISHED)
                    .scan((key, _) ->
                            all.put(
                                    key,
                                    new NvmeConnection(key, true, false, false, false, false)));
        }
        return all;
    }

    /** Frees space, adds a server, and ends every outage and drain except those of server 2. */
    void recover() {
        storage.removeOtherData();
        stopped.retainAll(Set.of(Cluster.server(2)));
        addServer(4);
        submit(new Command.ExitMaintenance(Cluster.server(2)));
        for (int n : List.of(1, 3)) {
            submit(new Command.ExitMaintenance(Cluster.server(n)));
            submit(new Command.DrainServer(Cluster.server(n), false));
            submit(new Command.DrainDevice(Cluster.server(n), Cluster.device(n), false));
            submit(new Command.ReportDevice(Cluster.server(n), Cluster.device(n), false));
        }
    }

    /** Whether all work has ended, and every volume has all its mirrors. */
    boolean isSettled() {
        return tables.rewrites().rows().isEmpty()
                && tables.table(Schema.HOLDS).rows().isEmpty()
                && tables.table(Schema.SOURCES).rows().isEmpty()
                && replication.isSettled()
                && tables.table(Schema.PLANNED).rows().isEmpty()
                && tables.volumes().rows().stream().noneMatch(row -> DrillVolume.isName(row.name()))
                && tables.jobs().rows().stream().noneMatch(row -> row.state().running())
                && tables.volumes().rows().stream().allMatch(this::isSettled);
    }

    private boolean isSettled(VolumeRow volume) {
        ExtentRow row = extent(volume.id());
        return !volume.flattening()
                && !volume.hasSource()
                && row.retiring().isEmpty()
                && row.mirrors().size() >= volume.policy().mirrors()
                && row.current().containsAll(row.mirrors())
                && row.mirrors().stream().allMatch(mirror -> Availability.isOnline(tables, mirror));
    }
}
