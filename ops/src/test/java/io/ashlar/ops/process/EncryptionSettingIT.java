package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import csi.v1.Csi.CreateVolumeRequest;
import csi.v1.Csi.CreateVolumeResponse;
import io.ashlar.ops.api.ApiClient;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.DriverOptions;
import io.ashlar.ops.kubernetes.FakeApiServer;
import io.ashlar.ops.kubernetes.node.NodeKey;
import io.ashlar.ops.volume.ClusterEncryption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the encryption setting in a cluster that has no master key files. */
class EncryptionSettingIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");
    private static final int SIZE = 2 << 20;
    private static final String SECRET = "the bridge is open at night. ";

    @TempDir Path scratch;
    @AutoClose private final LocalCluster cluster = LocalCluster.start("encryption-setting");

    /** Returns an image with the text in its first half, and zeros in its second. */
    private static byte[] image(String text) {
        return Arrays.copyOf(text.repeat(SIZE / 2 / text.length()).getBytes(US_ASCII), SIZE);
    }

    private void write(String volume, int at, byte[] data) {
        try (BulkClient client = cluster.attach("server-1", volume)) {
            client.write(at, data, 0, data.length);
            client.flush();
        }
    }

    private void assertReads(byte[] image, String server, String... volumes) {
        for (String volume : volumes) {
            try (BulkClient client = cluster.attach(server, volume)) {
                assertArrayEquals(image, client.read(0, SIZE), volume);
            }
        }
    }

    private boolean isOnADevice(String text) {
        List<String> grep =
                new ArrayList<>(List.of("sh", "-c", "grep -rlaF \"$@\" || true", "sh", text));
        SERVERS.forEach(server -> grep.add(cluster.device(server).toString()));
        return !Program.run(LIMIT, grep.toArray(String[]::new)).isBlank();
    }

    private String file(String name) {
        return scratch.resolve(name).toString();
    }

    private void restoreThroughTheApi(String... volumes) {
        String token =
                cluster.ashlarJson("token", "create", "t", "--role", "admin", "--json")
                        .get("secret")
                        .asString();
        ApiClient api = ApiClient.of("http://" + cluster.api(), token);
        try (Program daemon = cluster.daemon("api", "--listen=" + cluster.api())) {
            Await.until(
                    "the API listens",
                    LIMIT,
                    () -> daemon.output().contains(cluster.api().toString()));
            for (String volume : volumes) {
                String backups = "/v1/backup-stores/main/volumes/%s/backups".formatted(volume);
                String request =
                        "POST %s/%s/restore {'to':'api-%s'}"
                                .formatted(backups, api.list(backups, "name").getFirst(), volume);
                JsonNode job = api.await(api.send(request).expect(202));
                assertEquals("succeeded", job.get("state").asString(), job::toString);
            }
        }
    }

    private void replaceKey() {
        ClusterAccess access = ClusterAccess.over(cluster.metadata(), cluster::memberTls);
        new ClusterEncryption(access).replaceKey(Instant.now());
    }

    @Test
    void noNewVolumeLeavesPlaintextOnADevice() throws IOException {
        byte[] secret = image(SECRET);
        Files.createDirectory(scratch.resolve("store"));
        cluster.ashlar("store", "add", "main", file("store"), "--save-kit", file("kit"));
        cluster.createVolume("old", "2MiB", "--compression", "zstd");
        write("old", 0, "everybody may know this".getBytes(US_ASCII));
        cluster.ashlar("backup", "create", "old");
        cluster.ashlar("settings", "--encryption", "on");

        cluster.createVolume("db", "2MiB");
        cluster.ashlar(
                "volume", "import", "db", Files.write(scratch.resolve("image"), secret).toString());
        cluster.ashlar("volume", "clone", "db", "clone");
        cluster.ashlar("backup", "create", "db");
        cluster.ashlar("backup", "restore", "db", "--to", "restored");
        cluster.ashlar("backup", "restore", "old", "--to", "renewed");
        write("renewed", 0, secret);
        cluster.ashlar("backup", "restore", "old", "--overwrite", "--no-snapshot");
        try (Program _ = cluster.startRunner("r1", scratch)) {
            cluster.ashlar("backup", "restore", "db", "--to", "instant", "--instant");
            cluster.ashlar("source", "wait", "instant");
        }

        restoreThroughTheApi("db", "old");
        write("api-old", 0, secret);

        cluster.kill("server-3");
        replaceKey();
        cluster.restart("server-3");
        assertReads(
                secret,
                "server-3",
                "db",
                "clone",
                "restored",
                "renewed",
                "instant",
                "api-db",
                "api-old");
        cluster.ashlar("snapshot", "create", "db@s");
        assertReads(secret, "server-3", "db@s");
        assertFalse(isOnADevice(SECRET));
        assertTrue(isOnADevice("everybody may know this"), "the search finds what is there");
    }

    @Test
    @Tag("long")
    @Tag("full")
    void theCloneOfAnUnencryptedVolumeAndTheKitOutliveTheTables() throws IOException {
        byte[] inherited = image("everybody may know this. ");
        byte[] changed = inherited.clone();
        byte[] text = SECRET.getBytes(US_ASCII);
        System.arraycopy(text, 0, changed, 5000, text.length);
        cluster.createVolume("old", "64MiB");
        write("old", 0, inherited);
        // This data and the budget keep the clones from finishing their copies.
        write("old", 32 << 20, "x".repeat(32 << 20).getBytes(US_ASCII));
        cluster.ashlar("settings", "--encryption", "on", "--copy-budget", "1MiB");
        cluster.ashlar("volume", "clone", "old", "clone");
        assertReads(inherited, "server-2", "clone");
        write("clone", 5000, text);
        cluster.ashlar("snapshot", "create", "clone@s");
        cluster.ashlar("snapshot", "clone", "clone@s", "next");
        assertReads(changed, "server-2", "clone", "clone@s", "next");
        assertTrue(cluster.metadata().volume("clone").volume().origin().isPresent());
        replaceKey();
        cluster.ashlar("encryption", "kit", file("keys"));

        cluster.stop();
        cluster.ashlar(
                "device",
                "export",
                cluster.device("server-1").toString(),
                "--volume",
                "next",
                "--to",
                file("next"),
                "--master-key",
                file("keys"));
        byte[] exported = Files.readAllBytes(scratch.resolve("next"));
        assertArrayEquals(changed, Arrays.copyOf(exported, SIZE));
        assertEquals('x', exported[exported.length - 1]);

        List<String> rebuild =
                new ArrayList<>(
                        List.of(
                                "metadata",
                                "rebuild",
                                "--all-devices",
                                "--default-settings",
                                "--out",
                                file("tables")));
        for (String server : SERVERS) {
            cluster.ashlar(
                    "device",
                    "describe",
                    cluster.device(server).toString(),
                    "--dir",
                    cluster.data(server).toString(),
                    "--out",
                    file(server));
            rebuild.add(file(server));
        }
        cluster.ashlar(rebuild.toArray(String[]::new));
        cluster.erase("metadata-1");
        cluster.ashlar(
                "metadata",
                "import",
                file("tables"),
                "--unchanged",
                "--id",
                "metadata-1",
                "--peers",
                cluster.peers(),
                "--dir",
                cluster.data("metadata-1").toString());
        cluster.startStopped();
        String refusal = cluster.ashlarFails("volume", "create", "new", "--size", "2MiB");
        assertTrue(refusal.contains("ashlar encryption import"), refusal);
        cluster.ashlar("encryption", "import", file("keys"));
        assertReads(changed, "server-2", "clone", "next");
        cluster.ashlar("volume", "flatten", "clone");
        assertReads(changed, "server-3", "clone");
        assertFalse(isOnADevice(SECRET));
    }

    @Test
    @Tag("long")
    @Tag("full")
    void copiesOfUnencryptedSourcesAreEncrypted() throws IOException {
        Files.createDirectory(scratch.resolve("store"));
        cluster.ashlar("store", "add", "main", file("store"), "--save-kit", file("kit"));
        byte[] data = image("everybody may know this. ");
        BackupStoreAccess store = new BackupStoreAccess("main", Optional.empty());
        try (FakeApiServer api = new FakeApiServer(scratch);
                EmbeddedController controller =
                        new EmbeddedController(
                                cluster,
                                new DriverOptions(
                                        Optional.of(api.client()),
                                        Optional.of(store),
                                        Set.of(),
                                        Duration.ZERO,
                                        Optional.empty(),
                                        NodeKey.Mode.OFF,
                                        Optional.empty()));
                QemuNbd source =
                        new QemuNbd(
                                Files.write(scratch.resolve("image"), image(SECRET)),
                                "raw",
                                scratch.resolve("nbd.sock"));
                Program _ = cluster.startRunner("r1", scratch)) {
            createClaim(controller, api, "db", Map.of());
            write("pvc-db", 0, data);
            cluster.ashlar(
                    "backup", "schedule", "pvc-db", "--every", "52w", "--drill-every", "52w");
            cluster.ashlar("backup", "run", "pvc-db");
            cluster.ashlar("settings", "--encryption", "on");

            cluster.ashlar("backup", "drill", "pvc-db");
            createClaim(controller, api, "copy", Map.of("csi.ashlar.io/restore-from", "db"));
            cluster.ashlar("volume", "import", "live", source.address(), "--live");
            cluster.ashlar("source", "wait", "live");
            String before = Instant.now().toString();
            cluster.ashlar("volume", "delete", "pvc-db", "--snapshots", "--force");
            cluster.ashlar("volume", "purge", "pvc-db");
            cluster.ashlar("backup", "restore-all", "--at", before);
        }

        assertReads(data, "server-2", "pvc-db", "pvc-copy");
        write("pvc-db", 0, image(SECRET));
        write("pvc-copy", 0, image(SECRET));
        assertReads(image(SECRET), "server-3", "pvc-db", "pvc-copy", "live");
        assertFalse(isOnADevice(SECRET));
    }

    private static void createClaim(
            EmbeddedController controller,
            FakeApiServer api,
            String name,
            Map<String, String> annotations) {
        CreateVolumeRequest request =
                CsiRequests.create(
                        "pvc-" + name,
                        SIZE,
                        api.claim("shop", name, name, annotations, Map.of()),
                        Optional.empty());
        var _ = controller.call("Controller/CreateVolume", request, CreateVolumeResponse.parser());
    }
}
