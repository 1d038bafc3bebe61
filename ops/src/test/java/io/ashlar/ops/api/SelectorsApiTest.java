package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class SelectorsApiTest {
    private static final String SET =
            "POST /v1/backup-selectors {'labels':{'tier':'gold'},'store':'main','period':'1d','keep':{'daily':7},'drillPeriod':'1w'}";

    @Test
    void aCloneSaysThatItLacksItsParentsLabels(@TempDir Path store) {
        try (TestApi api = new TestApi(store)) {
            api.createWithSnapshot("db");
            api.admin.send("PATCH /v1/volumes/db/labels {'set':{'tier':'gold'}}").expect(200);

            assertTrue(
                    api.admin
                            .send("POST /v1/volumes/db/clone {'name':'a'}")
                            .expect(201)
                            .has("warning"));
            assertFalse(
                    api.admin
                            .send(
                                    "POST /v1/volumes/db/snapshots/s/clone {'name':'b','labels':{'tier':'test'}}")
                            .expect(201)
                            .has("warning"));
        }
    }

    @Test
    void omittedFieldsStayUntilTheyAreCleared(@TempDir Path store) {
        try (TestApi api = new TestApi(store)) {
            api.createWithSnapshot("db");
            for (String target :
                    List.of("schedules {'volumes':['db']", "selectors {'labels':{'a':'b'}")) {
                String set = "POST /v1/backup-" + target + ",'store':'main','period':'1d',";
                api.admin.send(set + "'at':'02:30','keep':{'daily':7,'monthly':12}}").expect(201);

                JsonNode changed =
                        api.admin
                                .send(set + "'keep':{'last':3,'daily':0},'drillPeriod':'off'}")
                                .expect(201);

                assertEquals("02:30", changed.get("at").asString());
                assertEquals("{\"last\":3,\"monthly\":12}", changed.get("keep").toString());
            }
        }
    }

    @Test
    void aTenantCannotDisplaceTheOperatorsBackupsWithExtraRuns(@TempDir Path store) {
        try (TestApi api = new TestApi(store)) {
            ApiClient tenant = api.client("tenant", Role.VOLUMES, "a-", Quota.NONE);
            api.createWithSnapshot("a-db");
            api.cluster.submit(new Command.RegisterRunner(1, "runner"));
            JsonNode schedule =
                    api.admin
                            .send(
                                    "POST /v1/backup-schedules {'volumes':['a-db'],'store':'main','period':'1d','keep':{'last':3}}")
                            .expect(201);

            JsonNode job =
                    tenant.await(
                            tenant.send("POST /v1/backup-schedules/" + schedule.get("id") + "/run")
                                    .expect(202));

            assertEquals("DENIED", job.at("/error/code").asString(), job::toString);
        }
    }

    @Test
    void aTenantsVolumeGetsTheOperatorsScheduleAndKeepsIt(@TempDir Path store) {
        try (TestApi api = new TestApi(store)) {
            ApiClient tenant = api.client("tenant", Role.VOLUMES, "a-", Quota.NONE);
            JsonNode selector = api.admin.send(SET).expect(201);
            String path = "/v1/backup-selectors/" + selector.get("id");
            assertEquals(selector, api.admin.send(SET).expect(201));
            assertEquals("1w", selector.get("drillPeriod").asString());
            assertJobFails(api, path, "no volume has the labels tier=gold");

            tenant.send("POST /v1/volumes {'name':'a-db','size':1048576,'labels':{'tier':'gold'}}")
                    .expect(201);
            assertJobFails(api, path, "no runner is alive");
            assertEquals(
                    1,
                    api.admin
                            .send("GET /v1/backup-selectors")
                            .expect(200)
                            .at("/items/0/volumes/scheduled")
                            .asInt());
            JsonNode schedule = tenant.send("GET /v1/backup-schedules").expect(200).at("/items/0");
            assertEquals(7, schedule.at("/keep/daily").asInt());

            tenant.send("DELETE /v1/backup-schedules/" + schedule.get("id")).expect(409);
            tenant.send("PATCH /v1/volumes/a-db/labels {'remove':['tier']}").expect(403);
            tenant.send(
                            "POST /v1/backup-schedules {'volumes':['a-db'],'store':'main','period':'52w'}")
                    .expect(403);

            api.admin.send("DELETE /v1/snapshot-selectors/" + selector.get("id")).expect(404);
            api.admin.send("DELETE " + path).expect(204);
            assertEquals(
                    0, api.admin.send("GET /v1/backup-selectors").expect(200).get("items").size());
        }
    }

    private static void assertJobFails(TestApi api, String selector, String reason) {
        String job =
                api.admin.await(api.admin.send("POST " + selector + "/run").expect(202)).toString();
        assertTrue(job.contains(reason), job);
    }

    @Test
    void aSnapshotSelectorIsChangedInPlaceAndNeedsALabel(@TempDir Path store) {
        try (TestApi api = new TestApi(store)) {
            String set =
                    "POST /v1/snapshot-selectors {'labels':{%s},'period':'1h','at':'02:30','keep':%s}";
            api.admin.send(set.formatted("", 1)).expect(400);
            api.admin.send(set.formatted("'a':'b'", 1)).expect(201);
            JsonNode changed = api.admin.send(set.formatted("'a':'b'", 24)).expect(201);

            assertEquals(24, changed.get("keep").asInt());
            assertEquals("02:30", changed.get("at").asString());
            assertEquals(
                    List.of(changed),
                    api.admin
                            .send("GET /v1/snapshot-selectors")
                            .expect(200)
                            .get("items")
                            .valueStream()
                            .toList());
        }
    }
}
