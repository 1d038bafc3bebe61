package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Liveness;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.ops.testing.SampleRewrites;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The API shows an interrupted rewrite, keeps other requests away from its volume, and ends it. */
class RewriteApiTest {

    private static final String DB = "/v1/volumes/db";

    @AutoClose private final TestApi api;

    /**
     * Leaves a restore from a store of another machine, whose process has died before its first
     * write.
     */
    RewriteApiTest(@TempDir Path store) {
        api = new TestApi(store);
        api.createWithSnapshot("db");
        RewriteSource source = SampleRewrites.restoreFrom(store.resolve("other"), "");
        VolumeId db = new VolumeId(api.admin.send("GET " + DB).expect(200).get("id").asLong());

        api.cluster.submit(
                SampleRewrites.start(db, source, RewriteProgress.Undo.SNAPSHOT),
                Answer.Rewrites.class);
        api.cluster.pass(Liveness.TIMEOUT);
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
                api.admin.send("GET " + DB + "/rewrite").expect(200).get("state").asString());
        assertEquals(List.of(), api.admin.list(DB + "/publications"));
        api.admin
                .send("POST " + DB + "/publications {'node':'n'}")
                .expectProblem(409, "IN_USE", "is being rewritten");
        api.admin
                .send("POST " + DB + "/snapshots {'name':'half'}")
                .expectProblem(409, "IN_USE", "is being rewritten");

        assertEquals("succeeded", job("undo").get("state").asString());

        api.admin.send("GET " + DB + "/rewrite").expectProblem(404, "NOT_FOUND", "no unfinished");
        api.admin.send("POST " + DB + "/publications {'node':'n'}").expect(201);
    }

    @Test
    void aTokenCannotReadAStoreThatTheInstanceDoesNotOffer() {
        assertTrue(
                job("finish").at("/error/detail").asString().contains("cannot finish the restore"));
    }
}
