package io.ashlar.ops.health.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.OnFakeSite;
import io.ashlar.ops.health.BundleReport;
import io.ashlar.ops.health.support.BundleEntry;
import io.ashlar.ops.health.support.BundleWriter;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.ZipContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.SynchronousQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests {@code ashlar support-bundle}. {@code SetupIT} searches a real cluster's for secrets. */
class SupportBundleTest extends OnFakeSite {

    private static final String HEX = "0123456789abcdef".repeat(4);
    private static final String BASE64 = "q83v/Kx+".repeat(5) + "Zm8";

    private final Path directory;
    private final Path bundle;

    SupportBundleTest(@TempDir Path directory) {
        this.directory = directory;
        bundle = directory.resolve("bundle.zip");
        environment.put("ASHLAR_CONFIG", directory.resolve("ashlar.conf").toString());
    }

    private Map<String, String> collect() throws IOException {
        succeeds("support-bundle " + bundle, "wrote " + bundle);
        return ZipContent.of(bundle);
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }

    @Test
    void hasTheStateOfTheClusterAndOfThisMachine() throws IOException {
        create("db", 3);
        site.stop("server-2");
        Files.writeString(directory.resolve("server.conf"), "# one\r\nName = s1\r\n", UTF_16);
        write("attach-db.conf", "device = /dev/nbd0");
        write("server.log", "x".repeat(5 << 20) + "\nthe last line\n");

        Map<String, String> files = collect();

        assertFalse(out.contains("cluster/"), out);
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(bundle)));
        assertEquals("name = s1\n", files.get("machine/server.conf"));
        assertEquals("device = /dev/nbd0\n", files.get("machine/attach-db.conf"));
        assertEquals("the last line\n", files.get("machine/server.log"));
        assertContains(files.getOrDefault("machine/system.txt", ""), "Linux", "lo/mtu");
        assertContains(files.getOrDefault("cluster/explain.json", ""), "server-2 is down");
        assertContains(files.getOrDefault("cluster/status.json", ""), "versions");
        assertContains(files.getOrDefault("cluster/events.json", ""), "db");
        for (Map.Entry<String, String> file : files.entrySet()) {
            if (file.getKey().endsWith(".json")) {
                assertTrue(Json.MAPPER.readTree(file.getValue()).isObject(), file::getKey);
            }
        }
    }

    @Test
    void needsNoQuorum() throws IOException {
        write("metadata.log", "no leader\n");
        connector =
                (_, _) -> {
                    throw new StorageException(ErrorCode.UNAVAILABLE, "there is no quorum");
                };

        Map<String, String> files = collect();

        assertContains(out, "it lacks cluster/status.json, ", "there is no quorum");
        assertEquals("no leader\n", files.get("machine/metadata.log"));
        assertContains(
                files.getOrDefault("cluster/explain.json", ""),
                "\"subject\" : \"metadata group\"",
                "there is no quorum");
        assertContains(files.getOrDefault("index.json", ""), "cluster/status.json");
    }

    @Test
    void leavesOutSecretsInTheWrongPlace() throws IOException {
        write("api.env", "anything=hunter2");
        write("keys.conf", "key = hunter2");
        write("api.conf", "# hunter2\ntoken = hunter2\nmaster-key = " + HEX);
        write("runner.conf", "hunter2");
        write(
                "server.log",
                String.join(
                        "\n",
                        "token ashlar_" + HEX,
                        "join ashlar1-" + "Zm8_-".repeat(20),
                        "DHHC-1:01:" + BASE64 + "Zm8Zm:",
                        "NVMeTLSkey-1:01:" + BASE64 + "Zm8Zm:",
                        "key " + BASE64 + "=",
                        "Zm8/".repeat(16),
                        "https://ann:hunter2@s3.example/bucket",
                        "AWS_SECRET_ACCESS_KEY='hunter2'",
                        "secret-key = hunter2"));
        create("db", 3);
        ashlar("volume label db note=password=hunter2 empty=password= db-password=hunter2");

        Map<String, String> files = collect();

        files.forEach((name, text) ->
                List.of("hunter2", HEX, "Zm8")
                        .forEach(secret -> assertFalse(text.contains(secret), name + ": " + text)));
        assertContains(out, "runner.conf is malformed");
        assertContains(files.getOrDefault("machine/server.log", ""), "@s3.example/bucket");
        JsonNode volumes = Json.MAPPER.readTree(files.get("cluster/volume-list.json"));
        assertEquals("password=[removed]", volumes.findPath("note").asString());
    }

    @Test
    void replacesNoFile() throws IOException {
        write("bundle.zip", "earlier");
        fails("exists", "support-bundle " + bundle);
        assertEquals("earlier", Files.readString(bundle));
        fails("is a directory", "support-bundle " + directory);
        fails("cannot write", "support-bundle " + directory.resolve("absent/bundle.zip"));
    }

    @Test
    void anEntryThatHangsIsListedAsMissing() throws IOException {
        BundleReport report =
                BundleWriter.write(
                        bundle,
                        List.of(new BundleEntry("hung", new SynchronousQueue<String>()::take)),
                        Duration.ofMillis(50));

        assertEquals("hung", report.missing().getFirst().name());
        assertContains(ZipContent.of(bundle).getOrDefault("index.json", ""), "no answer");
    }
}
