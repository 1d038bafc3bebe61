package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.LoadSum;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The requests that the API has for its console. */
class ConsoleRoutesTest {

    @AutoClose private final TestApi api;
    private final ApiClient tenant;
    private final Path store;

    ConsoleRoutesTest(@TempDir Path store) {
        this.store = store;
        api = new TestApi(store);
        tenant = api.client("tenant", Role.VIEWER, "a-", Quota.NONE);
    }

    @Test
    void volumesAreSortedAndSearchedAcrossPages() {
        api.createWithSnapshot("a-1", "a-2");
        api.admin
                .send(
                        "POST /v1/volumes/a-1/snapshots/s/clone {'name':'b-1','size':4194304,'labels':{'team':'Web'}}")
                .expect(201);
        api.admin.send("POST /v1/volumes {'name':'a-3','size':2097152}").expect(201);
        Map.of(
                        "sort=size",
                        "b-1 a-3 a-1 a-2",
                        "sort=health",
                        "a-1 a-2 a-3 b-1",
                        "search=A-",
                        "a-1 a-2 a-3",
                        "search=1%20team%3Dweb",
                        "b-1",
                        "parent=a-1",
                        "b-1",
                        "sort=size&label=team",
                        "b-1")
                .forEach((query, names) ->
                        assertEquals(
                                names,
                                String.join(
                                        " ",
                                        api.admin.list("/v1/volumes?limit=1&" + query, "name")),
                                query));
        assertEquals(List.of("a-3", "a-1", "a-2"), tenant.list("/v1/volumes?sort=size", "name"));
        tenant.send("GET /v1/volumes?parent=b-1").expect(403);
        tenant.send("GET /v1/volumes?sort=age").expectProblem(400, "INVALID", "'sort' must be");
    }

    @Test
    void eventsAndJobsCanBeListedBackwards() {
        for (String name : List.of("a-1", "b-1", "a-2")) {
            api.createWithSnapshot(name);
            api.admin.await(api.admin.send("POST /v1/volumes/" + name + "/flatten").expect(202));
            api.cluster.pass(Duration.ofSeconds(1));
        }
        for (ApiClient client : List.of(api.admin, tenant)) {
            assertEquals(
                    client.list("/v1/events", "number").reversed(),
                    client.list("/v1/events?newestFirst=true&limit=2", "number"));
        }
        assertEquals(
                List.of("a-2", "b-1", "a-1"),
                api.admin.list("/v1/jobs?newestFirst=true&limit=2", "volume"));
    }

    @Test
    void aTenantSeesOnlyItsOwnRatesAndBackups() throws IOException {
        List<ServerReport.VolumeUse> rates = new ArrayList<>();
        for (String name : List.of("a-1", "b-1")) {
            Files.writeString(
                    Files.createDirectories(store.resolve(name + "/backups")).resolve("monday"),
                    "");
            rates.add(new ServerReport.VolumeUse(name, 1, 1, 1, 1, 1, 0, 4096));
        }
        Files.createDirectory(store.resolve("a-pruned"));
        api.cluster.report(1, rates);
        assertEquals(List.of("a-1"), tenant.list("/v1/backup-stores/main/volumes", "name"));
        assertEquals(
                List.of("a-1"),
                tenant.send("GET /v1/rates").expect(200).findValuesAsString("volume"));
        assertEquals(
                4096, tenant.send("GET /v1/rates").expect(200).findPath("copyLeftBytes").asInt());
    }

    @Test
    void theHistoryHasMeansAndATenantSeesOnlyItsOwnVolumes() {
        api.createWithSnapshot("a-1", "b-1");
        VolumeId own = api.cluster.volume("a-1").volume().id();
        LoadSum load = new LoadSum(600, 150, 6000, 0, 375_000, Optional.empty());
        String now = api.admin.send("GET /v1/history").expect(200).get("until").asString();
        long start = HistoryPeriod.DAY.start(Instant.parse(now).toEpochMilli());
        api.cluster.submit(
                new Command.RecordLoad(
                        new HistoryRow(start, 300, Map.of(), Map.of(own, load), false)),
                Answer.Done.class);

        JsonNode point =
                tenant.send("GET /v1/volumes/a-1/history?period=month").expect(200).at("/points/0");
        assertEquals(
                List.of(2.0, 0.5, 20.0, 0.5),
                Stream.of("reads", "writes", "readBytes", "waitMillis")
                        .map(name -> point.get(name).asDouble())
                        .toList());
        tenant.send("GET /v1/volumes/b-1/history").expect(403);
        api.admin.send("GET /v1/history?period=year").expect(400);
        api.admin.send("GET /v1/history?server=unknown").expect(404);
    }

    @Test
    void aLinkSignsInOnce() {
        Function<String, ApiClient.Reply> redeem =
                code -> api.anonymous().with("Ashlar-Sign-In", code).send("POST /console/sign-in");
        redeem.apply("none").expect(401);
        for (int start = 0; start < 2; start++) {
            String code = api.signInLink().replaceFirst(".*/", "");
            redeem.apply("wrong").expect(401);
            api.anonymous()
                    .with("Authorization", "Bearer " + redeem.apply(code).text())
                    .send("GET /v1/servers")
                    .expect(200);
            redeem.apply(code).expectProblem(401, "DENIED", "has been used");
        }
    }

    /** A browser sends another site's request with a token only after a successful preflight. */
    @Test
    void anotherSiteCannotSendAChange() {
        ApiClient site = api.anonymous().with("Origin", "https://other.example");
        site.with("Access-Control-Request-Method", "POST").send("OPTIONS /v1/volumes").expect(401);
        site.send("POST /v1/volumes {'name':'a-1','size':512}").expect(401);
    }
}
