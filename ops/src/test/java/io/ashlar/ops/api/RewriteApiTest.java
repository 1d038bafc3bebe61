package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Liveness;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.ops.cluster.Answers;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API shows an interrupted rewrite, keeps other requests away from its volume, and ends it. */
class RewriteApiTest {

    private static final String DB = "/v1/volumes/db";

    private final TestApi api;

    /**
     * Leaves a restore from a store of another machine, whose process has died before its first
     * write.
     */
    RewriteApiTest(@TempDir Path store) {
        api = new TestApi(store);
        api.createWithSnapshot("db");
        RewriteSource source =
                new RewriteSource(
                        RewriteSource.Kind.RESTORE,
                        "db@monday",
                        "1",
                        0,
                        store.resolve("other").toString(),
                        "",
                        false);
        VolumeId db = new VolumeId(api.admin.send("GET " + DB).expect(200).get("id").asLong());
        RewriteRow row =
                RewriteRow.of(
                        db,
                        UUID.randomUUID(),
                        source,
                        "until",
                        RewriteProgress.Undo.SNAPSHOT,
                        UUID.randomUUID(),
                        "a test");
        Answers.expect(
                api.cluster.submit(new Command.StartRewrite(row, 0, false)), Answer.Rewrites.class);
        api.cluster.pass(Liveness.TIMEOUT);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private JsonNode job(String action) {
        return api.admin.await(
                api.admin.withKey(action).send("POST " + DB + "/rewrite/" + action).expect(202));
    }

    @Test
    void theVolumeIsRefusedUntilTheRewriteIsUndone() {
        assertEquals(
                List.of("restore of backup db@monday"), api.admin.list("/v1/volumes", "rewrite"));
        assertEquals(
                "interrupted",
                api.admin.send("GET " + DB + "/rewrite").expect(200).get("state").asText());
        assertEquals(List.of(), api.admin.list(DB + "/publications"));
        api.admin
                .send("POST " + DB + "/publications {'node':'n'}")
                .expectProblem(409, "IN_USE", "is being rewritten");
        api.admin
                .send("POST " + DB + "/snapshots {'name':'half'}")
                .expectProblem(409, "IN_USE", "is being rewritten");

        assertEquals("succeeded", job("undo").get("state").asText());

        api.admin.send("GET " + DB + "/rewrite").expectProblem(404, "NOT_FOUND", "no unfinished");
        api.admin.send("POST " + DB + "/publications {'node':'n'}").expect(201);
    }

    @Test
    void aTokenCannotReadAStoreThatTheInstanceDoesNotOffer() {
        assertTrue(
                job("finish").at("/error/detail").asText().contains("cannot finish the restore"));
    }
}
