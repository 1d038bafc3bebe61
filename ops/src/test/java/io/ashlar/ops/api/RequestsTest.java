package io.ashlar.ops.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Chronicle;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Checks bad input, paging and the event stream. */
class RequestsTest {

    @AutoClose private final TestApi api;

    RequestsTest(@TempDir Path store) {
        api = new TestApi(store);
    }

    @Test
    void namesWhatIsWrongWithARequest() {
        api.createWithSnapshot("db");
        String cases =
                """
                line 1, column 9 | POST /v1/volumes {'name':
                Duplicate field | POST /v1/volumes {'name':'a','name':'b','size':512}
                exactly one JSON object | POST /v1/volumes {'name':'a','size':512} {}
                the body must be an object | POST /v1/volumes []
                the body must be an object | POST /v1/volumes null
                field 'Size' is unknown | POST /v1/volumes {'name':'a','Size':512}
                field 'size' is required | POST /v1/volumes {'name':'a','size':null}
                field 'size' must be a 64-bit integer | POST /v1/volumes {'name':'a','size':'512'}
                field 'size' must be a 64-bit integer | POST /v1/volumes {'name':'a','size':512.5}
                field 'size' must be a 64-bit integer | POST /v1/volumes {'name':'a','size':18446744073709552128}
                field 'policy.mirrors' must be a 32-bit | POST /v1/volumes {'name':'a','size':512,'policy':{'mirrors':4294967299}}
                field 'labels.k' must be a string | POST /v1/volumes {'name':'a','size':512,'labels':{'k':null}}
                field 'volumes[1]' must be a string | POST /v1/snapshot-groups {'volumes':['db',1],'name':'n'}
                volume name must be | POST /v1/volumes {'name':'<b>\\r\\nX: y','size':512}
                multiple of 512 | POST /v1/volumes {'name':'a','size':-512}
                mirror | POST /v1/volumes {'name':'a','size':512,'policy':{'mirrors':0}}
                mirror | POST /v1/volumes/db/snapshots/s/clone {'name':'a','policy':{'mirrors':99}}
                label | POST /v1/volumes {'name':'a','size':512,'labels':{'':'v'}}
                not a period | POST /v1/snapshot-schedules {'volumes':['db'],'period':'often','keep':1}
                volume | POST /v1/snapshot-schedules {'volumes':[],'period':'1h','keep':1}
                snapshot | POST /v1/snapshot-groups {'volumes':[],'name':'n'}
                keep | POST /v1/backup-schedules {'volumes':['db'],'period':'1h','store':'main','keep':{'last':-1}}
                server name | POST /v1/volumes/db/handover {'to':'NO'}
                takes no body | DELETE /v1/volumes/db {'force':true}
                parameter 'froce' is unknown | DELETE /v1/volumes/db?froce=true
                true or false | DELETE /v1/volumes/db?force=yes
                more than once | GET /v1/volumes?limit=1&limit=2
                from 1 to 500 | GET /v1/volumes?limit=501
                'cursor' | GET /v1/volumes?cursor=*
                'cursor' | GET /v1/events?cursor=YQ
                UUID | GET /v1/jobs/7
                """;
        for (String line : cases.lines().toList()) {
            String[] parts = line.split(" \\| ", 2);
            api.admin.send(parts[1]).expectProblem(400, "INVALID", parts[0]);
        }
        api.admin
                .send("POST /v1/volumes " + "[".repeat(30_000))
                .expectProblem(400, "INVALID", "deeper than 16");
        api.admin
                .with("Content-Type", "text/plain")
                .send("POST /v1/volumes {}")
                .expectProblem(415, "INVALID", "application/json");
        api.admin
                .withKey("k".repeat(256))
                .send("DELETE /v1/volumes/db")
                .expectProblem(400, "INVALID", "Idempotency-Key");
        api.admin.send("PUT /v1/volumes").expectProblem(405, "INVALID", "GET, POST");
        api.admin.send("GET /v2/volumes").expectProblem(404, "NOT_FOUND", "no such route");
        api.admin
                .send("POST /v1/volumes {'name':'a','size':512,'encrypted':true}")
                .expectProblem(409, "LOCKED", "--master-key");
        assertEquals(List.of("db"), api.cluster.volumes());
    }

    @Test
    void aRequestWhoseConditionFailsChangesNothing() {
        api.createWithSnapshot("db");
        String delete = "DELETE /v1/volumes/db?snapshots=true";

        api.admin.with("If-Match", "\"7\"").send(delete).expectProblem(412, "CONFLICT", "If-Match");
        assertEquals(List.of("db"), api.cluster.volumes());
        api.admin.with("If-Match", "*").send(delete).expect(204);
    }

    @Test
    void aMistypedRouteDiffersFromAMissingVolume() {
        assertEquals(
                "urn:ashlar:error:NOT_FOUND",
                api.admin.send("GET /v1/volumes/db").expect(404).get("type").asString());
        assertEquals(
                "urn:ashlar:error:NOT_FOUND:route",
                api.admin.send("GET /v1/volumes/db/").expect(404).get("type").asString());
    }

    @Test
    void headIsAnsweredLikeGet() {
        api.createWithSnapshot("db");
        for (String path : List.of("/v1/volumes/db", "/v1/volumes/none", "/console/")) {
            ApiClient.Reply head = api.admin.send("HEAD " + path);
            ApiClient.Reply get = api.admin.send("GET " + path);
            assertEquals(get.status(), head.status(), path);
            assertEquals(
                    get.headers().allValues("Content-Length"),
                    head.headers().allValues("Content-Length"));
        }
        assertEquals(405, api.admin.send("HEAD /v1/volumes/db/flatten").status());
        assertEquals(401, api.anonymous().send("HEAD /console/state.json").status());
    }

    @Test
    void headOfAStreamEndsAfterItsHeaders() throws IOException {
        int port = URI.create(api.admin.url()).getPort();
        String request =
                "HEAD /v1/events/stream HTTP/1.1\r\nAuthorization: %s\r\n\r\n"
                        .formatted(api.admin.headers().get("Authorization"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(120_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertTrue(
                    response.startsWith("HTTP/1.1 200") && response.endsWith("\r\n\r\n"), response);
        }
    }

    @Test
    void noDamageToABodyIsAnInternalError() {
        byte[] valid =
                "{\"name\":\"a\",\"size\":4096,\"policy\":{\"burstSeconds\":9},\"labels\":{\"k\":\"v\"}}"
                        .getBytes(UTF_8);
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            byte[] damaged = valid.clone();
            for (int changes = random.nextInt(3); changes >= 0; changes--) {
                damaged[random.nextInt(damaged.length)] =
                        random.nextBoolean()
                                ? valid[random.nextInt(valid.length)]
                                : (byte) random.nextInt();
            }
            ApiClient.Reply reply = api.admin.send("POST", "/v1/volumes", damaged);
            assertTrue(reply.status() < 500, new String(damaged, UTF_8) + ": " + reply.text());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsABodyWithAByteOrderMarkAndCrLf(String charset) {
        String text = "\uFEFF{\r\n\"name\":\"a\",\"size\":512,\"labels\":{\"k\":\"<ü>\"}}\r\n";

        JsonNode created =
                api.admin
                        .send("POST", "/v1/volumes", text.getBytes(Charset.forName(charset)))
                        .expect(201);

        assertEquals("<ü>", created.at("/labels/k").asString());
    }

    @Test
    void aCursorOutlivesItsItem() {
        api.createWithSnapshot("a", "b", "c", "d");
        JsonNode first = api.admin.send("GET /v1/volumes?limit=2").expect(200);
        api.admin.send("DELETE /v1/volumes/b?snapshots=true").expect(204);

        JsonNode second =
                api.admin
                        .send("GET /v1/volumes?limit=2&cursor=" + first.get("next").asString())
                        .expect(200);

        assertEquals(List.of("c", "d"), second.get("items").findValuesAsString("name"));
        assertFalse(second.has("next"));
    }

    @Test
    void smallPagesAddUpToTheWholeList() {
        api.createWithSnapshot("db");
        for (int i = 0; i < 11; i++) {
            api.admin.send("POST /v1/volumes/db/snapshots {'name':'n" + i + "'}").expect(201);
        }
        for (String path : List.of("/v1/events", "/v1/servers", "/v1/volumes/db/snapshots")) {
            assertEquals(
                    api.admin.list(path + "?limit=500").size(),
                    Set.copyOf(
                                    api.admin.list(
                                            path + "?limit=2",
                                            path.contains("events") ? "number" : "name"))
                            .size());
        }
        assertEquals("n10", api.admin.list("/v1/volumes/db/snapshots?limit=5", "name").getLast());
    }

    @Test
    void aPageOfEventsIsFullEvenIfOthersAreFilteredOut() {
        api.createWithSnapshot("a", "b", "c", "d");

        JsonNode page = api.admin.send("GET /v1/events?volume=d&limit=1").expect(200);

        assertEquals(List.of("volume-created"), page.get("items").findValuesAsString("kind"));
    }

    @Test
    void selectsVolumesByLabel() {
        api.createWithSnapshot("a", "b", "c");
        api.admin.send("PATCH /v1/volumes/a/labels {'set':{'team':'x=y'}}").expect(200);
        api.admin.send("PATCH /v1/volumes/c/labels {'set':{'team':'z'}}").expect(200);

        assertEquals(List.of("a", "c"), api.admin.list("/v1/volumes?label=team&limit=1", "name"));
        assertEquals(List.of("a"), api.admin.list("/v1/volumes?label=team=x=y", "name"));
    }

    @Test
    @Timeout(120)
    void aStreamResumesAfterItsLastEventAndEndsWithItsToken() {
        ApiClient tenant = api.client("tenant", Role.VIEWER, "a-", Quota.NONE);
        api.createWithSnapshot("a-old");
        long last = api.cluster.events().getLast().number();
        api.createWithSnapshot("b-other", "a-missed");

        HttpResponse<Stream<String>> response =
                tenant.with("Last-Event-ID", Long.toString(last)).stream("/v1/events/stream");
        try (Stream<String> lines = response.body()) {
            assertEquals(List.of("no"), response.headers().allValues("X-Accel-Buffering"));
            Iterator<String> data =
                    lines.filter(line ->
                                    line.startsWith("data: ") && line.contains("volume-created"))
                            .iterator();
            assertTrue(data.next().contains("a-missed was created"));
            api.admin.send("POST /v1/volumes {'name':'a-new','size':512}").expect(201);
            assertTrue(data.next().contains("a-new was created"));
            api.cluster.submit(new Command.RevokeToken("tenant"));
            assertFalse(data.hasNext());
        }
    }

    /** Returns the first values of a field of the event stream. */
    private List<String> streamed(String query, String field, int count) {
        try (Stream<String> lines = api.admin.stream("/v1/events/stream" + query).body()) {
            return lines.filter(line -> line.startsWith(field + ": "))
                    .map(line -> line.split(" ", 2)[1])
                    .limit(count)
                    .toList();
        }
    }

    @Test
    @Timeout(120)
    void aStreamThatEndsBeforeItsFirstEventCanBeResumed() {
        String id = streamed("", "id", 1).getFirst();
        api.createWithSnapshot("missed");

        String event = streamed("?after=" + id, "data", 1).getFirst();
        assertTrue(event.contains("missed was created"), event);
    }

    @Test
    @Timeout(120)
    void aStreamReportsThatItCannotResume() {
        api.createWithSnapshot("db");
        for (int i = 0; i < Chronicle.MOST_ROWS; i++) {
            api.cluster.submit(new Command.DrainServer(new ServerId("server-1"), i % 2 == 0));
        }
        long oldest = api.cluster.events().getFirst().number();
        String first = streamed("?after=0", "data", 1).getFirst();
        assertTrue(oldest > 2 && first.contains("\"number\":" + oldest + ","), first);
        assertEquals(List.of(first), streamed("?after=" + (oldest - 1), "data", 1));

        List<String> events = streamed("?after=" + (oldest - 2), "data", 2);
        assertTrue(events.getFirst().contains("events-lost"), events::toString);
        assertEquals(first, events.getLast());
    }

    @Test
    @Timeout(120)
    void anIdBeyondTheLogHidesNoNewEventAndRepeatsNoOldOne() {
        api.createWithSnapshot("db");
        try (Stream<String> lines =
                api.admin.stream("/v1/events/stream?volume=db&after=999").body()) {
            Iterator<String> data = lines.filter(line -> line.startsWith("data: ")).iterator();
            assertTrue(data.next().contains("\"events-lost\",\"volume\":\"db\""));
            api.admin.send("POST /v1/volumes/db/snapshots {'name':'later'}").expect(201);
            assertTrue(data.next().contains("later"));
        }
    }

    @Test
    void aTenantSeesOnlyTheSpaceOfItsOwnVolumes() {
        api.createWithSnapshot("base");
        api.admin.send("POST /v1/volumes/base/snapshots/s/clone {'name':'a-db'}").expect(201);
        ApiClient tenant = api.client("tenant", Role.VOLUMES, "a-", Quota.NONE);
        assertEquals(
                "base@s",
                api.admin
                        .send("GET /v1/space?prefix=a-")
                        .expect(200)
                        .at("/volumes/0/parent")
                        .asString());
        for (String target : List.of("space", "space?prefix=a", "volumes/a-db/space")) {
            ApiClient.Reply reply = tenant.send("GET /v1/" + target);
            assertEquals(0, reply.expect(200).path("classes").size());
            assertTrue(
                    reply.text().contains("a-db") && !reply.text().contains("base"), reply.text());
        }
        tenant.send("GET /v1/space?prefix=b").expectProblem(403, "DENIED", "start with 'a-'");
        tenant.send("GET /v1/space?deviceClass=ssd")
                .expectProblem(403, "DENIED", "without a prefix");
        api.admin
                .send("GET /v1/space?deviceClass=ssd")
                .expectProblem(404, "NOT_FOUND", "no device has the class");
    }

    @Test
    void aNodesNameHasNoControlCharacters() {
        api.createWithSnapshot("db");
        api.admin
                .send("POST /v1/volumes/db/publications {'node':'a\\nb'}")
                .expectProblem(400, "INVALID", "control characters");
    }

    @Test
    void aBusyTenantDoesNotEraseTheHistoryOfServers() {
        List<String> before = api.admin.list("/v1/events", "message");
        long token =
                api.cluster
                        .ask(new Query.ListTokens(), Answer.Tokens.class)
                        .tokens()
                        .getFirst()
                        .id();
        for (int i = 0; i < Chronicle.MOST_ROWS + 5; i++) {
            api.cluster.submit(
                    new Command.OnBehalf(
                            token,
                            Optional.empty(),
                            Optional.empty(),
                            new Command.RecordRequest("a-1", "busy")));
        }

        List<String> after = api.admin.list("/v1/events?limit=500", "message");
        assertEquals(before, after.subList(0, before.size()));
        assertEquals(before.size() + Chronicle.MOST_ROWS, after.size());

        assertEquals(
                before.getFirst(),
                api.admin
                        .send("GET /v1/events?limit=1")
                        .expect(200)
                        .at("/items/0/message")
                        .asString());
    }

    @Test
    void aStreamThatResumesDuringAnOutageEndsWithoutAnErrorStatus() {
        api.cluster.on(Query.ReadNews.class).times(1).loseRequest();
        HttpResponse<Stream<String>> response =
                api.admin.with("Last-Event-ID", "1").stream("/v1/events/stream");
        response.body().close();
        assertEquals(200, response.statusCode());
    }

    @ParameterizedTest
    @CsvSource({
        "/storage/a,/storage/a",
        "/storage/,/storage",
        "/,''",
        "//other.example,''",
        "https://other.example,''"
    })
    void locationHasThePathPrefixOfAProxy(String header, String prefix) {
        assertEquals(
                Optional.of(prefix + "/v1/volumes/db"),
                api.admin
                        .with("X-Forwarded-Prefix", header)
                        .send("POST /v1/volumes {'name':'db','size':512}")
                        .headers()
                        .firstValue("Location"));
    }
}
