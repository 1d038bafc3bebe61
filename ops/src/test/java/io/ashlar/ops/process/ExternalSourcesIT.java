package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.attach.BulkClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Follows the instant restore of protect/restore.md and the live import of use/volumes.md, with
 * TLS, and interrupts their copies.
 */
@Tag("long")
class ExternalSourcesIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int MIB = 1 << 20;

    /** Clients use the end of an image, which a slow copy reaches after minutes. */
    private static final int END = 192 * MIB;

    private static final int SIZE = END + 24 * MIB + 512;
    private static final String SECRET = "a line that only the source has\n";

    @TempDir static Path shared;
    @TempDir Path scratch;

    private static LocalCluster cluster;
    private static Program runner;
    private static Path master;

    @BeforeAll
    static void start() throws IOException {
        master = TestFiles.writeKey(shared.resolve("master.keys"), "2026 " + "ab".repeat(32));
        cluster =
                LocalCluster.start(
                        "sources",
                        "--device-bytes=" + 2048L * MIB,
                        "--server-option=--master-key=" + master);
        runner = cluster.startRunner("r1", shared);
        cluster.awaitMasterKeys(master, LIMIT);
    }

    @AfterAll
    static void stop() {
        try (LocalCluster _ = cluster) {
            runner.close();
        }
    }

    /** Returns an image with random data, text, zeros and a partial last block. */
    private static byte[] image() {
        byte[] image = new byte[SIZE];
        new Random(1).nextBytes(image);
        Arrays.fill(image, 8 * MIB, 20 * MIB, (byte) 0);
        byte[] text = SECRET.repeat(4096).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(text, 0, image, END + 6 * MIB, text.length);
        return image;
    }

    /** Makes the copies take minutes, or lets them run. */
    private static void slowCopies(boolean slow) {
        cluster.ashlar("settings", "--copy-budget", slow ? "1MiB" : "0");
    }

    private static JsonNode source(String volume) {
        return cluster.ashlarJson("source", "list", "-o", "json")
                .get("sources")
                .valueStream()
                .filter(one -> one.get("volume").asString().equals(volume))
                .findFirst()
                .orElseThrow();
    }

    private static void change(String volume, byte[] model) {
        byte[] data = "written by a client".getBytes(StandardCharsets.US_ASCII);
        try (BulkClient client = cluster.attach("server-2", volume)) {
            client.write(END + 16 * MIB + 100, data, 0, data.length);
            client.zero(END + 17 * MIB, MIB + 4096);
            client.flush();
        }
        System.arraycopy(data, 0, model, END + 16 * MIB + 100, data.length);
        Arrays.fill(model, END + 17 * MIB, END + 18 * MIB + 4096, (byte) 0);
    }

    private static void assertContent(String volume, byte[] model, int from, int to) {
        try (BulkClient client = cluster.attach("server-3", volume)) {
            for (int at = from; at < to; at += 4 * MIB) {
                int end = Math.min(to, at + 4 * MIB);
                assertArrayEquals(
                        Arrays.copyOfRange(model, at, end), client.read(at, end - at), "at " + at);
            }
        }
    }

    private static void assertMentions(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    @Tag("full")
    void aRestoreIsUsableAtOnceAndSurvivesItsRunnerAndItsCoordinator() throws Exception {
        byte[] model = image();
        Path store = Files.createDirectory(scratch.resolve("store"));
        cluster.ashlar(
                "store",
                "add",
                "main",
                store.toString(),
                "--save-kit",
                scratch.resolve("kit").toString());
        cluster.createVolume("db", Integer.toString(SIZE));
        cluster.ashlar(
                "volume", "import", "db", Files.write(scratch.resolve("db.img"), model).toString());
        cluster.ashlar("volume", "label", "db", "tier=gold");
        cluster.ashlar("backup", "create", "db");
        cluster.ashlar("volume", "delete", "db", "--yes", "--purge");
        assertMentions(
                "no backup", cluster.ashlarFails("backup", "restore", "db@missing", "--instant"));

        slowCopies(true);
        cluster.ashlar("backup", "restore-all", "--instant");
        assertContent("db", model, END + 20 * MIB, SIZE);
        change("db", model);
        assertEquals("copying", source("db").get("state").asString());
        assertMentions("instant restore of backup db@", cluster.ashlar("volume", "list"));
        assertMentions("tier=gold", cluster.ashlar("volume", "show", "db"));
        assertMentions("still copying", cluster.ashlarFails("snapshot", "create", "db@early"));
        assertMentions("instant restore to volume 'db'", cluster.ashlar("backup", "list"));

        runner.kill();
        assertContent("db", model, END + 20 * MIB, SIZE); // what was fetched is stored
        cluster.kill(cluster.volume("db").coordinator().orElseThrow());
        Await.until(
                "the missing runner is reported",
                LIMIT,
                () -> cluster.ashlar("volume", "list").contains("no runner serves it"));
        cluster.startStopped();
        runner = cluster.daemon("runner", "--name", "r2");
        assertContent("db", model, END + 4 * MIB, END + 20 * MIB);

        slowCopies(false);
        cluster.ashlar("source", "wait", "db");
        Await.until(
                "the hold is released",
                LIMIT,
                () -> cluster.ashlarJson("source", "list", "-o", "json").get("sources").isEmpty());
        assertFalse(cluster.ashlar("backup", "list").contains("instant restore"));
        Files.move(store, scratch.resolve("gone"));
        assertContent("db", model, 0, SIZE);
        cluster.ashlar("snapshot", "create", "db@late");
        assertMentions("volume db has copied its source", cluster.ashlar("events"));
    }

    @Test
    @Tag("full")
    void restoresEndWhileAServerIsDeadAndItsMirrorsCatchUp() throws Exception {
        String store = "--store=" + Files.createDirectory(scratch.resolve("store"));
        byte[] data = new byte[48 * MIB];
        new Random(3).nextBytes(data);
        cluster.createVolume("lost", "48MiB");
        cluster.ashlar(
                "volume",
                "import",
                "lost",
                Files.write(scratch.resolve("lost.img"), data).toString());
        cluster.ashlar("backup", "create", "lost", store);

        slowCopies(true);
        cluster.ashlar("backup", "restore", "lost", "--to=before", "--instant", store);
        cluster.kill("server-1");
        cluster.ashlar("backup", "restore", "lost", "--to=after", "--instant", store);
        slowCopies(false);
        List<String> volumes = List.of("before", "after");
        for (String volume : volumes) {
            cluster.ashlar("source", "wait", volume);
            cluster.ashlar("backup", "create", volume, store);
        }

        cluster.startStopped();
        volumes.forEach(volume -> cluster.awaitInSync(volume, LIMIT));
        cluster.kill("server-2");
        cluster.kill("server-3");
        for (String volume : volumes) {
            try (BulkClient client = cluster.attach("server-1", volume)) {
                for (int at = 0; at < data.length; at += MIB) {
                    assertArrayEquals(Arrays.copyOfRange(data, at, at + MIB), client.read(at, MIB));
                }
            }
        }
        cluster.startStopped();
        volumes.forEach(volume -> cluster.awaitInSync(volume, LIMIT));
    }

    @Test
    @Tag("full")
    void anImportWaitsForItsSourceAndRefusesAnotherOne() throws Exception {
        byte[] model = image();
        Path raw = Files.write(scratch.resolve("vm.img"), model);
        Path disk = scratch.resolve("vm.qcow2");
        Program.run(LIMIT, "qemu-img", "convert", "-O", "qcow2", raw.toString(), disk.toString());
        Path socket = scratch.resolve("nbd.sock");
        String address = "nbd+unix:///?socket=" + socket;
        String[] start = {
            "volume", "import", "vm", address, "--live", "--master-key", master.toString()
        };
        assertMentions("cannot open the NBD export", cluster.ashlarFails(start));
        assertMentions("vm", cluster.ashlarFails("volume", "show", "vm"));

        slowCopies(true);
        try (QemuNbd _ = new QemuNbd(disk, "qcow2", socket)) {
            cluster.ashlar(start);
            assertContent("vm", model, END + 20 * MIB, SIZE);
            change("vm", model);
        }
        byte[] other = image();
        other[0]++;
        try (QemuNbd _ = new QemuNbd(Files.write(raw, other), "raw", socket)) {
            Await.until(
                    "the change is found",
                    LIMIT,
                    () ->
                            source("vm")
                                    .path("failure")
                                    .asString()
                                    .contains("other content at offset 0"));
            assertMentions(
                    "volume 'vm' is unavailable",
                    cluster.ashlar("explain", "vm") + cluster.ashlar("status"));
        }
        Path moved = scratch.resolve("moved.sock");
        try (QemuNbd _ = new QemuNbd(disk, "qcow2", moved)) {
            cluster.ashlar("source", "move", "vm", "nbd+unix:///?socket=" + moved);
            slowCopies(false);
            cluster.ashlar("source", "wait", "vm");
        }
        assertContent("vm", model, 0, SIZE);
    }

    @Test
    @Tag("full")
    void aSourceThatChangesDuringAShortCopyIsNotReportedAsCopied() throws Exception {
        Path raw = Files.write(scratch.resolve("short.img"), image());
        slowCopies(true);
        try (QemuNbd export = new QemuNbd(raw, "raw", scratch.resolve("nbd.sock"));
                RandomAccessFile file = new RandomAccessFile(raw.toFile(), "rw")) {
            cluster.ashlar("volume", "import", "short", export.address(), "--live");
            assertContent("short", image(), END + 20 * MIB, SIZE);
            file.writeLong(1);
            slowCopies(false);
            Await.until(
                    "the change is found",
                    LIMIT,
                    () ->
                            source("short")
                                    .path("failure")
                                    .asString()
                                    .contains("other content at offset 0"));
            cluster.ashlar("source", "abandon", "short", "--accept-zeros");
        }
        assertMentions("was abandoned", cluster.ashlarFails("source", "wait", "short"));
    }

    @Test
    @Tag("full")
    void anImportOverTlsNeedsTheServersAuthority() throws Exception {
        Path member = cluster.memberDirectory();
        Path certificates = Files.createDirectory(scratch.resolve("certificates"));
        Files.copy(member.resolve("ca-cert.pem"), certificates.resolve("ca-cert.pem"));
        Files.copy(member.resolve("cert.pem"), certificates.resolve("server-cert.pem"));
        Files.copy(member.resolve("key.pem"), certificates.resolve("server-key.pem"));
        Path raw = Files.write(scratch.resolve("tls.img"), image());
        slowCopies(false);
        try (QemuNbd export = new QemuNbd(raw, certificates)) {
            for (String wrong : List.of(export.address(), export.address().replace("s:", ":"))) {
                assertMentions(
                        "TLS", cluster.ashlarFails("volume", "import", "tls", wrong, "--live"));
            }
            String address = export.address() + Clients.CERTIFICATES + member;
            cluster.ashlar("volume", "import", "tls", address, "--live");
            cluster.ashlar("source", "wait", "tls");
        }
        assertContent("tls", image(), 0, SIZE);
        cluster.ashlar("volume", "delete", "tls", "--yes", "--purge", "--force");
    }

    @Test
    void skippedBlocksAreReportedUntilTheVolumeIsRestoredAgain() throws IOException {
        Path store = Files.createDirectory(scratch.resolve("damaged"));
        String option = "--store=" + store;
        byte[] data = new byte[2 * MIB];
        new Random(2).nextBytes(data);
        Path image = Files.write(scratch.resolve("intact.img"), data);
        cluster.createVolume("saved", "2MiB");
        cluster.ashlar("volume", "import", "saved", image.toString());
        cluster.ashlar("backup", "create", "saved", option);
        try (Stream<Path> packs = Files.list(store.resolve("saved/packs"))) {
            Path pack =
                    packs.filter(file -> file.getFileName().toString().contains("-data-"))
                            .findAny()
                            .orElseThrow();
            byte[] bytes = Files.readAllBytes(pack);
            bytes[1000] ^= 1;
            Files.write(pack, bytes);
        }
        slowCopies(false);

        cluster.ashlarFails(
                "backup", "restore", "saved", "--to=plain", "--skip-unreadable", option);
        cluster.ashlar(
                "backup",
                "restore",
                "saved",
                "--to=early",
                "--skip-unreadable",
                "--instant",
                option);

        for (String volume : List.of("plain", "early")) {
            assertMentions("0+262144", cluster.ashlarFails("source", "wait", volume));
            cluster.ashlar("snapshot", "create", volume + "@zeros");
            cluster.ashlar("volume", "import", volume, image.toString(), "--force");
            cluster.ashlar("source", "wait", volume);
        }

        String export = scratch.resolve("zeros.img").toString();
        cluster.ashlar("volume", "export", "plain", export);
        assertMentions("0+262144", cluster.ashlarFails("volume", "export", "plain@zeros", export));
        cluster.ashlar("backup", "create", "plain@zeros", option);
        assertMentions(
                "zeros",
                cluster.ashlarFails("backup", "restore", "plain@zeros", "--to=again", option));
        cluster.ashlar("snapshot", "revert", "plain@zeros", "--force");
        assertMentions("0+262144", cluster.ashlarFails("source", "wait", "plain"));
    }

    @Test
    void oneFileIsReadFromABackupWithoutACluster() throws Exception {
        Program.requireRoot("it mounts a file system");
        Path tree = Files.createDirectory(scratch.resolve("tree"));
        Files.writeString(tree.resolve("app.conf"), SECRET);
        Path disk = scratch.resolve("files.img");
        Program.run(LIMIT, "mkfs.ext4", "-q", "-d", tree.toString(), disk.toString(), "64M");
        String store = Files.createDirectory(scratch.resolve("store")).toString();
        String key =
                TestFiles.writeKey(scratch.resolve("key"), "0123456789abcdef".repeat(4)).toString();
        cluster.createVolume("files", "64MiB");
        cluster.ashlar("volume", "import", "files", disk.toString());
        cluster.ashlar("backup", "create", "files", "--store", store, "--key", key);

        Path socket = scratch.resolve("my backup.sock");
        try (Program server =
                Program.start(
                        List.of(
                                "bin/ashlar",
                                "backup",
                                "serve",
                                "files",
                                "--store",
                                store,
                                "--key",
                                key,
                                "--socket",
                                socket.toString()))) {
            String uri =
                    server.awaitMatch("it serves", LIMIT, Pattern.compile("read-only at (\\S+)\n"));
            assertMentions(
                    "an NBD export",
                    cluster.ashlar("backup", "list", "--store", store, "--key", key));
            Program.run(LIMIT, "nbdinfo", "--is", "read-only", uri);
            Program.run(
                    LIMIT, "qemu-img", "compare", "-f", "raw", "-F", "raw", disk.toString(), uri);
            String script =
                    """
                    cd "$1"; mkdir image files
                    nbdfuse --pidfile mounted image/db "$2" &
                    trap 'umount files; umount image; wait' EXIT
                    until [ -e mounted ]; do kill -0 $!; sleep 0.1; done
                    mount -o ro,norecovery image/db files
                    cp files/app.conf .
                    """;
            Program.run(LIMIT, "bash", "-ec", script, "-", scratch.toString(), uri);
            assertEquals(SECRET, Files.readString(scratch.resolve("app.conf")));
            server.terminate();
            server.end(LIMIT);
        }
        assertFalse(Files.exists(socket));
        assertFalse(
                cluster.ashlar("backup", "list", "--store", store, "--key", key)
                        .contains("an NBD export"));
    }
}
