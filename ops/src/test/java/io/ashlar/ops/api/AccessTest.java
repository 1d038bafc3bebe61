package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tries every kind of token against every route, and a prefixed token against other volumes. */
class AccessTest {

    /**
     * Every route: the kinds of token that may use it, and a well-formed body. The kinds are p
     * (viewer with a prefix), v (viewer), P (volumes with a prefix), V (volumes), O (operator), R
     * (replication) and A (admin). In a body, VOLUME stands for a volume's name.
     */
    private static final String ROUTES =
            """
            getCluster pvPVOA
            getHealth vVOA
            getToken pvPVOA
            listVolumes pvPVOA
            createVolume PVOA {'name':'VOLUME','size':1}
            getVolume pvPVOA
            deleteVolume PVOA
            setDeleteProtection PVOA {'enabled':false}
            listDeletedVolumes pvPVOA
            undeleteVolume PVOA {}
            purgeVolume A
            getPlacement pvPVOA
            getSpace pvPVOA
            getVolumeSpace pvPVOA
            explainVolume vVOA
            describeVolumeSettings pvPVOA
            changePolicy PVOA {}
            changeLabels PVOA {}
            growVolume PVOA {'size':512}
            renameVolume PVOA {'name':'a-new'}
            handOverVolume PVOA {}
            flattenVolume PVOA
            listSnapshots pvPVOA
            createSnapshot PVOA {'name':'n'}
            createSnapshotGroup PVOA {'volumes':['a-none','VOLUME'],'name':'n'}
            getSnapshot pvPVOA
            deleteSnapshot PVOA
            cloneSnapshot PVOA {'name':'a-new'}
            revertVolume PVOA
            listPublications pvPVOA
            publishVolume PVOA {'node':'n'}
            unpublishVolume PVOA
            listHostKeys pvPVOA
            createHostKey PVOA {'host':'nqn.s'}
            getHostKey PVOA
            rotateHostKey PVOA
            confirmHostKey PVOA
            removeHostKey PVOA
            listBackupStores pvPVOA
            listBackups pvPVOA
            createBackup PVOA {}
            deleteBackup PVOA
            verifyBackup PVOA
            restoreBackup PVOA {'to':'a-new'}
            listSources vVOA
            importVolume A {'name':'a-new','address':'invalid'}
            getRewrite pvPVOA
            finishRewrite PVOA
            undoRewrite PVOA
            listSnapshotSchedules pvPVOA
            scheduleSnapshots PVOA {'volumes':['VOLUME'],'period':'1h','keep':1}
            unscheduleSnapshots PVOA
            listBackupSchedules pvPVOA
            scheduleBackups PVOA {'volumes':['VOLUME'],'store':'main','period':'1h'}
            unscheduleBackups PVOA
            runBackupSchedule PVOA
            listSnapshotSelectors vVOA
            setSnapshotSelector A {'labels':{'a':'b'},'period':'1h','keep':1}
            removeSnapshotSelector A
            listBackupSelectors vVOA
            setBackupSelector A {'labels':{'a':'b'},'store':'main','period':'1h'}
            removeBackupSelector A
            runBackupSelector A
            drillBackupSchedule PVOA
            listServers vVOA
            getServer vVOA
            removeServer A
            drainServer OA {'draining':false}
            evacuateServer OA
            enterMaintenance OA {'period':'8d'}
            exitMaintenance OA {'noWait':true}
            removeDevice A
            drainDevice OA {'draining':false}
            evacuateDevice OA
            setDeviceClass OA {'deviceClass':'ssd'}
            listEvents pvPVOA
            streamEvents pvPVOA
            listAuditRecords vVOA
            listJobs pvPVOA
            getJob pvPVOA
            getRates pvPVOA
            getHistory vVOA
            getVolumeHistory pvPVOA
            listStoredVolumes pvPVOA
            listRemotes vVOA
            setRemote A {}
            removeRemote A
            listOffers R
            exchangePoint R {'id':'00000000-0000-0000-0000-000000000001','cluster':'x','role':'replica','lagMillis':0,'action':'status','point':0,'lastBytes':0,'lastMillis':0,'generation':0}
            listPointChanges R {'id':'00000000-0000-0000-0000-000000000001','volume':0,'offset':0}
            readPoint R {'id':'00000000-0000-0000-0000-000000000001','volume':0,'ranges':[]}
            listReplications pvPVOA
            createReplication PVOA {'name':'a-new','remote':'s','volumes':['VOLUME']}
            getReplication pvPVOA
            changeReplication PVOA {}
            addToReplication PVOA {'volumes':['VOLUME']}
            exchangeSettings R {'id':'00000000-0000-0000-0000-000000000001','periodSeconds':30}
            deleteReplication PVOA
            demoteReplication PVOA
            promoteReplication PVOA {}
            rejoinReplication PVOA
            testReplication PVOA {}
            setCompression PVOA {'compression':'off'}
            getPublication pvPVOA
            getBackup pvPVOA
            getSnapshotSchedule pvPVOA
            getBackupSchedule pvPVOA
            getSnapshotSelector vVOA
            getBackupSelector vVOA
            unpublishAll PVOA
            cloneVolume PVOA {'name':'a-new'}
            getCapacity pvPVOA
            getUndeletePeriod pvPVOA
            getSafety vVOA
            findSnapshots pvPVOA
            getSnapshotGroup pvPVOA
            changeSnapshotLabels PVOA {}
            cancelJob PVOA
            """;

    private record Probe(String id, String allowed, String template) {

        String on(String volume) {
            return template.replace("{volume}", volume).replace("VOLUME", volume);
        }
    }

    @AutoClose private final TestApi api;
    private final ApiClient tenant;

    AccessTest(@TempDir Path store) {
        api = new TestApi(store);
        tenant = api.client("tenant", Role.VOLUMES, "a-", Quota.NONE);
    }

    /** Joins the table with the served OpenAPI file, and fails if either lacks a route. */
    private List<Probe> probes() {
        Map<String, String[]> rows =
                ROUTES.lines()
                        .map(line -> line.split(" ", 3))
                        .collect(Collectors.toMap(row -> row[0], row -> row));
        List<Probe> probes = new ArrayList<>();
        for (var path :
                api.anonymous().send("GET /openapi.json").expect(200).get("paths").properties()) {
            for (var method : path.getValue().properties()) {
                String id = method.getValue().get("operationId").asString();
                String[] row = Objects.requireNonNull(rows.remove(id), id + " is not in the table");
                String target =
                        path.getKey()
                                .replaceAll("\\{(snapshot|backup|node|host|remote)}", "s")
                                .replaceAll(
                                        "\\{(job|device)}",
                                        MemoryCluster.deviceId(1).value().toString())
                                .replace("{store}", "main")
                                .replace("{replication}", "{volume}")
                                .replaceAll("\\{(schedule|selector|group|point|id)}", "999")
                                .replace("{server}", "server-1")
                                .replace(
                                        "/stream",
                                        "/stream?after=invalid"); // a stream would not end
                probes.add(
                        new Probe(
                                id,
                                row[1],
                                method.getKey().toUpperCase(Locale.ROOT)
                                        + " "
                                        + target
                                        + " "
                                        + (row.length > 2 ? row[2] : "")));
            }
        }
        assertEquals(Set.of(), rows.keySet());
        return probes;
    }

    @Test
    void aTenantCannotPassItsVolumeOffAsAKubernetesClaim() {
        String labels = "{'csi.ashlar.io/claim':'orders'}";
        tenant.send("POST /v1/volumes {'name':'a-1','size':512,'labels':" + labels + "}")
                .expect(403);
        tenant.send("POST /v1/volumes {'name':'a-1','size':512}").expect(201);
        tenant.send("POST /v1/volumes/a-1/snapshots/s/clone {'name':'a-2','labels':" + labels + "}")
                .expect(403);
        tenant.send("PATCH /v1/volumes/a-1/labels {'set':" + labels + "}").expect(403);
        api.admin.send("PATCH /v1/volumes/a-1/labels {'set':" + labels + "}").expect(200);
        tenant.send("PATCH /v1/volumes/a-1/labels {'remove':['csi.ashlar.io/claim']}").expect(403);
    }

    @Test
    void eachKindOfTokenMayUseExactlyItsRoutes() {
        Map<String, ApiClient> clients =
                Map.of(
                        "p",
                        api.client("p", Role.VIEWER, "a-", Quota.NONE),
                        "v",
                        api.client("v", Role.VIEWER, "", Quota.NONE),
                        "P",
                        tenant,
                        "R",
                        api.client("r", Role.REPLICATION, RemoteRow.tokenPrefix("dr"), Quota.NONE),
                        "V",
                        api.client("volumes", Role.VOLUMES, "", Quota.NONE),
                        "O",
                        api.client("operator", Role.OPERATOR, "", Quota.NONE),
                        "A",
                        api.admin);
        for (Probe probe : probes()) {
            clients.forEach((kind, client) -> {
                ApiClient.Reply reply = client.send(probe.on("a-missing"));
                String context = probe.id + " by " + kind + ": " + reply.text();
                boolean aboutAnUnknownId =
                        probe.id.matches("unschedule.*|undeleteVolume|removeHostKey")
                                && kind.equals("P");
                assertEquals(
                        !probe.allowed.contains(kind),
                        reply.status() == 403 && !aboutAnUnknownId,
                        context);
                assertTrue(reply.status() < 500 && reply.status() != 401, context);
            });
        }
    }

    private static List<AuditEntry> changes(TestApi of) {
        return of.cluster.audit().stream()
                .filter(entry ->
                        entry.result().equals(AuditEntry.OK)
                                && !entry.action().equals("api.sign-in"))
                .toList();
    }

    @Test
    void everyRouteThatChangesSomethingLeavesOneRecordAlsoIfItIsRepeated(@TempDir Path store) {
        List<String> recorded = new ArrayList<>();
        for (Probe probe : probes()) {
            try (TestApi fresh = new TestApi(store)) {
                fresh.createWithSnapshot("a-1");
                String request =
                        probe.id.equals("createVolume")
                                ? probe.on("a-2").replace(":1}", ":512}")
                                : probe.on("a-1");
                ApiClient bob = fresh.client("bob", Role.ADMIN, "", Quota.NONE).withKey("key");
                List<TableRow> before = rows(fresh);
                int known = changes(fresh).size();
                int status = bob.send(request).status();
                boolean changed = !before.equals(rows(fresh));
                if (status != 202) {
                    bob.send(request);
                }
                List<AuditEntry> added = changes(fresh).stream().skip(known).toList();
                added.forEach(entry ->
                        assertEquals(
                                "token:bob 127.0.0.1",
                                entry.actor() + " " + entry.source(),
                                probe.id));
                if (status == 202) { // a job goes on to make changes of its own
                    assertEquals("job.start", added.getFirst().action(), probe.id);
                } else if (changed || !added.isEmpty()) {
                    // A clone of a volume needs a snapshot, which is deleted again.
                    assertEquals(
                            probe.id.equals("cloneVolume") ? 3 : 1, added.size(), probe.id + added);
                }
                added.forEach(_ -> recorded.add(probe.id));
            }
        }
        assertTrue(
                recorded.containsAll(
                        List.of("createVolume", "deleteSnapshot", "publishVolume", "createBackup")),
                recorded::toString);
    }

    private static List<TableRow> rows(TestApi of) {
        return of.cluster
                .ask(new Query.CopyTables(new UUID(1, 1), 0), Answer.TablePart.class)
                .rows();
    }

    @Test
    void signInsAndRefusalsAreRecordedWithoutSecrets() {
        for (int i = 0; i < 3; i++) {
            tenant.with("Authorization", "Bearer ashlar_secret")
                    .send("GET /v1/ashlar_secret")
                    .expect(401);
            tenant.send("DELETE /v1/volumes/b-1").expect(403);
        }
        List<String> expected =
                List.of(
                        "anonymous api.sign-in  DENIED",
                        "token:tenant api.request DELETE /v1/volumes/b-1 DENIED",
                        "token:tenant api.sign-in tenant ok");
        assertEquals(
                expected,
                Polling.until(
                        Duration.ofMinutes(1),
                        () ->
                                api.cluster.audit().stream()
                                        .filter(one -> one.action().startsWith("api."))
                                        .map(one ->
                                                String.join(
                                                        " ",
                                                        one.actor(),
                                                        one.action(),
                                                        one.subject(),
                                                        one.result()))
                                        .sorted()
                                        .toList(),
                        expected::equals));
        assertEquals(
                List.of("api.request", "api.sign-in"),
                api.admin.list("/v1/audit?actor=tenant&limit=1", "action").stream()
                        .sorted()
                        .toList());
    }

    @Test
    void noRouteWorksWithoutAValidToken() {
        for (Probe probe : probes()) {
            api.anonymous()
                    .send(probe.on("a-1"))
                    .expectProblem(401, "DENIED", "Authorization: Bearer");
        }
        ApiClient stranger = tenant.with("Authorization", "Bearer ashlar_wrong");
        stranger.send("GET /v1/volumes").expectProblem(401, "DENIED", "unknown");
        stranger.send("GET /console/state.json").expect(401);
        api.anonymous().send("GET /healthz").expect(200);
        assertEquals(200, api.anonymous().send("GET /console/").status());
    }

    @Test
    void theConsolesClusterStateIsOnlyForTokensWithoutAPrefix() {
        tenant.send("GET /console/state.json").expectProblem(403, "DENIED", "without a prefix");
        api.admin.send("GET /console/state.json").expect(200);
    }

    @Test
    void aVolumeOutsideThePrefixIsRefusedAlikeWhetherItExistsOrNot() {
        api.createWithSnapshot("b-secret");
        List<NewsRow> before = api.cluster.events();
        List<Probe> naming =
                probes().stream()
                        .filter(probe -> probe.allowed.contains("P"))
                        .filter(probe -> !probe.on("x").equals(probe.on("y")))
                        .toList();
        assertEquals(48, naming.size());
        for (Probe probe : naming) {
            ApiClient.Reply reply = tenant.send(probe.on("b-secret"));
            reply.expectProblem(403, "DENIED", "start with 'a-'");
            assertEquals(tenant.send(probe.on("b-missing")).text(), reply.text());
        }
        assertEquals(before, api.cluster.events());
    }

    @Test
    void dataCannotLeaveThePrefixByCloneRenameOrRestore() {
        api.createWithSnapshot("a-1");
        for (String request :
                List.of(
                        "POST /v1/volumes/a-1/snapshots/s/clone {'name':'b-1'}",
                        "POST /v1/volumes/a-1/rename {'name':'b-1'}",
                        "POST /v1/backup-stores/main/volumes/a-1/backups/s/restore {'to':'b-1'}",
                        "GET /v1/events?volume=b-1",
                        "GET /v1/events/stream?volume=b-1")) {
            tenant.send(request).expectProblem(403, "DENIED", "start with 'a-'");
        }
        tenant.send("GET /v1/backup-stores/main/volumes/a-1%2F..%2Fb-1/backups")
                .expectProblem(400, "INVALID", "volume name");
        assertEquals(List.of("a-1"), api.cluster.volumes());
    }

    @Test
    void noListEventOrErrorNamesAVolumeOutsideThePrefix() {
        api.createWithSnapshot("a-1", "a-2", "b-secret", "b-secret-2");
        api.admin
                .send("POST /v1/volumes/b-secret/snapshots/s/clone {'name':'a-clone'}")
                .expect(201);
        api.admin
                .send("POST /v1/volumes/a-1/snapshots/s/clone {'name':'b-secret-clone'}")
                .expect(201);
        api.admin.send("POST /v1/volumes/b-secret-2/rename {'name':'a-came'}").expect(200);
        api.admin.send("POST /v1/volumes/a-2/rename {'name':'b-secret-left'}").expect(200);
        api.admin
                .send("POST /v1/snapshot-groups {'volumes':['a-1','b-secret'],'name':'g'}")
                .expect(201);
        String both = "'volumes':['a-1','b-secret'],'period':'1h'";
        JsonNode snapshots =
                api.admin.send("POST /v1/snapshot-schedules {" + both + ",'keep':1}").expect(201);
        JsonNode backups =
                api.admin
                        .send("POST /v1/backup-schedules {" + both + ",'store':'main'}")
                        .expect(201);
        JsonNode job = api.admin.send("POST /v1/volumes/b-secret/flatten").expect(202);

        List<String> requests = new ArrayList<>();
        probes().stream()
                .filter(probe -> probe.template.startsWith("GET"))
                .forEach(probe ->
                        Stream.of("a-1", "a-2", "a-clone", "a-came")
                                .forEach(name -> requests.add(probe.on(name))));
        requests.addAll(
                List.of(
                        "GET /v1/volumes?prefix=b",
                        "GET /v1/volumes?search=secret",
                        "GET /v1/volumes?sort=used",
                        "GET /v1/volumes?parent=a-1",
                        "GET /v1/events?newestFirst=true",
                        "GET /v1/snapshot-schedules/" + snapshots.get("id"),
                        "GET /v1/backup-schedules/" + backups.get("id"),
                        "GET /v1/jobs/" + job.get("id").asString(),
                        "DELETE /v1/snapshot-schedules/" + snapshots.get("id"),
                        "DELETE /v1/backup-schedules/" + backups.get("id"),
                        "POST /v1/backup-schedules/" + backups.get("id") + "/run",
                        "POST /v1/backup-schedules/" + backups.get("id") + "/drill",
                        "POST /v1/volumes/a-1/rename {'name':'a-3'}",
                        "DELETE /v1/volumes/a-1",
                        "DELETE /v1/volumes/a-1/snapshots/s",
                        "GET /v1/events?limit=500"));
        for (String request : requests) {
            String text = tenant.send(request).text();
            assertFalse(text.contains("secret"), request + ": " + text);
        }
        assertEquals(1, api.admin.list("/v1/snapshot-schedules").size());
        assertEquals(1, api.admin.list("/v1/backup-schedules").size());
        assertEquals(3, tenant.list("/v1/volumes?limit=1&prefix=a").size());
        assertTrue(tenant.list("/v1/events", "volume").contains("a-clone"));
    }

    @Test
    void onlyAnAdministratorRemovesAScheduleWhoseStoreIsNotOffered() {
        api.createWithSnapshot("a-1");
        BackupTask vault = new BackupTask("/vault", "", BackupTask.Keep.ALL);
        api.cluster.schedule("1d", vault, 0, "a-1");
        String remove = "DELETE /v1/backup-schedules/";
        String operators = tenant.list("/v1/backup-schedules", "id").getFirst();
        JsonNode own =
                tenant.send(
                                "POST /v1/backup-schedules {'volumes':['a-1'],'period':'1h','store':'main'}")
                        .expect(201);

        tenant.send(remove + operators).expectProblem(403, "DENIED", "does not offer");
        for (int attempt = 0; attempt < 2; attempt++) {
            tenant.withKey("k").send(remove + own.get("id")).expect(204);
        }
        assertEquals(List.of(operators), api.admin.list("/v1/backup-schedules", "id"));
        api.admin.send(remove + operators).expect(204);
    }

    @Test
    void aQuotaLimitsCreationGrowthAndClones() {
        ApiClient limited = api.client("limited", Role.VOLUMES, "q-", new Quota(2 << 20, 5));
        api.createWithSnapshot("q-1", "q-2");
        for (String request :
                List.of(
                        "POST /v1/volumes {'name':'q-3','size':512}",
                        "POST /v1/volumes/q-1/grow {'size':2097152}",
                        "POST /v1/volumes/q-1/snapshots/s/clone {'name':'q-3'}")) {
            limited.send(request).expectProblem(403, "OVER_QUOTA", "");
        }
        limited.send("POST /v1/replications {'name':'q-g','remote':'r','volumes':['q-1']}")
                .expectProblem(403, "DENIED", "quota");
        assertEquals(2 << 20, limited.send("GET /v1/token").expect(200).get("usedBytes").asLong());
    }

    @Test
    void aRevokedTokenChangesNothingEvenBeforeTheInstanceKnows() {
        tenant.send("GET /v1/token").expect(200);
        api.cluster.submit(new Command.RevokeToken("tenant"));

        int status = tenant.send("POST /v1/volumes {'name':'a-1','size':512}").status();

        assertTrue(status == 401 || status == 403, "status " + status);
        assertEquals(List.of(), api.cluster.volumes());
    }

    @Test
    void aTenantCannotEndAnAdministratorsBackups() {
        api.createWithSnapshot("a-1");
        String set = "POST /v1/backup-schedules {'volumes':['a-1'],'period':'1h','store':'main'}";
        String remove =
                "DELETE /v1/backup-schedules/"
                        + api.admin.withKey("k").send(set).expect(201).get("id");
        String backup = "DELETE /v1/backup-stores/main/volumes/a-1/backups/2026-12-29T08-30-17Z";

        for (String request :
                List.of(set, set.replace("}", ",'drillPeriod':'7d'}"), remove, backup)) {
            tenant.send(request).expectProblem(403, "DENIED", "administrator");
        }
        tenant.await(tenant.send(backup + "-e4c571b0").expect(202));

        api.admin.send(remove).expect(204);
        tenant.send("DELETE /v1/backup-schedules/" + tenant.send(set).expect(201).get("id"))
                .expect(204);
    }
}
