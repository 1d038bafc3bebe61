package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.cli.CommandRunner;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The command line has the abilities of the routes for platform drivers. */
class PlatformCommandsTest {

    @AutoClose private final TestApi api;

    PlatformCommandsTest(@TempDir Path store) {
        api = new TestApi(store);
        api.createWithSnapshot("db");
    }

    private String run(int status, String line) {
        return CommandRunner.on(api.cluster).ashlar(status, line).strip();
    }

    @Test
    void aChangeTakesTheEtagOfTheApi() {
        String tag = run(0, "volume etag db");
        assertEquals(
                "\"" + tag + "\"",
                api.admin.send("GET /v1/volumes/db").expect(200).get("etag").asString());
        run(0, "volume label db a=b --if-match " + tag);
        for (String change :
                List.of(
                        "grow db --size 2MiB",
                        "set db --mirrors 2",
                        "rename db x",
                        "label db a-",
                        "delete db --snapshots")) {
            assertTrue(run(1, "volume " + change + " --if-match " + tag).contains("has changed"));
        }
    }

    @Test
    void aCloneIsFoundByItsIdAndCountedInItsPool() {
        run(0, "volume clone db copy --size 2MiB");
        String listed =
                run(0, "volume list --id " + api.admin.list("/v1/volumes", "id").getFirst());
        assertTrue(listed.matches("NAME.*\ncopy .*"), listed);
        assertTrue(run(0, "df --mirrors 3").endsWith(" 3MiB"));
        assertEquals(List.of("s"), api.admin.list("/v1/snapshots", "name"));
    }

    @Test
    void snapshotsAreLabelledAndSelected() {
        api.createWithSnapshot("other");
        run(0, "snapshot label db@s owner=ann");
        assertEquals("owner=ann", run(0, "snapshot label db@s"));
        assertTrue(run(0, "snapshot list --label owner=ann").matches("SNAPSHOT.*\ndb@s .*"));
    }

    @Test
    void aPublicationReplacesTheOthers() {
        run(0, "volume publish db --node a");
        run(0, "volume publish db --node b --only");
        assertEquals(List.of("b"), api.admin.list("/v1/volumes/db/publications", "node"));
    }

    @Test
    void anOperatorCancelsAJob() {
        run(0, "snapshot clone db@s copy");
        JsonNode job = api.admin.send("POST /v1/volumes/copy/flatten").expect(202);
        assertTrue(run(0, "job cancel --wait " + job.get("id").asString()).contains("cancelled"));
        api.admin.await(job);
        assertTrue(run(0, "job list").contains("cancelled"));
    }
}
