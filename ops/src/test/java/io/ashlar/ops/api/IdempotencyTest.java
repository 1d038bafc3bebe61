package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.ops.cluster.EventsReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Checks that a request that is repeated with its key has one effect. */
class IdempotencyTest {

    @AutoClose private final TestApi api;
    private final ApiClient keyed;

    IdempotencyTest(@TempDir Path directory) throws IOException {
        Path keys = Files.createTempFile(directory, "master", ".keys");
        Files.writeString(keys, "first " + "ab".repeat(32) + "\n");
        api = new TestApi(directory, Optional.of(keys));
        api.cluster.useMasterKeys(MasterKeys.open(keys));
        keyed = api.admin.withKey("key-1");
        api.createWithSnapshot("db", "log");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "POST /v1/volumes {'name':'new','size':4096,'labels':{'a':'b'}}",
                "POST /v1/volumes {'name':'new','size':4096,'encrypted':true}",
                "DELETE /v1/volumes/db?snapshots=true",
                "PATCH /v1/volumes/db/policy {'iops':1000}",
                "PATCH /v1/volumes/db/labels {'set':{'a':'b'}}",
                "POST /v1/volumes/db/grow {'size':2097152}",
                "POST /v1/volumes/db/rename {'name':'new'}",
                "POST /v1/volumes/db/snapshots {'name':'new'}",
                "POST /v1/snapshot-groups {'volumes':['db','log'],'name':'new'}",
                "DELETE /v1/volumes/db/snapshots/s",
                "POST /v1/volumes/db/snapshots/s/clone {'name':'new'}",
                "POST /v1/volumes/db/publications {'node':'n'}",
                "POST /v1/snapshot-schedules {'volumes':['db'],'period':'1h','keep':1}",
                "POST /v1/backup-schedules {'volumes':['db'],'period':'1h','store':'main'}",
                "PUT /v1/servers/server-1/drain {'draining':true}"
            })
    void aChangeWhoseReplyIsLostSucceedsWithoutASecondEffect(String request) {
        int before = api.cluster.events().size();
        api.cluster.on(Command.class).times(1).loseReply();
        keyed.send(request);
        List<NewsRow> events = api.cluster.events();
        List<String> volumes = api.cluster.volumes();

        ApiClient.Reply repeated = keyed.send(request);

        assertEquals(2, repeated.status() / 100, repeated.text());
        assertEquals(events, api.cluster.events());
        assertEquals(volumes, api.cluster.volumes());
        assertTrue(
                events.stream()
                        .skip(before)
                        .anyMatch(row -> EventsReport.message(row).contains("admin")),
                events::toString);
    }

    @Test
    void aRepeatedDeletionSparesANewVolumeOfThatName() {
        keyed.send("DELETE /v1/volumes/db?snapshots=true").expect(204);
        api.createWithSnapshot("db");

        keyed.send("DELETE /v1/volumes/db?snapshots=true").expect(204);

        assertEquals(List.of("db", "log"), api.cluster.volumes());
    }

    @Test
    void aRepeatedCreationKeepsAVolumeWhosePolicyHasChanged() {
        String create = "POST /v1/volumes {'name':'new','size':4096,'policy':{'minCopies':2}}";
        JsonNode first = keyed.send(create).expect(201);
        api.admin.send("PATCH /v1/volumes/new/policy {'minCopies':1}").expect(200);

        assertEquals(first.get("id"), keyed.send(create).expect(201).get("id"));
        assertEquals(List.of("db", "log", "new"), api.cluster.volumes());
    }

    @Test
    void aRepeatedPublicationDoesNotUndoALaterRevocation() {
        keyed.send("POST /v1/volumes/db/publications {'node':'n/1+'}").expect(201);
        api.admin.send("DELETE /v1/volumes/db/publications/n%2F1+").expect(204);

        keyed.send("POST /v1/volumes/db/publications {'node':'n/1+'}")
                .expectProblem(409, "CONFLICT", "unpublished since");
        assertEquals(List.of(), api.admin.list("/v1/volumes/db/publications"));
    }

    @Test
    void aRepeatedCloneSucceedsAfterItsParentIsGone() {
        String clone = "POST /v1/volumes/db/snapshots/s/clone {'name':'new'}";
        JsonNode first = keyed.send(clone).expect(201);
        api.admin.send("DELETE /v1/volumes/db?snapshots=true").expect(204);

        assertEquals(first.get("id"), keyed.send(clone).expect(201).get("id"));
    }

    @Test
    void aFailedRequestKeepsTheSnapshotThatItsRepetitionMayHaveReported() {
        api.cluster.on(Query.ReadSnapshot.class).times(1).loseRequest();

        keyed.send("POST /v1/volumes/db/snapshots {'name':'new'}")
                .expectProblem(503, "UNAVAILABLE", "with its key");

        assertEquals(List.of("s", "new"), api.admin.list("/v1/volumes/db/snapshots", "name"));
    }

    @Test
    void aVolumeHasOneJobAtATime() {
        api.cluster.on(Command.class).times(1).loseReply();
        keyed.send("POST /v1/volumes/db/flatten").expect(503);
        ApiClient other = api.client("second", Role.VOLUMES, "", Quota.NONE);

        other.send("POST /v1/volumes/db/snapshots/s/revert").expectProblem(409, "IN_USE", "job");
        other.send("POST /v1/volumes/db/rename {'name':'new'}").expectProblem(409, "IN_USE", "job");
        other.send("POST /v1/volumes/log/flatten").expect(202);
        api.cluster.pass(OperationRow.TIMEOUT.plusSeconds(1));
        other.send("POST /v1/volumes/db/flatten").expect(202);
    }

    @Test
    void aJobIsNotRepeatedOnANewVolumeOfTheSameName() {
        api.admin.await(keyed.send("POST /v1/volumes/db/snapshots/missing/revert").expect(202));
        api.admin.send("DELETE /v1/volumes/db?snapshots=true").expect(204);
        api.createWithSnapshot("db");

        keyed.send("POST /v1/volumes/db/snapshots/missing/revert")
                .expectProblem(409, "CONFLICT", "another volume");
    }

    @Test
    void aKeyBelongsToOneRequestOfOneToken() {
        keyed.send("POST /v1/volumes {'name':'new','size':4096}").expect(201);

        keyed.send("POST /v1/volumes { 'size': 4096, 'name': 'new' }").expect(201);
        keyed.send("POST /v1/volumes {'name':'other','size':4096}")
                .expectProblem(400, "INVALID", "different request");
        api.client("second", Role.VOLUMES, "", Quota.NONE)
                .withKey("key-1")
                .send("POST /v1/volumes {'name':'other','size':4096}")
                .expect(201);
    }

    @Test
    void aJobWhoseInstanceNeverRanItIsStartedAgainByItsKey() {
        api.cluster.on(Command.class).times(1).loseReply();
        keyed.send("POST /v1/volumes/db/flatten").expectProblem(503, "UNAVAILABLE", "lost");
        JsonNode job = keyed.send("POST /v1/volumes/db/flatten").expect(202);
        assertEquals("running", job.get("state").asString());

        api.cluster.pass(OperationRow.TIMEOUT.plusSeconds(1));
        assertEquals("interrupted", api.admin.await(job).get("state").asString());
        JsonNode done = api.admin.await(keyed.send("POST /v1/volumes/db/flatten").expect(202));

        assertEquals(job.get("id"), done.get("id"));
        assertEquals("succeeded", done.get("state").asString());
        assertEquals(2, done.get("attempt").asInt());
        assertEquals(done, keyed.send("POST /v1/volumes/db/flatten").expect(202));
    }

    @Test
    void aFailedJobShowsItsProblem() {
        ApiClient.Reply accepted = keyed.send("POST /v1/volumes/db/snapshots/missing/revert");
        JsonNode job = api.admin.await(accepted.expect(202));

        assertEquals("failed", job.get("state").asString());
        assertEquals("NOT_FOUND", job.at("/error/code").asString());
        assertEquals(
                job,
                api.admin
                        .send("GET " + accepted.headers().firstValue("Location").orElseThrow())
                        .expect(200));
    }
}
