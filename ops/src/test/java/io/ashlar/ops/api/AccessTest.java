package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
     * (viewer with a prefix), v (viewer), P (volumes with a prefix), V (volumes), R (replication)
     * and A (admin). In a body, VOLUME stands for a volume's name.
     */
    private static final String ROUTES =
            """
            getCluster pvPVA
            getHealth vVA
            getToken pvPVA
            listVolumes pvPVA
            createVolume PVA {'name':'VOLUME','size':1}
            getVolume pvPVA
            deleteVolume PVA
            setDeleteProtection PVA {'enabled':false}
            listDeletedVolumes pvPVA
            undeleteVolume PVA {}
            purgeVolume A
            getPlacement pvPVA
            getSpace pvPVA
            getVolumeSpace pvPVA
            explainVolume vVA
            describeVolumeSettings pvPVA
            changePolicy PVA {}
            changeLabels PVA {}
            growVolume PVA {'size':512}
            renameVolume PVA {'name':'a-new'}
            handOverVolume PVA {}
            flattenVolume PVA
            listSnapshots pvPVA
            createSnapshot PVA {'name':'n'}
            createSnapshotGroup PVA {'volumes':['a-none','VOLUME'],'name':'n'}
            getSnapshot pvPVA
            deleteSnapshot PVA
            cloneSnapshot PVA {'name':'a-new'}
            revertVolume PVA
            listPublications pvPVA
            publishVolume PVA {'node':'n'}
            unpublishVolume PVA
            listHostKeys pvPVA
            createHostKey PVA {'host':'nqn.s'}
            getHostKey PVA
            rotateHostKey PVA
            confirmHostKey PVA
            removeHostKey PVA
            listBackupStores pvPVA
            listBackups pvPVA
            createBackup PVA {}
            deleteBackup PVA
            verifyBackup PVA
            restoreBackup PVA {'to':'a-new'}
            listSources vVA
            importVolume A {'name':'a-new','address':'invalid'}
            getRewrite pvPVA
            finishRewrite PVA
            undoRewrite PVA
            listSnapshotSchedules pvPVA
            scheduleSnapshots PVA {'volumes':['VOLUME'],'period':'1h','keep':1}
            unscheduleSnapshots PVA
            listBackupSchedules pvPVA
            scheduleBackups PVA {'volumes':['VOLUME'],'store':'main','period':'1h'}
            unscheduleBackups PVA
            runBackupSchedule PVA
            listSnapshotSelectors vVA
            setSnapshotSelector A {'labels':{'a':'b'},'period':'1h','keep':1}
            removeSnapshotSelector A
            listBackupSelectors vVA
            setBackupSelector A {'labels':{'a':'b'},'store':'main','period':'1h'}
            removeBackupSelector A
            runBackupSelector A
            drillBackupSchedule PVA
            listServers vVA
            getServer vVA
            removeServer A
            drainServer A {'draining':false}
            enterMaintenance A {'period':'8d'}
            exitMaintenance A {'noWait':true}
            removeDevice A
            drainDevice A {'draining':false}
            setDeviceClass A {'deviceClass':'ssd'}
            listEvents pvPVA
            streamEvents pvPVA
            listJobs pvPVA
            getJob pvPVA
            getRates pvPVA
            listStoredVolumes pvPVA
            listRemotes vVA
            setRemote A {}
            removeRemote A
            listOffers R
            exchangePoint R {'id':'00000000-0000-0000-0000-000000000001','cluster':'x','role':'replica','lagMillis':0,'action':'status','point':0,'lastBytes':0,'lastMillis':0,'generation':0}
            listPointChanges R {'id':'00000000-0000-0000-0000-000000000001','volume':0,'offset':0}
            readPoint R {'id':'00000000-0000-0000-0000-000000000001','volume':0,'ranges':[]}
            listReplications pvPVA
            createReplication PVA {'name':'a-new','remote':'s','volumes':['VOLUME']}
            getReplication pvPVA
            changeReplication PVA {}
            addToReplication PVA {'volumes':['VOLUME']}
            exchangeSettings R {'id':'00000000-0000-0000-0000-000000000001','periodSeconds':30}
            deleteReplication PVA
            demoteReplication PVA
            promoteReplication PVA {}
            rejoinReplication PVA
            testReplication PVA {}
            setCompression PVA {'compression':'off'}
            getPublication pvPVA
            getBackup pvPVA
            getSnapshotSchedule pvPVA
            getBackupSchedule pvPVA
            getSnapshotSelector vVA
            getBackupSelector vVA
            unpublishAll PVA
            cloneVolume PVA {'name':'a-new'}
            getCapacity pvPVA
            findSnapshots pvPVA
            getSnapshotGroup pvPVA
            changeSnapshotLabels PVA {}
            cancelJob PVA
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
        assertEquals(47, naming.size());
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
