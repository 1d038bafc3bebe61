package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.SystemLabel;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Changes settings and system labels through the command line and the API. */
class VolumeSettingsTest {

    @AutoClose private final TestApi api;
    private final FaultyClient leader;
    private final CommandRunner cli;

    VolumeSettingsTest(@TempDir Path store) {
        api = new TestApi(store);
        leader = new FaultyClient(api.cluster);
        cli = CommandRunner.on(leader);
        cli.ashlar("volume create db --size 1MiB --mirrors 1");
    }

    private VolumeSettings settings(String name) {
        VolumeRow row = leader.volume(name).volume();
        return VolumeSettings.of(row, leader.storedSettings(row.id()));
    }

    private String changed(String name) {
        return settings(name).differingFrom(VolumeSettings.DEFAULTS).toOptions();
    }

    @Test
    void aRefusedChangeChangesNothing() {
        VolumeRow before = leader.volume("db").volume();
        for (String refused :
                List.of(
                        "--mirrors 8",
                        "--min-copies 2",
                        "--device-class tape",
                        "--iops 1",
                        "--iops 500 --if-match 1-0",
                        "--delete-protection --mirrors 8")) {
            cli.ashlar(1, "volume set db --compression zstd " + refused);
            assertEquals(before, leader.volume("db").volume(), refused);
            assertEquals("--mirrors 1", changed("db"));
        }
        cli.ashlar(
                "volume set db --compression zstd --bandwidth 8MiB --burst 1min --delete-protection=false");
        assertEquals(
                "--mirrors 1 --bandwidth 8388608 --burst 60 --compression zstd", changed("db"));
    }

    @Test
    void theApiCreatesClonesAndChangesWithEverySetting() {
        api.createWithSnapshot("a");
        api.admin
                .send(
                        "PATCH /v1/volumes/a/policy {'mirrors':1,'iops':null,'compression':'zstd','deleteProtection':true}")
                .expect(200);
        api.admin
                .send(
                        "PATCH /v1/volumes/a/policy {'mirrors':8,'compression':'off','deleteProtection':false}")
                .expect(409);
        JsonNode policy = api.admin.send("GET /v1/volumes/a").expect(200).get("policy");
        api.admin
                .send("POST /v1/volumes {'name':'b','size':4096,'policy':" + policy + "}")
                .expect(201);
        cli.ashlar("snapshot clone a@s c --delete-protection");
        cli.ashlar("snapshot clone a@s d");

        for (String name : List.of("a", "b", "c")) {
            assertEquals("--mirrors 1 --compression zstd --delete-protection=true", changed(name));
        }
        assertEquals("--mirrors 1 --compression zstd", changed("d"));
        assertTrue(
                cli.ashlar("volume show b -o json").matches("(?s).*deleteProtection. ?: ?true.*"));
    }

    @Test
    void aUserCannotChangeASystemLabel() {
        for (SystemLabel label : SystemLabel.values()) {
            String labels = "{'" + label.key() + "':'zstd'}}";
            assertTrue(
                    cli.ashlar(1, "volume label db a=b " + label.key() + "=zstd")
                            .contains("reserved"));
            for (String request :
                    List.of(
                            "PATCH /v1/volumes/db/labels {'set':",
                            "POST /v1/volumes {'name':'n','size':512,'labels':")) {
                api.admin.send(request + labels).expectProblem(400, "INVALID", "reserved");
            }
        }
        assertEquals(Map.of(), leader.volume("db").volume().labels());

        // Ashlar's programs set them with this command, and a user may write back what they have
        // read.
        leader.submit(
                new Command.SetLabels("db", Map.of(Labels.RESTORING, "1"), Set.of()),
                Answer.Volume.class);
        cli.ashlar("volume label db a=b ashlar.io/restoring=1");
        cli.ashlar(1, "volume label db ashlar.io/restoring-");
    }
}
