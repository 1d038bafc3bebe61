package io.ashlar.ops.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.backup.store.BackupKey;
import io.ashlar.ops.backup.store.BackupOwner;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.HangingFile;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cluster.ClusterAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Checks how the API finds backup stores, and what callers notice of one that fails. */
@Timeout(50)
class BackupStoresApiTest {
    private static final String BACKUPS = "/v1/backup-stores/main/volumes/db/backups";

    @TempDir private Path directory;

    private TestApi api(Optional<Path> key) throws IOException {
        Path main = Files.createDirectories(directory.resolve("main store"));
        Path other = Files.createDirectories(directory.resolve("other"));
        return new TestApi(
                new ApiSettings(
                        Optional.empty(),
                        Map.of("main", main.toString(), "other", other.toString()),
                        key));
    }

    @Test
    void offersARegisteredStoreWithoutARestart() throws IOException {
        Path store = Files.createDirectory(directory.resolve("named"));
        Path key = Files.writeString(directory.resolve("key"), BackupKey.generate());
        SampleBackups.create(store, Optional.of(BackupKey.read(key)), "monday").close();
        try (TestApi api = api(Optional.of(directory.resolve("another key")))) {
            CommandRunner.on(api.cluster)
                    .ashlar(
                            "store add named %s --key %s --save-kit %s.kit"
                                    .formatted(store, key, store));
            String stores = api.admin.send("GET /v1/backup-stores").text();
            assertHidesPaths("--store named", stores);
            assertHidesPaths("--store LOCATION --key FILE", stores);
            assertHidesPaths(
                    "monday",
                    api.admin.send("GET /v1/backup-stores/named/volumes/db/backups").expect(200));
            api.admin.send("POST /v1/volumes {'name':'db','size':1048576}").expect(201);
            for (String request :
                    List.of(
                            "backup-schedules {'volumes':['db'],'store':'named'",
                            "backup-selectors {'labels':{'a':'b'},'store':'named'",
                            "snapshot-schedules {'volumes':['db'],'keep':1",
                            "snapshot-selectors {'labels':{'a':'b'},'keep':1")) {
                JsonNode made =
                        api.admin
                                .send(
                                        "POST /v1/"
                                                + request
                                                + ",'period':'1w','timeZone':'Asia/Tokyo','weekday':'fri'}")
                                .expect(201);
                assertEquals("Asia/Tokyo", made.get("timeZone").asString());
                assertEquals("friday", made.get("weekday").asString());
            }
        }
    }

    @Test
    void aTenantCannotDeleteOrDisplaceOtherBackupsInARegisteredStore() throws IOException {
        Path store = Files.createDirectory(directory.resolve("named"));
        String backups = "/v1/backup-stores/named/volumes/db/backups";
        try (TestApi api = api(Optional.empty())) {
            CommandRunner.on(api.cluster)
                    .ashlar(
                            "store add named %s --no-key --save-kit %s.kit"
                                    .formatted(store, store));
            ApiClient tenant = api.client("tenant", Role.VOLUMES, "d", Quota.NONE);
            api.createWithSnapshot("db");
            SampleBackups.createOwned(
                    store, new ClusterId(new UUID(9, 9)), BackupOwner.TENANT, "foreign");
            assertHidesPaths(
                    "belong to another cluster",
                    tenant.await(tenant.send("POST " + backups + " {}").expect(202)));

            ClusterId own = ClusterAccess.over(api.cluster, Optional::empty).clusterId();
            SampleBackups.createOwned(store, own, BackupOwner.OPERATOR, "nightly");
            SampleBackups.createOwned(store, own, BackupOwner.TENANT, "mine");
            for (String name : List.of("foreign", "nightly")) {
                String delete = "DELETE " + backups + "/" + name;
                assertHidesPaths(
                        "only an administrator", tenant.await(tenant.send(delete).expect(202)));
                assertHidesPaths("succeeded", api.admin.await(api.admin.send(delete).expect(202)));
            }
            assertHidesPaths(
                    "succeeded",
                    tenant.await(tenant.send("DELETE " + backups + "/mine").expect(202)));
            assertEquals(
                    List.of(
                            "db@foreign token:admin",
                            "db@nightly token:admin",
                            "db@mine token:tenant"),
                    api.cluster.audit().stream()
                            .filter(entry -> entry.action().equals("backup.delete"))
                            .map(entry -> entry.subject() + " " + entry.actor())
                            .toList());
        }
    }

    @Test
    void aListOfSchedulesOrSelectorsReadsTheStoresOnce() throws IOException {
        try (TestApi api = api(Optional.empty())) {
            for (String name : List.of("a", "b", "c")) {
                for (String request :
                        List.of(
                                "volumes {'name':'%s','size':1048576}",
                                "backup-schedules {'volumes':['%s'],'store':'main','period':'1d'}",
                                "backup-selectors {'labels':{'tier':'%s'},'store':'main','period':'1d'}")) {
                    api.admin.send("POST /v1/" + request.formatted(name)).expect(201);
                }
            }
            for (String list : List.of("backup-schedules", "backup-selectors")) {
                var queries = api.cluster.on(Query.ListStores.class).before(_ -> {});
                JsonNode page = api.admin.send("GET /v1/" + list).expect(200);
                assertEquals(List.of("main", "main", "main"), page.findValuesAsString("store"));
                assertEquals(1, queries.seen(), list);
            }
        }
    }

    @Test
    void aVerificationIsRecordedInTheCluster() throws IOException {
        Path store = Files.createDirectory(directory.resolve("named"));
        SampleBackups.create(store, "monday").close();
        try (TestApi api = api(Optional.empty())) {
            CommandRunner commands = CommandRunner.on(api.cluster);
            commands.ashlar("store add named %s --no-key --save-kit %1$s.kit".formatted(store));
            commands.ashlar("backup verify");
            JsonNode stores = api.admin.send("GET /v1/backup-stores").expect(200);
            assertEquals(
                    1,
                    stores.findValues("lastVerified").stream().filter(JsonNode::isString).count());

            Files.write(store.resolve("db/backups/monday"), "ASHBACK1".getBytes(UTF_8));
            String verify = "POST " + BACKUPS.replace("main", "named") + "/monday/verify";
            api.admin.await(api.admin.send(verify).expect(202));
            JsonNode health = api.admin.send("GET /v1/health").expect(200);
            assertEquals("backup-damaged", health.at("/problems/0/kind").asString());
        }
    }

    private void assertHidesPaths(String expected, Object shown) {
        String text = shown.toString();
        assertTrue(text.contains(expected), text);
        assertFalse(text.contains(directory.toString()), text);
    }

    @Test
    void aStoreThatHangsDoesNotDelayAJobForAnother() throws Exception {
        Path volume = Files.createDirectories(directory.resolve("other/log"));
        try (TestApi api = api(Optional.empty());
                HangingFile _ = new HangingFile(volume.resolve("store.json"))) {
            SampleBackups.create(directory.resolve("main store"), "monday").close();
            JsonNode hung =
                    api.admin
                            .send("POST /v1/backup-stores/other/volumes/log/backups/monday/verify")
                            .expect(202);
            JsonNode next = api.admin.send("POST " + BACKUPS + "/monday/verify").expect(202);
            assertEquals("succeeded", api.admin.await(next).get("state").asString());
            assertEquals(
                    "running",
                    api.admin
                            .send("GET /v1/jobs/" + hung.get("id").asString())
                            .expect(200)
                            .get("state")
                            .asString());
        }
    }

    @Test
    void theAdviceForAHeldBackupHasNoPaths() throws IOException {
        Path key = Files.writeString(directory.resolve("backup.key"), "0123456789abcdef".repeat(4));
        try (TestApi api = api(Optional.of(key));
                Backups backups =
                        SampleBackups.create(
                                directory.resolve("main store"),
                                Optional.of(BackupKey.read(key)),
                                "monday")) {
            UUID id = new UUID(7, 7);
            backups.hold(backups.find("db", Optional.empty()), id, "a restore").close();
            assertHidesPaths(
                    "run 'ashlar backup release " + id + " --store <main> --key <key file>'",
                    api.admin.await(api.admin.send("DELETE " + BACKUPS + "/monday").expect(202)));
        }
    }

    @Test
    void theErrorOfAListingHasNoPaths() throws IOException {
        try (TestApi api = api(Optional.empty())) {
            Files.delete(directory.resolve("main store"));
            assertHidesPaths(
                    "there is no directory <main>: is", api.admin.send("GET " + BACKUPS).text());
        }
    }

    @Test
    void theFailureOfAScheduleHasNoPaths() throws IOException {
        try (TestApi api = api(Optional.empty())) {
            api.admin.send("POST /v1/volumes {'name':'db','size':1048576}").expect(201);
            long job =
                    api.admin
                            .send(
                                    "POST /v1/backup-schedules {'volumes':['db'],'period':'1h','store':'main'}")
                            .expect(201)
                            .get("id")
                            .asLong();
            String failure = "cannot read %s/runner.key, or s3://vault/a".formatted(directory);
            Stream.of(
                            new Command.RegisterRunner(1, "r1"),
                            new Command.StartJob(job, 0, 1, System.currentTimeMillis()),
                            new Command.EndJob(job, 1, false, failure))
                    .forEach(command ->
                            assertEquals(new Answer.Done(), api.cluster.submit(command)));
            assertHidesPaths(
                    "cannot read <path>, or <path>",
                    api.admin.send("GET /v1/backup-schedules").text());
        }
    }

    @Test
    void aDrillIsScheduledAndRequestedAndItsFailureHasNoPaths() throws IOException {
        try (TestApi api = api(Optional.empty())) {
            api.admin.send("POST /v1/volumes {'name':'db','size':1048576}").expect(201);
            JsonNode schedule =
                    api.admin
                            .send(
                                    "POST /v1/backup-schedules {'volumes':['db'],'period':'1h','store':'main','drillPeriod':'7d'}")
                            .expect(201);
            assertEquals("1w", schedule.at("/drill/period").asString());
            long job = schedule.get("id").asLong();
            Stream.of(
                            new Command.RegisterRunner(1, "r1"),
                            new Command.StartJob(job, 0, 1, System.currentTimeMillis()),
                            new Command.EndJob(job, 1, true, ""))
                    .forEach(api.cluster::submit);

            JsonNode requested =
                    api.admin.send("POST /v1/backup-schedules/" + job + "/drill").expect(202);
            while (!((Answer.Drills) api.cluster.ask(new Query.ListDrills(List.of())))
                    .drills()
                    .getFirst()
                    .state()
                    .requested()) {
                assertEquals(
                        "running",
                        api.admin
                                .send("GET /v1/jobs/" + requested.get("id").asString())
                                .expect(200)
                                .get("state")
                                .asString());
            }
            api.cluster.submit(new Command.StartDrill(new DrillRun(job, 1, 1)));
            api.cluster.submit(
                    new Command.EndDrill(
                            new DrillRun(job, 1, 1),
                            "cannot read %s/runner.key".formatted(directory),
                            false));

            JsonNode ended = api.admin.await(requested);
            assertEquals("failed", ended.get("state").asString());
            assertHidesPaths("cannot read <path>", ended);
            assertHidesPaths(
                    "cannot read <path>", api.admin.send("GET /v1/backup-schedules").text());
        }
    }
}
