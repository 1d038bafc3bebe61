package io.ashlar.ops.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.MasterKey;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.OfferedDevice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.TablesView;
import io.ashlar.ops.cluster.Tokens;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * A metadata group in memory, for which a test plays the servers and coordinators. A server's
 * number determines its identity, nonce and ports. Faults apply to {@code submit} and {@code ask},
 * and not to the methods declared here. Thread-safe.
 */
public final class MemoryCluster extends FaultyClient {

    public static final ServerReport CURRENT = ServerReport.NONE.withLevel(ServerReport.LEVEL);

    /** The sender of all commands. */
    public static final Caller CALLER = new Caller("alice@store-1", "192.0.2.1", Set.of());

    private static final long START = Instant.parse("2026-12-23T13:10:00Z").toEpochMilli();

    private final Catalog catalog;
    private final LongSupplier clock;
    private final Map<Integer, ServerId> servers = new ConcurrentHashMap<>();
    private final Map<Class<?>, Long> received = new HashMap<>();
    private long passedMillis;
    private boolean takesSnapshots;
    private boolean audited = true;

    /** Has no servers yet. The clock returns the leader's time in ms since 1970. */
    public MemoryCluster(LongSupplier clock) {
        this.clock = clock;
        catalog = new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), this::now);
    }

    /** Has one server, and the volumes "data" and "log". */
    public static MemoryCluster withTwoVolumes() {
        MemoryCluster cluster = new MemoryCluster(() -> START);
        cluster.addServer(1, "zone");
        cluster.createVolume("data");
        cluster.createVolume("log");
        return cluster;
    }

    /** Has three servers, which take each snapshot at once and then release its volume. */
    public static MemoryCluster takingSnapshots() {
        MemoryCluster cluster = new MemoryCluster(() -> START);
        List.of(1, 2, 3).forEach(cluster::addServer);
        cluster.takesSnapshots = true;
        return cluster;
    }

    /**
     * Has the real time, and three servers whose zones and device paths look like HTML. A rejected
     * command fails the test.
     */
    public static MemoryCluster withMarkup() {
        MemoryCluster cluster = new MemoryCluster(System::currentTimeMillis);
        for (int i = 1; i <= 3; i++) {
            var device = device(i, "/<script>alert(1)</script>", 64L << 40);
            cluster.register(i, "server-" + i, "<img src=x onerror=alert(1)>" + i, device);
            cluster.report(i, List.of());
        }
        cluster.on(Command.class).after((_, answer) -> accepted(answer));
        return cluster;
    }

    public static DeviceId deviceId(int number) {
        return new DeviceId(new UUID(4, number));
    }

    /** Returns a report with the space of one device, and without a feature level. */
    public static ServerReport spaceReport(String version, int device, long used, long free) {
        var space = new ServerReport.DeviceSpace(deviceId(device), used, free);
        return new ServerReport(version, List.of(), List.of(space));
    }

    public static OfferedDevice device(int number, String path, long bytes) {
        return new OfferedDevice(deviceId(number), path, bytes);
    }

    /** Registers a server, which has not sent a heartbeat yet. */
    public void register(int number, String name, String zone, OfferedDevice... devices) {
        register(number, name, zone, "127.0.0.1", devices);
    }

    public void register(
            int number, String name, String zone, String host, OfferedDevice... devices) {
        servers.put(number, new ServerId(name));
        Command command = registration(number, name, number, zone, host, devices);
        assertInstanceOf(Answer.Registered.class, accept(command));
    }

    /** Returns the command with which a process of "server-N" registers one device. */
    public static Command registration(int number, long nonce, String zone, OfferedDevice device) {
        return registration(number, "server-" + number, nonce, zone, "127.0.0.1", device);
    }

    private static Command registration(
            int number,
            String name,
            long nonce,
            String zone,
            String host,
            OfferedDevice... devices) {
        return new Command.RegisterServer(
                new ServerId(name),
                new UUID(3, number),
                nonce,
                zone,
                new HostPort(host, 7000 + number),
                new HostPort(host, 8000 + number),
                List.of(devices));
    }

    /** Adds "server-N" in "zone-N", with the current feature level and a device of 1 TiB. */
    public void addServer(int number) {
        addServer(number, "zone-" + number);
    }

    public void addServer(int number, String zone) {
        register(number, "server-" + number, zone, device(number, "/disk", 1L << 40));
        heartbeat(number, CURRENT);
    }

    /** Ends a server's session, as the leader does when its heartbeats stop. */
    public void expire(int server) {
        accept(new Command.ExpireServer(process(server).server(), server));
    }

    /** Makes the status name these metadata peers. Its counts are then zero. */
    public void reportPeers(List<String> peers) {
        Answer.Status real = ask(new Query.ShowStatus(true), Answer.Status.class);
        on(Query.ShowStatus.class)
                .answer(_ ->
                        new Answer.Status(
                                real.cluster(),
                                peers,
                                "",
                                0,
                                0,
                                0,
                                0,
                                0,
                                0,
                                real.settings(),
                                0,
                                List.of(),
                                List.of()));
    }

    /** Lists the servers with their reports and problems. */
    public Answer.Servers servers() {
        return Rejections.expect(deliver(new Query.ListServers(true)), Answer.Servers.class);
    }

    public Holder process(int server) {
        return new Holder(Objects.requireNonNull(servers.get(server)), server);
    }

    public void heartbeat(int server, ServerReport report) {
        deliver(new Query.Heartbeat(process(server).server(), server, report));
    }

    public void reportClients(int server, AttachedClient... clients) {
        deliver(new Query.ReportClients(process(server).server(), server, List.of(clients)));
    }

    /** Sends a heartbeat in which the server's device has 1 TiB used and 49 TiB free. */
    public void report(int server, List<ServerReport.VolumeUse> volumes) {
        var space = List.of(new ServerReport.DeviceSpace(deviceId(server), 1L << 40, 49L << 40));
        int level = ServerReport.LEVEL;
        heartbeat(
                server,
                new ServerReport(
                        "1",
                        List.of(),
                        space,
                        List.of(),
                        volumes,
                        level,
                        Set.of(),
                        ServerLoad.NONE));
    }

    public void useMasterKeys(MasterKeys keys) {
        servers.keySet().forEach(i -> heartbeat(i, CURRENT.withMasterKeys(Set.of(keys.current()))));
    }

    /** Returns the command that turns encryption on, with a key that nobody can unseal. */
    public static Command encryptWith(MasterId key) {
        return new Command.ConfigureEncryption(
                new EncryptionRow(
                        true,
                        List.of(new EncryptionRow.Key(key, "a2V5", 1, false)),
                        Optional.of(key),
                        0));
    }

    /** Turns encryption on, and returns the master key's id. */
    public MasterId requireEncryption() {
        MasterKeys keys = MasterKeys.of(List.of(MasterKey.generate(LocalDate.EPOCH)));
        useMasterKeys(keys);
        accept(encryptWith(keys.current()));
        return keys.current();
    }

    /** Returns the master key of a volume, which must be encrypted. */
    public MasterId masterKeyOf(String volume) {
        return volume(volume).volume().policy().key().orElseThrow().master();
    }

    /** Creates a token, and returns its secret. */
    public String token(String name, Role role, String prefix, Quota quota) {
        String secret = "ashlar_secret-of-" + name;
        Duration life = Duration.ofDays(30);
        accept(
                new Command.CreateToken(
                        name, Tokens.hash(secret), role, prefix, quota, life, StorageQuota.NONE));
        return secret;
    }

    /** Creates a volume of 1 GiB with one mirror. */
    public void createVolume(String name) {
        create(name, 1 << 30, 1);
    }

    /** Creates a volume of 1 MiB. */
    public VolumeView create(String name, int mirrors) {
        return create(name, 1 << 20, mirrors);
    }

    public VolumeView create(String name, long bytes, int mirrors) {
        VolumePolicy policy = new VolumePolicy(mirrors, 1);
        return Rejections.expect(
                        deliver(
                                new Command.CreateVolume(
                                        UUID.randomUUID(), name, bytes, 0, policy)),
                        Answer.Volume.class)
                .view();
    }

    public void label(String volume, Map<String, String> labels) {
        accept(new Command.SetLabels(volume, labels, Set.of()));
    }

    /** Requests a snapshot, without taking it. */
    public void snapshot(String volume, String name, long atMillis) {
        var wanted = List.of(new Command.WantedSnapshot(volume, name));
        accept(new Command.PlanSnapshots(UUID.randomUUID(), wanted, atMillis, false));
    }

    /** Takes a snapshot. Server 1 keeps the lease. */
    public synchronized void takeSnapshot(String volume, String name) {
        take(plannedBy(() -> snapshot(volume, name, now())));
    }

    /** Gives a server the lease, and removes a mirror from the first extent's in-sync set. */
    public synchronized void markOutOfSync(VolumeView view, MirrorId mirror, int coordinator) {
        ExtentRow extent = view.extents().getFirst();
        accept(new Command.AcquireLease(extent.volume(), process(coordinator), false));
        var removal =
                new Command.RemoveMember(
                        extent.id(), epoch(extent.volume()), extent.setVersion(), mirror);
        accept(new Command.ChangeMembers(List.of(removal)));
    }

    /** Ends the lease of server 1. */
    public synchronized void release(VolumeId volume) {
        catalog.submit(new Command.ReleaseLease(volume, process(1), epoch(volume)));
    }

    /** Schedules an hourly backup, as if at the given time. */
    public void schedule(String volume, String store, long atMillis) {
        schedule("1h", new BackupTask(store, "", BackupTask.Keep.ALL), atMillis, volume);
    }

    public void schedule(String every, BackupTask task, long atMillis, String... volumes) {
        Recurrence recurrence = new Recurrence(Period.parse(every), 0);
        Command command =
                new Command.SetSchedule(
                        List.of(volumes),
                        ScheduleSettings.ofBackups(recurrence, task, Optional.empty()),
                        atMillis);
        assertInstanceOf(Answer.Jobs.class, accept(command));
    }

    /** The only job. */
    public synchronized JobRow job() {
        List<JobRow> jobs = catalog.tables().jobs().rows();
        assertEquals(1, jobs.size());
        return jobs.getFirst();
    }

    public synchronized List<SnapshotRow> snapshots() {
        return catalog.tables().snapshots().rows();
    }

    public synchronized List<String> volumes() {
        return catalog.volumePages().all(false).volumes().stream().map(VolumeRow::name).toList();
    }

    public synchronized List<NewsRow> events() {
        return catalog.ask(new Query.ReadNews(1, 1000), Answer.News.class).rows();
    }

    /** Does what the leader and the coordinators do for the next run of the only job. */
    public synchronized void start(long runner) {
        start(job(), runner);
    }

    /** Like {@link #start(long)}, for one of several jobs. */
    public synchronized void start(JobRow job, long runner) {
        pass(Duration.ofSeconds(1));
        Command start = new Command.StartJob(job.id(), job.state().epoch(), runner, now());
        take(plannedBy(() -> assertEquals(new Answer.Done(), deliver(start))));
    }

    private List<SnapshotRow> plannedBy(Runnable step) {
        List<SnapshotRow> earlier = snapshots();
        step.run();
        return snapshots().stream().filter(row -> !row.taken() && !earlier.contains(row)).toList();
    }

    private void take(List<SnapshotRow> planned) {
        planned.forEach(
                row -> catalog.submit(new Command.AcquireLease(row.volume(), process(1), false)));
        for (var stage : List.of(SnapshotGroup.Stage.READY, SnapshotGroup.Stage.HOLDING)) {
            for (SnapshotRow row : planned) {
                if (row.group().isPresent()) {
                    VolumeId id = row.volume();
                    catalog.submit(new Command.AdvanceSnapshot(id, row.id(), epoch(id), stage));
                }
            }
        }
        planned.forEach(this::finishSnapshot);
    }

    /** Reports a snapshot as taken, as the holder of its volume's lease. */
    public synchronized void finishSnapshot(SnapshotRow row) {
        long epoch = epoch(row.volume());
        List<ExtentCut> points =
                tables().volumes().get(row.volume()).orElseThrow().extents().stream()
                        .map(extent -> new ExtentCut(extent, epoch, 9))
                        .toList();
        Command taken = new Command.SnapshotTaken(row.volume(), row.id(), epoch, points);
        assertEquals(new Answer.Done(), catalog.submit(taken));
    }

    private long epoch(VolumeId volume) {
        return tables().volumes().get(volume).orElseThrow().lease().epoch();
    }

    /** Lets time pass on the leader's clock. */
    public synchronized void pass(Duration time) {
        passedMillis += time.toMillis();
    }

    private synchronized long now() {
        return clock.getAsLong() + passedMillis;
    }

    /** Returns the tables, which only a test with one thread may read. */
    public TablesView tables() {
        return catalog.tables();
    }

    /** Returns the number of queries of this type so far. */
    public synchronized long asked(Class<? extends Query> type) {
        return received.getOrDefault(type, 0L);
    }

    /** Submits a command that must not be rejected. */
    public Answer accept(Command command) {
        return accepted(deliver(command));
    }

    private static Answer accepted(Answer answer) {
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
        return answer;
    }

    /** Stops the audit log, which cannot describe a command that lacks its arguments. */
    public synchronized void stopAudit() {
        audited = false;
    }

    /** Returns the first 1,000 records of the audit log. */
    public synchronized List<AuditEntry> audit() {
        return catalog
                .ask(new Query.ReadAudit(1, false, 1000, AuditFilter.ALL), Answer.AuditRows.class)
                .rows()
                .stream()
                .map(AuditRow::entry)
                .toList();
    }

    @Override
    synchronized Answer deliver(Object request) {
        received.merge(request.getClass(), 1L, Long::sum);
        if (request instanceof Query query) {
            return catalog.ask(query);
        }
        Answer answer =
                audited
                        ? catalog.submit(CALLER, (Command) request)
                        : catalog.submit((Command) request);
        if (takesSnapshots) {
            List<SnapshotRow> planned = snapshots().stream().filter(row -> !row.taken()).toList();
            take(planned);
            planned.forEach(row -> release(row.volume()));
        }
        return answer;
    }
}
