package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Jobs are refused, shown and cancelled. */
class JobsApiTest {
    @AutoClose private final TestApi api;
    private final ApiClient tenant;

    JobsApiTest(@TempDir Path store) {
        api = new TestApi(store);
        tenant = api.client("tenant", Role.VOLUMES, "a-", Quota.NONE);
        api.createWithSnapshot("a-1");
    }

    @Test
    void aCancelledJobEndsAndItsKeyStartsItAgain() {
        tenant.send("POST /v1/volumes/a-1/snapshots/s/clone {'name':'a-2'}").expect(201);
        String flatten = "POST /v1/volumes/a-2/flatten"; // no server copies here, so it never ends
        String cancel =
                "POST /v1/jobs/"
                        + tenant.withKey("k").send(flatten).expect(202).get("id").asString()
                        + "/cancel";
        api.client("same-prefix", Role.VOLUMES, "a-", Quota.NONE).send(cancel).expect(404);
        api.client("no-prefix", Role.VOLUMES, "", Quota.NONE).send(cancel).expect(403);

        JsonNode ended = tenant.await(tenant.withKey("c").send(cancel).expect(200));

        assertEquals("failed", ended.get("state").asString());
        assertTrue(ended.get("cancelled").asBoolean());
        assertEquals(2, tenant.withKey("k").send(flatten).expect(202).get("attempt").asInt());
        assertEquals(
                "working", tenant.withKey("c").send(cancel).expect(200).get("phase").asString());
        assertTrue(api.admin.send(cancel).expect(200).get("cancelled").asBoolean());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "volumes/a-none/flatten",
                "volumes/a-none/rewrite/finish",
                "volumes/a-none/rewrite/undo",
                "volumes/a-none/snapshots/s/revert",
                "backup-stores/main/volumes/a-none/backups"
            })
    void aJobForAMissingVolumeIsRefusedAtOnce(String path) {
        tenant.withKey("k").send("POST /v1/" + path).expectProblem(404, "NOT_FOUND", "none");
        assertEquals(List.of(), tenant.list("/v1/jobs"));
    }

    @Test
    void aRepetitionGetsItsJobAfterTheVolumeIsGone() {
        String flatten = "POST /v1/volumes/a-1/flatten";
        JsonNode done = tenant.await(tenant.withKey("k").send(flatten).expect(202));
        tenant.send("DELETE /v1/volumes/a-1?snapshots=true").expect(204);
        assertEquals(done, tenant.withKey("k").send(flatten).expect(202));
    }
}
