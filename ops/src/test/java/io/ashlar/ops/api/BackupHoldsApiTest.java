package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.backup.store.BackupHold;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.SampleBackups;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class BackupHoldsApiTest {
    private static final String BACKUPS = "/v1/backup-stores/main/volumes/db/backups";

    @Test
    void aHeldBackupIsListedWithItsOwnerAndIsNotDeleted(@TempDir Path store) {
        try (TestApi api = new TestApi(store);
                Backups backups = SampleBackups.create(store, "monday", "tuesday");
                BackupHold _ =
                        backups.hold(
                                backups.find("db", Optional.of("monday")),
                                new UUID(7, 7),
                                "a restore")) {
            JsonNode job =
                    api.admin.await(api.admin.send("DELETE " + BACKUPS + "/monday").expect(202));
            assertEquals("failed", job.get("state").asString());
            assertTrue(job.toString().contains("is held by a restore"), job.toString());

            List<JsonNode> listed = api.admin.list(BACKUPS);
            assertEquals("a restore", listed.getFirst().at("/holds/0/owner").asString());
            assertTrue(listed.getFirst().at("/holds/0/active").asBoolean());
            assertEquals("[]", listed.getLast().get("holds").toString());
        }
    }
}
