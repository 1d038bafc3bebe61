package io.ashlar.ops.api;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.volume.RecoverableVolumes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the routes and commands for deleted volumes and delete protection. */
class UndeleteApiTest {

    @AutoClose private final TestApi api;
    private final ApiClient tenant;

    UndeleteApiTest(@TempDir Path store) {
        api = new TestApi(store);
        tenant = api.client("tenant", Role.VOLUMES, "a-", Quota.NONE);
    }

    private String ashlar(String line) {
        return CommandRunner.on(api.cluster).ashlar(line);
    }

    private String createAndDelete(String name) {
        api.createWithSnapshot(name);
        String id = api.admin.send("GET /v1/volumes/" + name).expect(200).get("id").asString();
        assertEquals(
                204,
                api.admin
                        .send("DELETE /v1/volumes/" + name + "?snapshots=true&force=true")
                        .status());
        return id;
    }

    @Test
    void aTenantUndeletesItsOwnVolumesAndOnlyAnAdministratorPurges() {
        String first = createAndDelete("a-db");
        String second = createAndDelete("a-db");
        String foreign = createAndDelete("b-db");
        assertEquals(List.of(first, second), tenant.list("/v1/deleted-volumes?limit=1", "id"));
        tenant.send("GET /v1/volumes/a-db").expect(404);
        tenant.send("POST /v1/deleted-volumes/" + foreign + "/undelete {}").expect(403);
        api.admin.send("DELETE /v1/deleted-volumes/0").expect(400);
        for (int attempt = 0; attempt < 2; attempt++) {
            tenant.withKey("k")
                    .send("POST /v1/deleted-volumes/" + first + "/undelete {}")
                    .expect(200);
        }
        assertEquals(1, tenant.list("/v1/volumes/a-db/snapshots").size());
        tenant.send("POST /v1/deleted-volumes/" + second + "/undelete {}")
                .expectProblem(409, "ALREADY_EXISTS", "--as NEW");
        for (String purge :
                List.of(
                        "DELETE /v1/deleted-volumes/" + second,
                        "DELETE /v1/volumes/a-db?snapshots=true&force=true&purge=true")) {
            tenant.send(purge).expectProblem(403, "DENIED", "admin");
            assertEquals(204, api.admin.send(purge).status());
        }
        assertEquals(List.of(foreign), api.admin.list("/v1/deleted-volumes", "id"));
        assertTrue(
                tenant.list("/v1/events", "message")
                        .contains("token admin: deleted volume a-db~" + second + " was purged"));
    }

    @Test
    void aProtectedVolumeSaysSoAndIsNotDeleted() {
        api.createWithSnapshot("a-db");
        tenant.send("PUT /v1/volumes/a-db/delete-protection {'enabled':true}").expect(200);
        tenant.send("PUT /v1/volumes/a-db/delete-protection {'enabled':false}")
                .expectProblem(403, "DENIED", "only an administrator");
        tenant.send("DELETE /v1/volumes/a-db?force=true&snapshots=true")
                .expectProblem(409, "CONFLICT", "ashlar volume unprotect a-db");
        assertTrue(
                tenant.send("GET /v1/volumes/a-db")
                        .expect(200)
                        .get("deleteProtection")
                        .asBoolean());
        assertTrue(ashlar("volume show a-db").contains("protected from deletion"));
        ashlar("volume unprotect a-db");
        ashlar("volume delete a-db --force --snapshots");
    }

    @Test
    void aNameThatSeveralVolumesHadNeedsTheId() {
        String first = "db~" + createAndDelete("db");
        String second = "db~" + createAndDelete("db");
        RecoverableVolumes deleted = new RecoverableVolumes(api.cluster);
        assertFails(ErrorCode.CONFLICT, () -> deleted.get("db"));
        assertFails(ErrorCode.NOT_FOUND, () -> deleted.get("d"));
        assertTrue(ashlar("volume list --deleted").contains(second));
        assertTrue(ashlar("volume show " + second).contains("ashlar volume undelete"));
        ashlar("volume undelete " + first + " --as old");
        assertEquals("purged " + second, ashlar("volume purge --all").strip());
        assertEquals(List.of("old"), api.cluster.volumes());
    }

    @Test
    void eachSettingLeavesTheOtherUnchanged() {
        assertTrue(
                ashlar("settings").contains("undelete period 1d, delete snapshots for space off"));
        ashlar("settings --delete-snapshots-for-space on");
        assertTrue(
                ashlar("settings").contains("undelete period 1d, delete snapshots for space on"));
        ashlar("settings --undelete-period off");
        assertTrue(
                ashlar("settings").contains("undelete period off, delete snapshots for space on"));
    }
}
