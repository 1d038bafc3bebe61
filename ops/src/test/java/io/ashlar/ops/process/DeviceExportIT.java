package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Checks that a volume can be exported from any single device after the cluster is lost. */
@Tag("long")
class DeviceExportIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long MIB = 1L << 20;

    @Test
    void everyDeviceGivesAFlushedVolumeBack(@TempDir Path scratch) throws Exception {
        Program.require("mkfs.ext4", "e2fsprogs");
        Program.require("qemu-img", "qemu-utils");
        Program.require("nbdcopy", "libnbd-bin");
        String image = Ext4Image.make(scratch, 40, 64).toString();
        try (LocalCluster cluster = LocalCluster.start("device-export", "--servers=2")) {
            cluster.createVolume("files", "64MiB", "--mirrors", "2");
            Clients.copyAndFlush(LIMIT, image, cluster.uri("server-1", "files"));
            String device = cluster.device("server-1").toString();
            String refusal = cluster.launcherFails("device", "verify", device, "--no-wait");
            assertTrue(refusal.contains("open in another process"), refusal);
            cluster.awaitInSync("files", LIMIT);
            List.of("server-1", "server-2").forEach(cluster::kill);
            cluster.killPeers();

            for (String server : List.of("server-1", "server-2")) {
                device = cluster.device(server).toString();
                String copy = scratch.resolve(server).toString();
                cluster.ashlar("device", "verify", device);
                JsonNode done =
                        cluster.ashlarJson(
                                "device",
                                "export",
                                device,
                                "--volume",
                                "files",
                                "--to",
                                copy,
                                "-o",
                                "json");

                assertEquals(64 * MIB, done.get("size").asLong());
                assertEquals(-1, Files.mismatch(Path.of(image), Path.of(copy)));
            }
            assertEquals(-1, Files.mismatch(Path.of(image), exportInBackground(device, scratch)));
        }
    }

    private static Path exportInBackground(String device, Path scratch) throws IOException {
        Path copy = scratch.resolve("background");
        String line =
                "env TMPDIR=%s bin/ashlar device export %s --volume files --to %s --no-wait -o json"
                        .formatted(scratch, device, copy);
        JsonNode started = LocalCluster.json(Program.run(LIMIT, line.split(" ")));
        Path code = Path.of(started.get("directory").asString(), "exit-code");
        Await.until("the export ends", LIMIT, () -> code, Files::exists);
        assertEquals("0\n", Files.readString(code));
        assertTrue(Files.readString(code.resolveSibling("output")).contains(copy.toString()));
        return copy;
    }
}
