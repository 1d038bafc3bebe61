package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests encrypted volumes, whose devices reveal no data without a master key. */
@Tag("long")
class EncryptionIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int IMAGE_BYTES = 8 << 20;
    private static final String SECRET = "the bridge is open at night. ";
    private static final String KNOWN = "everybody may know this text. ";
    private static final String OLD = "2026 " + "0123456789abcdef".repeat(4) + "\n";
    private static final String NEW = "2027 " + "fedcba9876543210".repeat(4) + "\n";
    private static final String WRONG = "2027 " + "00112233445566ff".repeat(4) + "\n";

    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");

    @TempDir Path scratch;

    private Path keys;

    @BeforeEach
    void makeKeys() throws IOException {
        Program.require("nbdcopy", "libnbd-bin");
        Program.require("qemu-img", "qemu-utils");
        Writer.require();
        keys = scratch.resolve("master.keys");
        Files.writeString(keys, OLD);
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
    }

    private Path image(String text) throws IOException {
        String all = text.repeat(IMAGE_BYTES / text.length() + 1).substring(0, IMAGE_BYTES);
        return Files.writeString(scratch.resolve("image-" + text.length()), all);
    }

    private void assertReads(Path image, String uri) throws IOException {
        Path copy = scratch.resolve("copy");
        Files.deleteIfExists(copy);
        Program.run(LIMIT, "nbdcopy", uri, copy.toString());
        assertEquals(-1, Files.mismatch(image, copy), uri);
    }

    /** Returns whether any file of a server's device contains the text. */
    private static boolean found(LocalCluster cluster, String server, String text) {
        return !Program.run(
                        LIMIT,
                        "sh",
                        "-c",
                        "grep -rlaF \"$1\" \"$2\" || true",
                        "sh",
                        text,
                        cluster.device(server).toString())
                .isBlank();
    }

    @Test
    void devicesTellNothingAndKeysAreRotatedUnderWrites() throws IOException {
        Path secret = image(SECRET);
        Path known = image(KNOWN);
        try (LocalCluster cluster = start()) {
            cluster.awaitMasterKeys(keys, LIMIT);
            cluster.createVolume("secret", "8MiB", "--master-key", keys.toString());
            cluster.createVolume("busy", "64MiB", "--master-key", keys.toString());
            cluster.createVolume("known", "8MiB");
            Clients.copyAndFlush(LIMIT, secret.toString(), cluster.uri("server-1", "secret"));
            Clients.copyAndFlush(LIMIT, known.toString(), cluster.uri("server-1", "known"));
            cluster.ashlar("snapshot", "create", "secret@monday");
            cluster.ashlar("snapshot", "clone", "secret@monday", "heir");

            try (Writer writer =
                    Writer.start(
                            Writer.paced(),
                            cluster.uri("server-1", "busy"),
                            cluster.uri("server-2", "busy"))) {
                writer.awaitMore(100, LIMIT);
                cluster.kill("server-1");
                writer.awaitMore(100, LIMIT);

                Files.writeString(keys, NEW + OLD);
                cluster.restart("server-1");
                hangUp(cluster, "2026", "2027");
                long epoch = cluster.volume("busy").epoch();
                cluster.ashlar("volume", "rekey", "--all", "--master-key", keys.toString());
                assertEquals("2027", cluster.volume("busy").masterKey().orElseThrow());
                writer.awaitMore(100, LIMIT);
                assertEquals(epoch, cluster.volume("busy").epoch(), "nobody had to wait");

                Files.writeString(keys, NEW);
                hangUp(cluster, "2027");
                cluster.kill("server-2");
                writer.awaitMore(100, LIMIT);
                writer.finish();
                cluster.restart("server-2");
            }
            cluster.awaitInSync("secret", LIMIT);
            for (String server : SERVERS) {
                assertFalse(found(cluster, server, SECRET), server);
                assertTrue(found(cluster, server, KNOWN), "the search finds what is there");
                assertReads(secret, cluster.uri(server, "secret"));
                assertReads(secret, cluster.uri(server, "secret@monday"));
                assertReads(secret, cluster.uri(server, "heir"));
            }
        }
    }

    @Test
    @Tag("full")
    void aWrongKeyIsRefusedAndDestroysNothing() throws IOException {
        Path secret = image(SECRET);
        try (LocalCluster cluster = start()) {
            Files.writeString(keys, NEW);
            hangUp(cluster, "2027");
            cluster.createVolume("secret", "8MiB", "--master-key", keys.toString());
            Clients.copyAndFlush(LIMIT, secret.toString(), cluster.uri("server-1", "secret"));

            // One server has a wrong key under that name. The other servers serve its clients.
            Files.writeString(keys, WRONG);
            cluster.restart("server-1");
            Files.writeString(keys, NEW);
            assertReads(secret, cluster.uri("server-1", "secret"));

            Files.writeString(keys, WRONG);
            for (String server : SERVERS) {
                cluster.restart(server);
            }
            String uri = cluster.uri("server-1", "secret");
            String refusal =
                    Program.runToFailure(LIMIT, "qemu-img", "info", uri); // prints the reason
            assertTrue(refusal.contains("master key '2027'"), refusal);
            Program.runToFailure(LIMIT, "nbdcopy", secret.toString(), uri);

            Files.writeString(keys, NEW);
            hangUp(cluster, "2027");
            assertReads(secret, uri);
        }
    }

    @Test
    @Tag("full")
    void backupsAndExportsNeedAKey() throws IOException {
        Path secret = image(SECRET);
        Files.createDirectory(scratch.resolve("store"));
        Path backupKey = Files.writeString(scratch.resolve("backup.key"), "k".repeat(44));
        String[] store = {
            "--store", scratch.resolve("store").toString(), "--key", backupKey.toString()
        };
        try (LocalCluster cluster = start()) {
            cluster.awaitMasterKeys(keys, LIMIT);
            cluster.createVolume("secret", "8MiB", "--master-key", keys.toString());
            String uri = cluster.uri("server-1", "secret");
            Clients.copyAndFlush(LIMIT, secret.toString(), uri);

            String plain = cluster.ashlarFails("backup", "create", "secret", "--store", store[1]);
            assertTrue(plain.contains("add --key"), plain);
            cluster.ashlar(with(store, "backup", "create", "secret"));
            String refused =
                    cluster.ashlarFails(with(store, "backup", "restore", "secret", "--to", "b"));
            assertTrue(refused.contains("add --master-key"), refused);
            cluster.ashlar(
                    with(
                            store,
                            "backup",
                            "restore",
                            "secret",
                            "--to",
                            "back",
                            "--master-key",
                            keys.toString()));
            assertReads(secret, cluster.uri("server-1", "back"));
            for (String server : SERVERS) {
                assertFalse(found(cluster, server, SECRET), server);
            }

            cluster.awaitInSync("secret", LIMIT);
            awaitLeaseReleased(cluster, "secret");
            cluster.kill("server-1");
            String[] export = {
                "device",
                "export",
                cluster.device("server-1").toString(),
                "--volume",
                "secret",
                "--to",
                scratch.resolve("exported").toString()
            };
            String locked = cluster.ashlarFails(export);
            assertTrue(locked.contains("master key '2026'"), locked);
            String[] masterKey = {"--master-key", keys.toString()};
            cluster.ashlar(with(masterKey, export));
            assertEquals(-1, Files.mismatch(secret, scratch.resolve("exported")));

            // The next takeover updates the wrapped key that is stored with the mirrors.
            cluster.restart("server-1");
            Files.writeString(keys, NEW + OLD);
            hangUp(cluster, "2026", "2027");
            cluster.awaitInSync("secret", LIMIT);
            cluster.ashlar(with(masterKey, "volume", "rekey", "secret"));
            awaitLeaseReleased(cluster, "secret");
            assertReads(secret, uri);
            cluster.kill("server-1");
            Files.writeString(keys, NEW);
            Files.delete(scratch.resolve("exported"));
            cluster.ashlar(with(masterKey, export));
            assertEquals(-1, Files.mismatch(secret, scratch.resolve("exported")));
        }
    }

    private static String[] with(String[] options, String... words) {
        return Stream.concat(Stream.of(words), Stream.of(options)).toArray(String[]::new);
    }

    /** Sends SIGHUP to all servers, and waits until they have loaded these master keys. */
    private void hangUp(LocalCluster cluster, String... names) {
        for (String server : SERVERS) {
            cluster.hangUp(server, "SIGHUP: now in use: " + names.length + " master key");
        }
        cluster.awaitMasterKeys(keys, LIMIT);
    }

    private LocalCluster start() {
        // A lease that followed its client would change the epochs that a test compares.
        return LocalCluster.startPlain(
                "encryption",
                "--server-option=--master-key",
                "--server-option=" + keys,
                "--server-option=--lease-follow-delay=0");
    }

    private static void awaitLeaseReleased(LocalCluster cluster, String name) {
        cluster.await(
                "the lease is released", name, LIMIT, volume -> volume.coordinator().isEmpty());
    }
}
