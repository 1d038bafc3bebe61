package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.lease.VolumeHost;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.api.ApiClient;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.snapshot.SnapshotCreation;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.tables.TableExport;
import io.ashlar.ops.volume.RecoverableVolumes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Creates, attaches, snapshots, backs up and deletes volumes, {@code -Dashlar.cycles} times. The
 * daemons must hold no more at the end than after a tenth of the cycles. Histories and caches with
 * a limit are shortened, so that they cannot hide a leak.
 */
@Tag("long")
@Tag("full")
class AgeIT {

    private static final int CYCLES = Integer.getInteger("ashlar.cycles", 20_000);

    /** Concurrent requests share log entries, and the daemons' periodic work. */
    private static final int DIRECT_CLIENTS = 32;

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final byte[] BLOCK = "data".repeat(1024).getBytes(StandardCharsets.US_ASCII);

    @TempDir Path store;

    @AutoClose
    private final LocalCluster cluster =
            LocalCluster.startPlain(
                    "AgeIT",
                    "--peers=1",
                    "--servers=1",
                    "-Dashlar.raft.short-history=true",
                    "-Dashlar.timeout.request-ids=20s",
                    "-Dashlar.timeout.volume-rows=1s",
                    "-Dashlar.timeout.volume-metrics=1s",
                    "-Dashlar.timeout.volume-settings=5s");

    private final MetadataClient metadata = cluster.metadata();

    @Test
    void nothingGrowsWithTheNumberOfDeletedVolumes() throws Exception {
        try (Program api =
                        cluster.daemon(
                                "api",
                                "--listen=" + cluster.api(),
                                "--backup-store=main=" + store);
                Program runner = cluster.daemon("runner", "--name=runner");
                Backups backups = Backups.open(store.toString(), Optional.empty())) {
            Await.until("the API serves", LIMIT, api::output, log -> log.contains("serves"));
            JsonNode pids = cluster.env().get("pids");
            long server = pids.get("server-1").asLong();
            Map<String, Long> daemons =
                    Map.of(
                            "peer",
                            pids.get("metadata-1").asLong(),
                            "server",
                            server,
                            "api",
                            api.pid(),
                            "runner",
                            runner.pid());
            List<Consumer<String>> clients = clients(backups);

            run(clients, 0, CYCLES / 10);
            awaitCleanUp(server);
            Map<String, Integer> rows = rows();
            Map<String, Footprint> young = new TreeMap<>();
            daemons.forEach((name, pid) -> young.put(name, Footprint.of(pid)));
            System.out.printf("after %s cycles: %s%n", CYCLES / 10, young);

            run(clients, CYCLES / 10, CYCLES);
            awaitCleanUp(server);
            assertEquals(rows, rows());

            assertAll(
                    daemons.entrySet().stream()
                            .map(daemon ->
                                    () ->
                                            awaitNoGrowth(
                                                    daemon.getKey(),
                                                    daemon.getValue(),
                                                    Objects.requireNonNull(
                                                            young.get(daemon.getKey())))));
        }
    }

    /** Idle threads and connections end only after a while. */
    private static void awaitNoGrowth(String daemon, long pid, Footprint young) {
        Await.until(
                "the " + daemon + " has not grown",
                LIMIT,
                () -> Footprint.of(pid).growthSince(young, Math.max(50, CYCLES / 50)),
                List::isEmpty);
        Footprint old = Footprint.of(pid);
        System.out.printf(
                "after %s cycles: %s=%s: %s%n", CYCLES, daemon, old, old.largestGainsSince(young));
    }

    /**
     * Returns clients that each run a cycle on a named volume. A job costs several times as much as
     * the rest of a cycle, so only one client uses the API, and one the runner.
     */
    private List<Consumer<String>> clients(Backups backups) {
        String token =
                cluster.ashlarJson(
                                "-o",
                                "json",
                                "token",
                                "create",
                                "t",
                                "--role=volumes",
                                "--prefix=v")
                        .get("secret")
                        .asString();
        ApiClient api = ApiClient.of("http://" + cluster.api(), token);
        ClusterAccess access = ClusterAccess.over(cluster.metadata(), Optional::empty);
        ClusterId id = access.clusterId();
        VolumeExports exports = new VolumeExports(access);
        List<Consumer<String>> clients = new ArrayList<>();
        clients.add(volume -> cycleThroughApi(api, volume));
        clients.add(volume -> cycle(volume, () -> backUpBySchedule(volume)));
        for (int i = 0; i < DIRECT_CLIENTS; i++) {
            clients.add(volume ->
                    cycle(
                            volume,
                            () ->
                                    backups.create(
                                            id,
                                            exports.source(volume + "@s"),
                                            "b",
                                            false,
                                            _ -> {})));
        }
        return clients;
    }

    private void run(List<Consumer<String>> clients, int from, int until) throws Exception {
        AtomicInteger next = new AtomicInteger(from);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> running = new ArrayList<>();
            clients.forEach(client -> running.add(threads.submit(() -> run(client, next, until))));
            for (Future<?> client : running) {
                client.get();
            }
        }
    }

    private void run(Consumer<String> client, AtomicInteger next, int until) {
        try {
            for (int n = next.getAndIncrement(); n < until; n = next.getAndIncrement()) {
                client.accept("v" + n);
            }
        } finally {
            next.set(until); // a failure stops the other clients too
        }
    }

    private void cycle(String volume, Runnable backUp) {
        metadata.submit(
                new Command.CreateVolume(
                        UUID.randomUUID(), volume, 1 << 20, 0, new VolumePolicy(1, 1)),
                Answer.Volume.class);
        use(
                volume,
                () ->
                        new SnapshotCreation(cluster.metadata(), LIMIT)
                                .run(List.of(new SnapshotName(volume, "s"))),
                backUp);
        metadata.submit(
                new Command.DeleteVolume(volume, true, true).permanently(), Answer.Done.class);
    }

    private void cycleThroughApi(ApiClient api, String volume) {
        api.send(
                        "POST /v1/volumes {'name':'%s','size':1048576,'policy':{'mirrors':1}}"
                                .formatted(volume))
                .expect(201);
        String path = "/v1/volumes/" + volume;
        use(
                volume,
                () -> api.send("POST " + path + "/snapshots {'name':'s'}").expect(201),
                () -> backUp(api, volume));
        api.send("DELETE " + path + "?force=true&snapshots=true").expect(204);
        RecoverableVolumes deleted = new RecoverableVolumes(cluster.metadata());
        deleted.purge(deleted.get(volume));
    }

    private void use(String volume, Runnable snapshot, Runnable backUp) {
        try (BulkConnection disk =
                BulkConnection.attach(NbdConnector.PLAIN, cluster.nbd("server-1"), volume)) {
            disk.write(0, BLOCK);
            snapshot.run();
            disk.write(0, BLOCK);
            backUp.run();
        }
    }

    private static void backUp(ApiClient api, String volume) {
        String start =
                "POST /v1/backup-stores/main/volumes/" + volume + "/backups {'snapshot':'s'}";
        String poll = "GET /v1/jobs/" + api.send(start).expect(202).get("id").asString();
        Await.until(
                "the API has backed up " + volume,
                LIMIT,
                () -> api.send(poll).expect(200),
                job -> job.get("state").asString().equals("succeeded"));
    }

    private void backUpBySchedule(String volume) {
        BackupTask task = new BackupTask(store.toString(), "", BackupTask.Keep.ALL);
        JobRow job =
                metadata.submit(
                                new Command.SetSchedule(
                                        List.of(volume),
                                        ScheduleSettings.ofBackups(
                                                new Recurrence(Period.parse("52w"), 0),
                                                task,
                                                Optional.empty()),
                                        System.currentTimeMillis()),
                                Answer.Jobs.class)
                        .jobs()
                        .getFirst();
        Await.until(
                "the runner has backed up " + volume,
                LIMIT,
                () ->
                        metadata.ask(new Query.ListJobs(job.volumes()), Answer.Jobs.class)
                                .jobs()
                                .getFirst()
                                .state(),
                state -> state.succeededMillis() > 0);
    }

    private void awaitCleanUp(long server) {
        Await.until(
                "the request ids have expired",
                LIMIT,
                this::rows,
                rows -> !rows.containsKey(TableRow.Request.class.getSimpleName()));
        // The replies in Ratis' retry cache have expired too, but only a command removes them.
        for (int i = 0; i < 100; i++) {
            cluster.metadata().submit(new Command.DeleteVolume("absent", true, true));
        }
        Await.until(
                "the server has dropped all volumes and mirrors",
                LIMIT,
                () -> Footprint.of(server),
                now ->
                        now.instancesOf(VolumeView.class.getName())
                                        + now.instancesOf(VolumeHost.class.getName())
                                        + now.instancesOf(MirrorState.class.getName())
                                == 0);
    }

    /** Counts the rows of an export. {@code TableGrowthTest} also counts those of the indexes. */
    private Map<String, Integer> rows() {
        Map<String, Integer> rows = new TreeMap<>();
        TableExport.copy(
                cluster.metadata(),
                row -> rows.merge(row.getClass().getSimpleName(), 1, Integer::sum));
        return rows;
    }
}
