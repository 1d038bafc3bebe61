package io.ashlar.ops.process;

import static io.ashlar.ops.process.ReleasedData.assertIdentical;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.ops.api.ApiClient;
import io.ashlar.ops.replication.ReplicationGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Upgrades a cluster of the latest release under load, with schedules and running tasks of every
 * kind. A throttled store and a limit on the bandwidth keep each task half done until the process
 * that runs it is replaced. The cluster replicates to and from a second one, which is not upgraded.
 */
@Tag("long")
@Tag("full")
class TaskUpgradeIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Path THIS_BUILD = Path.of("").toAbsolutePath();
    private static final int WRITES = 100;

    /** A backup of this size has two packs. */
    private static final int BYTES = 40 << 20;

    private static final String STORE = " --store " + ThrottlingBucket.STORE;

    private static final List<String> PEERS = List.of("metadata-1", "metadata-2", "metadata-3");
    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");
    private static final List<String> VOLUMES =
            List.of("log", "db", "files", "gold", "instant", "restored", "inbound", "outbound");

    /** The fields of a listed schedule, drill or selector that do not change when it runs. */
    private static final List<String> SETTINGS =
            List.of(
                    "id",
                    "schedule",
                    "volumes",
                    "labels",
                    "store",
                    "period",
                    "at",
                    "calendar",
                    "keep",
                    "keepSnapshots");

    @TempDir Path scratch;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    private Path released;
    private ThrottlingBucket bucket;
    private LocalCluster cluster;
    private LocalCluster remote;
    private Program runner;
    private Program api;
    private ApiClient client;

    private String restoreRequest = "";
    private String restoreJob = "";

    @BeforeEach
    void start() throws IOException {
        Writer.require();
        Program.require("qemu-img", "qemu-utils");
        Program.require("nbdcopy", "libnbd-bin");
        released = ReleasedBuild.LATEST.ops();
        bucket = closeLater(new ThrottlingBucket());
        cluster = closeLater(LocalCluster.startReleased(released, "task-upgrade"));
        remote =
                closeLater(
                        LocalCluster.startReleased(
                                released,
                                "task-upgrade-remote",
                                "--servers=1",
                                "--peers=1",
                                "--runners=1"));
        daemon(released, remote, "api --listen " + remote.api());
        runner = startRunner(released);
        api = startApi(released);
        client = ApiClient.of("http://" + cluster.api(), token(cluster, "admin --role admin"));
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : started) {
            resource.close();
        }
    }

    /** This is the order of the manual. */
    @Test
    void nothingIsLostIfTheRunnerIsReplacedLast() throws IOException {
        upgrade(Stream.of(PEERS, SERVERS, List.of("runner", "api")).flatMap(List::stream).toList());
    }

    private void upgrade(List<String> order) throws IOException {
        ZonedDateTime daily = setSchedules();
        startReplication();
        startTasks();
        List<JsonNode> schedules = schedules(released);
        assertTrue(schedules.toString().contains(daily.getZone().getId()), schedules::toString);

        List<String> uris = SERVERS.stream().map(server -> cluster.uri(server, "log")).toList();
        try (Writer writer = Writer.start(Program.concat(uris, "--pause=0.01"))) {
            for (String process : order) {
                writer.awaitMore(WRITES, LIMIT);
                awaitRunningTasks("before " + process + " is replaced");
                replace(process);
            }
            awaitRunningTasks("after the upgrade");
            assertEquals(schedules, schedules(THIS_BUILD));
            finishTasks();
            cluster.ashlar("cluster", "finalize");
            assertEquals(schedules, schedules(THIS_BUILD));
            assertSchedulesFire(daily);
            JsonNode summary = writer.finish();
            assertEquals(0, summary.get("lost").size(), summary::toString);
        }
        Await.until(
                "no task has left a hold or a lock in the store",
                LIMIT,
                bucket::keys,
                keys -> keys.stream().noneMatch(key -> key.matches(".*/(hold-|lock).*")));
    }

    /** Returns when the daily schedules are next due. The upgrade usually ends before that. */
    private ZonedDateTime setSchedules() throws IOException {
        run(released, cluster, "volume create log --size 64MiB");
        run(released, cluster, "volume create gold --size 8MiB");
        run(released, cluster, "volume label gold tier=gold");
        createFilled(cluster, "db", 3);
        createFilled(cluster, "files", 3);
        ZonedDateTime daily =
                ZonedDateTime.now(ZoneId.of("Asia/Kolkata"))
                        .plusMinutes(4)
                        .truncatedTo(ChronoUnit.MINUTES);
        String calendar =
                " --every 1d --at %s --time-zone %s"
                        .formatted(daily.toLocalTime(), daily.getZone());
        for (String line :
                List.of(
                        "snapshot schedule log --every 10s --keep 2",
                        "snapshot schedule --label tier=gold --every 15s --keep 3",
                        "backup schedule db --keep 5 --drill-every 30s" + calendar + STORE,
                        "backup schedule --label tier=gold --keep-daily 7" + calendar + STORE)) {
            run(released, cluster, line);
        }
        awaitBackup("db", 1);
        awaitBackup("gold", 1);
        return daily;
    }

    private void startReplication() throws IOException {
        createFilled(remote, "inbound", 1);
        createFilled(cluster, "outbound", 3);
        connect(remote, cluster, 3);
        connect(cluster, remote, 1);
        String group = "replication create %1$s %1$s --remote other --every 10s";
        run(released, remote, group.formatted("inbound"));
        run(released, cluster, group.formatted("outbound"));
    }

    private void connect(LocalCluster primary, LocalCluster replica, int mirrors)
            throws IOException {
        Path token = Files.createTempFile(scratch, "remote", ".token");
        TestFiles.writeKey(token, token(primary, "other --role replication --remote other"));
        run(
                released,
                replica,
                "remote add other --url http://%s --token-file %s --mirrors %d --bandwidth 64KiB"
                        .formatted(primary.api(), token, mirrors));
    }

    private void startTasks() throws IOException {
        bucket.throttle(true);
        run(released, cluster, "backup schedule files --every 30s --keep 5" + STORE);
        run(released, cluster, "backup drill db --no-wait");
        run(released, cluster, "backup restore db --to instant --instant" + STORE);
        Files.copy(image("db"), image("instant"));
        change(cluster, "instant");

        String backups = "/v1/backup-stores/main/volumes/db/backups";
        restoreRequest =
                "POST %s/%s/restore {'to':'restored'}"
                        .formatted(backups, client.list(backups, "name").getFirst());
        restoreJob = requestRestore().get("id").asString();
    }

    private JsonNode requestRestore() {
        return client.withKey("restore-1").send(restoreRequest).expect(202);
    }

    private void awaitRunningTasks(String when) {
        Await.until(
                "the backup runs " + when,
                LIMIT,
                () -> backup("files"),
                state -> state.running() && bucket.hasThrottled("files"));
        Await.until(
                "the drill runs " + when,
                LIMIT,
                this::drill,
                row -> row.state().running() && row.volume().isPresent());
        Await.until(
                "the instant restore runs " + when,
                LIMIT,
                this::sources,
                sources -> sources.stream().anyMatch(TaskUpgradeIT::isServed));
        Await.until(
                "the API's restore runs " + when,
                LIMIT,
                this::restore,
                job -> hasState(job, "running") && job.get("phase").asString().equals("working"));
        awaitGroup(cluster, "inbound", "runs " + when, TaskUpgradeIT::isTransferring);
        awaitGroup(remote, "outbound", "runs " + when, TaskUpgradeIT::isTransferring);
    }

    /** A source whose store is throttled is reported as failing, but its runner keeps trying. */
    private static boolean isServed(SourceStatus source) {
        return source.state() != SourceStatus.State.ENDED
                && !source.runnerName().isEmpty()
                && source.row().progress().connected();
    }

    private static boolean isTransferring(ReplicationRow row) {
        return row.state().content() == ReplicationState.Content.MIXED
                && row.state().transfer().isPresent();
    }

    private void replace(String process) {
        switch (process) {
            case "runner" -> {
                long backupEpoch = backup("files").epoch();
                long drillEpoch = drill().state().epoch();
                long replicator =
                        awaitGroup(cluster, "inbound", "exists", _ -> true).state().runner();
                terminate(runner);
                runner = startRunner(THIS_BUILD);
                Await.until(
                        "the new runner takes over the backup and the drill",
                        LIMIT,
                        () ->
                                backup("files").epoch() > backupEpoch
                                        && drill().state().epoch() > drillEpoch);
                awaitGroup(
                        cluster,
                        "inbound",
                        "has the new runner",
                        row -> row.state().runner() != replicator);
            }
            case "api" -> {
                terminate(api);
                api = startApi(THIS_BUILD);
                JsonNode ended = client.await(restore());
                assertTrue(hasState(ended, "interrupted"), ended::toString);
                assertEquals(restoreJob, requestRestore().get("id").asString());
            }
            default -> {
                cluster.restart(process);
                VOLUMES.forEach(volume -> cluster.awaitInSync(volume, LIMIT));
            }
        }
    }

    /** Lets the tasks end, and compares what each of them has copied. */
    private void finishTasks() {
        long upgraded = System.currentTimeMillis();
        bucket.throttle(false);
        run(THIS_BUILD, cluster, "remote set other --bandwidth 0");
        run(released, remote, "remote set other --bandwidth 0");

        JsonNode job = client.await(restore());
        assertTrue(hasState(job, "succeeded"), job::toString);
        assertEquals(2, job.get("attempt").asInt(), job::toString);
        assertContent(cluster, "restored", "db");

        Await.until("the instant restore ends", LIMIT, this::sources, List::isEmpty);
        assertContent(cluster, "instant", "instant");

        awaitBackup("files", 1);
        run(THIS_BUILD, cluster, "backup restore files --to files-copy" + STORE);
        assertContent(cluster, "files-copy", "files");

        Await.until(
                "the drill succeeds",
                LIMIT,
                this::drill,
                row -> row.endedMillis() > upgraded && row.failure().isEmpty());
        assertReplicated(cluster, "inbound", 1);
        assertReplicated(remote, "outbound", 1);
    }

    private void assertSchedulesFire(ZonedDateTime daily) {
        change(cluster, "files");
        change(cluster, "outbound");
        change(remote, "inbound");
        run(THIS_BUILD, cluster, "volume create late --size 8MiB");
        run(THIS_BUILD, cluster, "volume label late tier=gold");
        long now = System.currentTimeMillis();

        Stream.of("log", "gold", "late").forEach(volume -> awaitSnapshot(volume, now));
        awaitBackup("late", 1);
        awaitBackup("files", now);
        run(THIS_BUILD, cluster, "backup restore files --to files-later" + STORE);
        assertContent(cluster, "files-later", "files");
        assertReplicated(cluster, "inbound", now);
        assertReplicated(remote, "outbound", now);
        Await.until(
                "another drill succeeds",
                LIMIT,
                this::drill,
                row -> row.state().succeededMillis() > now);
        Stream.of("db", "gold")
                .forEach(volume -> awaitBackup(volume, daily.toInstant().toEpochMilli()));
    }

    /** Returns the settings of all schedules, drills and selectors, as a build lists them. */
    private List<JsonNode> schedules(Path build) {
        List<JsonNode> settings = new ArrayList<>();
        for (String kind : List.of("snapshot", "backup")) {
            JsonNode report = LocalCluster.json(run(build, cluster, kind + " schedules -o json"));
            Stream.of("schedules", "drills", "selectors")
                    .flatMap(list -> report.path(list).valueStream())
                    .forEach(entry -> settings.add(((ObjectNode) entry).retain(SETTINGS)));
            settings.add(report.path("calendars"));
        }
        return settings;
    }

    private void awaitSnapshot(String volume, long sinceMillis) {
        Await.until(
                "a scheduled snapshot of " + volume,
                LIMIT,
                () -> cluster.metadata().volume(volume).namedSnapshots(),
                rows -> rows.stream().anyMatch(row -> row.taken() && row.atMillis() > sinceMillis));
    }

    /** Waits until a run that started at this time or later has succeeded. */
    private void awaitBackup(String volume, long sinceMillis) {
        Await.until(
                "a scheduled backup of " + volume,
                LIMIT,
                () -> backups(volume).stream().map(JobRow::state).findAny(),
                found ->
                        found.filter(state -> state.succeededMillis() >= sinceMillis)
                                .filter(state -> state.failure().isEmpty())
                                .isPresent());
    }

    private List<JobRow> backups(String volume) {
        Query query = new Query.ListJobs(List.of(cluster.metadata().volume(volume).volume().id()));
        return cluster.metadata().ask(query, Answer.Jobs.class).jobs();
    }

    private JobState backup(String volume) {
        return backups(volume).getFirst().state();
    }

    private DrillRow drill() {
        Query query = new Query.ListDrills(List.of(backups("db").getFirst().id()));
        return cluster.metadata().ask(query, Answer.Drills.class).drills().getFirst();
    }

    private List<SourceStatus> sources() {
        Query query = new Query.ListSources(Optional.empty());
        return cluster.metadata().ask(query, Answer.Sources.class).sources();
    }

    private JsonNode restore() {
        return client.send("GET /v1/jobs/" + restoreJob).expect(200);
    }

    private static boolean hasState(JsonNode job, String state) {
        return job.get("state").asString().equals(state);
    }

    private static ReplicationRow awaitGroup(
            LocalCluster replica, String name, String what, Predicate<ReplicationRow> wanted) {
        ReplicationGroups groups = new ReplicationGroups(replica.metadata());
        return Await.until(
                        "the replication of " + name + " " + what,
                        LIMIT,
                        () -> groups.find(name).map(ReplicationGroups.Found::row),
                        row -> row.filter(wanted).isPresent())
                .orElseThrow();
    }

    private void assertReplicated(LocalCluster replica, String volume, long sinceMillis) {
        ReplicationRow group =
                awaitGroup(
                        replica,
                        volume,
                        "has a new point",
                        row -> row.status().syncedMillis() >= sinceMillis);
        assertContent(replica, volume + "@" + group.state().points().getLast().name(), volume);
    }

    private void createFilled(LocalCluster site, String volume, int mirrors) throws IOException {
        byte[] content = new byte[BYTES];
        new Random(volume.hashCode()).nextBytes(content);
        Files.write(image(volume), content);
        run(
                released,
                site,
                "volume create %s --size %d --mirrors %d".formatted(volume, BYTES, mirrors));
        Clients.copyAndFlush(LIMIT, image(volume).toString(), site.uri("server-1", volume));
    }

    /** Writes to a volume and to its image. */
    private void change(LocalCluster site, String volume) {
        for (String target : List.of(site.uri("server-1", volume), image(volume).toString())) {
            Clients.qemuIo(LIMIT, target, "write -P 1 1M 68k", "write -z 2M 1M", "flush");
        }
    }

    private void assertContent(LocalCluster site, String export, String imageOf) {
        assertIdentical(image(imageOf).toString(), site.uri("server-1", export));
    }

    private Path image(String volume) {
        return scratch.resolve(volume + ".img");
    }

    private String token(LocalCluster site, String words) {
        String created = run(released, site, "token create -o json " + words);
        return LocalCluster.json(created).get("secret").asString();
    }

    private Program startRunner(Path build) {
        return daemon(build, cluster, "runner --name runner-1");
    }

    private Program startApi(Path build) {
        String store = " --backup-store main=" + ThrottlingBucket.STORE;
        return daemon(build, cluster, "api --listen " + cluster.api() + store);
    }

    /** Starts a daemon, and waits until it is ready. */
    private Program daemon(Path build, LocalCluster site, String line) {
        Path ready = scratch.resolve("ready-" + started.size());
        Program daemon = Program.start(command(build, site, line + " --ready-file " + ready));
        started.push(daemon);
        started.push(() -> System.out.printf("%s of %s:%n%s%n", line, build, daemon.output()));
        Await.until(line + " is ready", LIMIT, () -> Files.exists(ready) || !daemon.running());
        assertTrue(daemon.running(), daemon::output);
        return daemon;
    }

    private static void terminate(Program daemon) {
        daemon.terminate();
        daemon.end(LIMIT);
    }

    private String run(Path build, LocalCluster site, String line) {
        return Program.run(LIMIT, command(build, site, line).toArray(String[]::new));
    }

    private List<String> command(Path build, LocalCluster site, String line) {
        List<String> command = new ArrayList<>(bucket.environment());
        command.add(build.resolve("bin/ashlar").toString());
        command.addAll(site.arguments(line.split(" ", -1)));
        return command;
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        started.push(resource);
        return resource;
    }
}
