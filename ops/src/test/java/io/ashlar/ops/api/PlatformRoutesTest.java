package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.TokenClient;
import io.ashlar.ops.volume.RevertReport;
import io.ashlar.ops.volume.SnapshotRevert;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What the drivers of virtual machine platforms need from the API. */
class PlatformRoutesTest {

    private static final String DISK = "/v1/volumes/a-1";

    @AutoClose private final TestApi api;
    private final ApiClient tenant;

    PlatformRoutesTest(@TempDir Path store) {
        api = new TestApi(store);
        tenant = api.client("tenant", Role.VOLUMES, "a-", Quota.NONE);
        api.createWithSnapshot("a-1", "b-1");
    }

    private ApiClient ifUnchanged() {
        return tenant.with(
                "If-Match",
                "\"other\", "
                        + tenant.send("GET " + DISK).headers().firstValue("ETag").orElseThrow());
    }

    @Test
    void anOutdatedEtagFailsEveryRequestExceptARepetition() {
        ApiClient conditional = ifUnchanged();
        for (int attempt = 0; attempt < 2; attempt++) {
            conditional.withKey("k").send("POST " + DISK + "/grow {'size':2097152}").expect(200);
        }
        for (String request :
                List.of(
                        "GET %s",
                        "DELETE %s?snapshots=true",
                        "PATCH %s/labels {}",
                        "PATCH %s/policy {'iops':500}",
                        "POST %s/rename {'name':'a-2'}",
                        "POST %s/snapshots {'name':'t'}",
                        "POST %s/snapshots/s/revert")) {
            conditional
                    .send(request.replace("%s", DISK))
                    .expectProblem(412, "CONFLICT", "has changed");
        }
        conditional.send("DELETE /v1/volumes/a-none").expect(404);
    }

    @Test
    void anEtagDoesNotMatchANewVolumeOfTheSameName() {
        ApiClient conditional = ifUnchanged();
        conditional.send("DELETE " + DISK + "?snapshots=true").expect(204);
        api.createWithSnapshot("a-1");
        conditional.send("DELETE " + DISK + "?snapshots=true").expect(412);
    }

    @Test
    void snapshotsAreListedAcrossVolumesByLabelIdAndGroup() {
        api.createWithSnapshot("a-10");
        ApiClient.Reply group =
                tenant.send("POST /v1/snapshot-groups {'volumes':['a-10','a-1'],'name':'g'}");
        tenant.send("PATCH " + DISK + "/snapshots/g/labels {'set':{'owner':'x'}}").expect(200);

        assertEquals(
                List.of("a-1", "a-1", "a-10", "a-10"),
                tenant.list("/v1/snapshots?limit=1", "volume"));
        assertEquals(List.of("s", "g"), tenant.list(DISK + "/snapshots", "name"));
        assertEquals(List.of("g"), tenant.list("/v1/snapshots?label=owner=x&limit=1", "name"));
        assertEquals(
                List.of("a-10"),
                tenant.list("/v1/snapshots?id=" + group.json().at("/snapshots/0/id"), "volume"));
        assertEquals(List.of("a-10", "a-1"), follow(group).findValuesAsString("volume"));
        assertEquals(List.of(), tenant.list("/v1/snapshots?prefix=b"));
        tenant.send(
                        "GET /v1/snapshots?cursor="
                                + Paging.page(List.of(), "b-1@0").next().orElseThrow())
                .expect(400);
    }

    private JsonNode follow(ApiClient.Reply created) {
        created.expect(201);
        return api.admin
                .send("GET " + created.headers().firstValue("Location").orElseThrow())
                .expect(200);
    }

    @Test
    void aVolumeIsFoundByIdAndNamesItsParent() {
        JsonNode clone =
                tenant.send("POST " + DISK + "/snapshots/s/clone {'name':'a-2'}").expect(201);
        String byId = "/v1/volumes?id=" + clone.get("id");
        tenant.send("POST " + DISK + "/rename {'name':'a-base'}").expect(200);
        assertEquals(List.of("a-base@s"), tenant.list(byId, "parent"));

        api.admin.send("POST /v1/volumes/a-2/rename {'name':'b-2'}").expect(200);
        assertEquals(List.of(), tenant.list(byId));
        assertEquals(List.of("b-2"), api.admin.list(byId, "name"));
        tenant.send("GET /v1/volumes?id=x").expect(400);
    }

    @Test
    void capacityCountsOneMirrorOfTheTokensVolumes() {
        JsonNode pool = tenant.send("GET /v1/capacity").expect(200);
        assertEquals(1 << 20, pool.get("provisionedBytes").asLong());
        assertFalse(pool.has("freeBytes"), "no device has reported");
        assertEquals(
                0,
                tenant.send("GET /v1/capacity?prefix=a-new-")
                        .expect(200)
                        .get("usedBytes")
                        .asLong());
        tenant.send("GET /v1/capacity?prefix=b-").expect(403);
        tenant.send("GET /v1/capacity?mirrors=0").expect(400);
    }

    @ParameterizedTest
    @CsvSource({"0,k,201", "1,k,201", "2,k,201", "1,new,201", "2,new,409"})
    void repeatingAnInterruptedCloneLeavesNoSnapshot(int commands, String key, int status) {
        String clone = "POST " + DISK + "/clone {'name':'a-2'}";
        var outage = api.cluster.on(Command.class).skipping(commands).loseRequest();
        tenant.withKey("k").send(clone).expect(503);
        outage.end();
        tenant.send("POST " + DISK + "/grow {'size':2097152}").expect(200);

        JsonNode answer = tenant.withKey(key).send(clone).expect(status);

        assertEquals(List.of("a-1", "a-2"), tenant.list("/v1/volumes", "name"));
        assertEquals(List.of("s"), tenant.list("/v1/snapshots", "name"));
        if (key.equals("new") && status == 201) {
            assertEquals(2 << 20, answer.get("size").asLong(), "it used the old snapshot");
        }
    }

    @Test
    void aRevertNeverDeletesItsOwnSourceAsThePreviousContent() {
        tenant.send("POST " + DISK + "/snapshots {'name':'until'}").expect(201);
        TokenRow token =
                api.cluster.ask(new Query.ListTokens(), Answer.Tokens.class).tokens().getFirst();
        TokenClient cluster = new TokenClient(api.cluster, Optional.empty(), token, "");
        for (String previous : List.of("a-1@s", "", "a-1@until")) {
            assertEquals(
                    "",
                    SnapshotRevert.deletePrevious(
                                    cluster,
                                    new RevertReport("a-1@s", 0, previous),
                                    Assertions::fail)
                            .before());
        }
        assertEquals(List.of("s"), tenant.list("/v1/snapshots", "name"));
    }

    @Test
    void publicationsAreReplacedAndRemovedInOneStep() {
        String all = DISK + "/publications";
        JsonNode kept = tenant.send("POST " + all + " {'node':'a','shared':true}").expect(201);
        tenant.send("POST " + all + " {'node':'dead','shared':true}").expect(201);

        assertEquals(
                kept,
                tenant.send("POST " + all + " {'node':'a','shared':true,'only':true}").expect(201));
        assertEquals(List.of("a"), tenant.list(all, "node"));
        tenant.send("POST " + all + " {'node':'b','only':true}").expect(201);
        assertEquals(List.of("b"), tenant.list(all, "node"));
        tenant.send("DELETE " + all + "/").expect(404); // an empty name must not mean all nodes
        tenant.send("DELETE " + all).expect(204);
        assertEquals(List.of(), tenant.list(all));
    }

    @Test
    void whatIsCreatedCanBeReadAgain() {
        for (String request :
                List.of(
                        "volumes/a-1/snapshots {'name':'t'}",
                        "snapshot-schedules {'volumes':['a-1'],'period':'1h','keep':1}",
                        "backup-schedules {'volumes':['a-1'],'period':'1h','store':'main'}",
                        "snapshot-selectors {'labels':{'a':'b'},'period':'1h','keep':1}",
                        "backup-selectors {'labels':{'a':'b'},'period':'1h','store':'main'}")) {
            ApiClient.Reply created = api.admin.send("POST /v1/" + request);
            assertEquals(created.json().get("id"), follow(created).get("id"));
        }
        assertEquals(
                tenant.send("POST " + DISK + "/publications {'node':'a/b'}").expect(201),
                tenant.send("GET " + DISK + "/publications/a%2Fb").expect(200));
        tenant.send("GET " + DISK + "/publications/other").expect(404);
    }

    @Test
    void compressionIsSetInheritedAndOverridden() {
        tenant.send("PUT " + DISK + "/compression {'compression':'lz4'}")
                .expectProblem(400, "INVALID", "zstd or off");
        ifUnchanged().send("PUT " + DISK + "/compression {'compression':'ZSTD'}").expect(200);
        tenant.send("POST " + DISK + "/snapshots/s/clone {'name':'a-2'}").expect(201);
        tenant.send("POST " + DISK + "/snapshots/s/clone {'name':'a-3','compression':'off'}")
                .expect(201);
        tenant.send("POST /v1/volumes {'name':'a-4','size':4096,'compression':'zstd'}").expect(201);
        assertEquals(
                List.of("zstd", "zstd", "off", "zstd"),
                tenant.list("/v1/volumes?limit=9", "compression"));
    }
}
