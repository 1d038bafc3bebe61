package io.ashlar.ops.backup.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.backup.store.BackupHold;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests how the backup commands show, respect and release a hold. They need no cluster. */
class BackupHoldsCliTest extends CommandRunner {

    private static final UUID ID = new UUID(7, 7);

    private final Path store;
    private final Backups backups;
    private final BackupHold hold;

    BackupHoldsCliTest(@TempDir Path store) {
        this.store = store;
        connector =
                (_, _) -> {
                    throw new StorageException(ErrorCode.UNAVAILABLE, "no cluster");
                };
        backups = SampleBackups.create(store, "monday", "tuesday", "wednesday");
        hold = backups.hold(backups.find("db", Optional.of("monday")), ID, "a restore");
    }

    @AfterEach
    void close() {
        hold.close();
        backups.close();
    }

    private String run(int exitCode, String line) {
        return ashlar(exitCode, "backup " + line + " --store " + store);
    }

    private void assertPrints(int exitCode, String line, String pattern) {
        String output = run(exitCode, line);
        assertTrue(output.matches("(?s).*" + pattern + ".*"), output);
    }

    @Override
    public JsonNode json(String line) throws IOException {
        return Json.MAPPER.readTree(run(0, line + " -o json"));
    }

    private static List<String> fields(JsonNode object) {
        return object.properties().stream().map(Map.Entry::getKey).toList();
    }

    @Test
    void aRunningRestoreKeepsItsHoldUnlessItIsForced() throws IOException {
        assertPrints(0, "list", "db@monday +" + ID + " +\\S+ +yes +a restore");
        JsonNode pruned = json("prune db --keep 1");
        assertEquals(List.of("volume", "deleted", "bytes", "dryRun", "held"), fields(pruned));
        assertEquals("[\"tuesday\"]", pruned.get("deleted").toString());
        assertEquals("monday", pruned.at("/held/0/backup").asString());
        assertPrints(1, "release " + ID, "still sends heartbeats.*--force");
        assertPrints(0, "release --force " + ID, "released backup 'db@monday'");
    }

    @Test
    void theHoldOfAStoppedRestoreIsReleased() throws IOException {
        hold.close();
        JsonNode listed = json("list db");
        assertEquals(List.of("backups", "damaged", "holds"), fields(listed));
        assertEquals("false", listed.at("/holds/0/active").asString());
        assertPrints(0, "prune db --keep 1", "1 expired backup is kept.*stopped +a restore");
        assertPrints(1, "delete db@monday --yes", "ashlar backup release " + ID);
        run(0, "release " + ID);
        assertPrints(1, "release " + ID, "there is no hold");
        run(0, "delete db@monday --yes");
    }
}
