package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.attach.BulkClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs command blocks from the manual as they are written. {@link PackageIT} runs those of the
 * install page, {@code ops/guest-test} those of the clients page, and {@link TutorialIT} the
 * tutorial.
 */
@Tag("long")
class PageCommandsIT {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\\n(.*?)```");

    @TempDir Path scratch;

    /** Returns the page's first block that contains {@code words}, with placeholders replaced. */
    private static String block(String page, String words, Map<String, String> values)
            throws IOException {
        String text =
                BLOCK.matcher(Files.readString(ROOT.resolve("ops/docs").resolve(page)))
                        .results()
                        .map(found -> found.group(1))
                        .filter(block -> block.contains(words))
                        .findFirst()
                        .orElseThrow();
        for (Map.Entry<String, String> word : values.entrySet()) {
            assertTrue(text.contains(word.getKey()), text);
            text = text.replace(word.getKey(), word.getValue());
        }
        return text;
    }

    private String run(Path where, String metadata, String commands) {
        return Program.run(
                LIMIT,
                "env",
                "-C",
                where.toString(),
                "PATH=" + ROOT.resolve("ops/bin") + ":" + System.getenv("PATH"),
                "ASHLAR_METADATA=" + metadata,
                "bash",
                "-euxc",
                commands);
    }

    @Test
    @ExtendWith(OnSharedCluster.Plain.class)
    void snapshotsAndBackups(LocalCluster cluster) throws IOException {
        Program.require("qemu-img", "qemu-utils");
        String metadata = cluster.env().get("metadata").asString();
        for (String volume : List.of("data", "log")) {
            cluster.createVolume(volume, "16MiB");
        }
        String listed =
                run(scratch, metadata, block("protect/snapshots.md", "snapshot create", Map.of()));
        assertTrue(listed.contains("log@monday"), listed);
        run(scratch, metadata, block("use/volumes.md", "volume export", Map.of("NAME", "data")));
        assertTrue(Files.size(scratch.resolve("backup.qcow2")) > 0);
        run(scratch, metadata, "ashlar snapshot delete log@monday");
    }

    @Test
    @ExtendWith(OnSharedCluster.Plain.class)
    void lostServersAndDevicesAreRemoved(LocalCluster cluster) throws IOException {
        String metadata = cluster.env().get("metadata").asString();
        try (MetadataClient group = RaftMetadataClient.connect(metadata)) {
            register(group, 1, "/disk-1");
            register(group, 1, "/disk-2"); // the first one was replaced
            register(group, 3, "/disk-1");
            Await.until(
                    "their sessions expire",
                    LIMIT,
                    () -> servers(group),
                    all ->
                            all.stream().filter(row -> row.state() == ServerState.EXPIRED).count()
                                    == 2);
            run(scratch, metadata, block("operate/machines.md", "server remove", Map.of()));
            run(scratch, metadata, "ashlar server remove s1");
            assertTrue(
                    servers(group).stream().noneMatch(row -> row.id().name().matches("s\\d")),
                    () -> servers(group).toString());
        }
    }

    @Test
    @Tag("full")
    void aDeletedVolumeComesBackAfterADrainAndAKeyRotation() throws IOException {
        String oldKey = "2026 " + "01".repeat(32) + "\n";
        String newKey = "2027 " + "23".repeat(32) + "\n";
        Path keys = Files.writeString(scratch.resolve("master.keys"), newKey + oldKey);
        Path oldKeys = Files.writeString(scratch.resolve("old.keys"), oldKey);
        for (Path file : List.of(keys, oldKeys)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        byte[] data = new byte[1 << 20];
        new Random(1).nextBytes(data);
        try (LocalCluster cluster =
                LocalCluster.startPlain(
                        "undelete", "--server-option=--master-key", "--server-option=" + keys)) {
            cluster.awaitMasterKeys(keys, LIMIT);
            cluster.createVolume(
                    "db", "4MiB", "--mirrors", "1", "--master-key", oldKeys.toString());
            String first = cluster.volume("db").mirrors().getFirst().server();
            VolumeId id = new VolumeId(cluster.volume("db").id());
            Supplier<Answer> rows = () -> cluster.metadata().ask(new Query.ReadVolume(id));
            try (BulkClient client = cluster.attach(first, "db")) {
                client.write(0, data, 0, data.length);
                cluster.ashlar("snapshot", "create", "db@monday");
                client.zero(0, data.length);
                client.write(data.length, data, 0, data.length);
                client.flush();
            }
            cluster.await("its lease ends", "db", LIMIT, _ -> isIdle(rows.get()));
            assertTrue(
                    followUndeletePage(cluster, "--undelete-period").contains("db~" + id.value()));

            cluster.ashlar("server", "drain", first);
            Await.until(
                    "its mirror has moved",
                    LIMIT,
                    rows,
                    answer ->
                            isIdle(answer)
                                    && !Rejections.expect(answer, Answer.Volume.class)
                                            .view()
                                            .servers()
                                            .containsKey(new ServerId(first)));
            cluster.ashlar("volume", "rekey", "--all", "--master-key", keys.toString());
            followUndeletePage(cluster, "volume undelete");
            assertEquals(Optional.of("2027"), cluster.volume("db").masterKey());
            try (BulkClient snapshot = cluster.attach(first, "db@monday");
                    BulkClient client = cluster.attach(first, "db")) {
                assertArrayEquals(data, snapshot.read(0, data.length));
                assertArrayEquals(data, client.read(data.length, data.length));

                followUndeletePage(cluster, "volume protect");
                String[] delete = {"volume", "delete", "db", "--snapshots", "--force"};
                assertTrue(cluster.ashlarFails(delete).contains("ashlar volume unprotect db"));
                cluster.ashlar("volume", "unprotect", "db");
                cluster.ashlar(delete);
                Await.until("its coordinator stops", LIMIT, rows, PageCommandsIT::isIdle);
                assertThrows(StorageException.class, () -> client.read(0, 4096));
            }
            assertTrue(followUndeletePage(cluster, "volume purge").contains("(deleted)"));
            assertInstanceOf(Answer.Rejected.class, rows.get());

            cluster.ashlar("settings", "--undelete-period", "1s");
            cluster.createVolume("log", "4MiB", "--mirrors", "1");
            cluster.ashlar("volume", "delete", "log");
            Await.until(
                    "it expires",
                    LIMIT,
                    () -> cluster.ashlar("events"),
                    text -> text.contains("was purged at the end of its undelete period"));
        }
    }

    private static boolean isIdle(Answer volume) {
        return Rejections.expect(volume, Answer.Volume.class)
                .view()
                .volume()
                .lease()
                .holder()
                .isEmpty();
    }

    private static String followUndeletePage(LocalCluster cluster, String words)
            throws IOException {
        return block("use/volumes.md", words, Map.of())
                .lines()
                .map(line -> cluster.ashlar(line.substring("ashlar ".length()).split(" ", -1)))
                .collect(Collectors.joining());
    }

    private static List<ServerRow> servers(MetadataClient group) {
        return ((Answer.Servers) group.ask(new Query.ListServers())).servers();
    }

    private static void register(MetadataClient group, int number, String device) {
        Answer answer =
                group.submit(
                        new Command.RegisterServer(
                                new ServerId("s" + number),
                                new UUID(3, number),
                                device.hashCode(),
                                "default",
                                new HostPort("127.0.0.1", number),
                                new HostPort("127.0.0.1", 100 + number),
                                List.of(
                                        new Command.OfferedDevice(
                                                new DeviceId(new UUID(number, device.hashCode())),
                                                device,
                                                1 << 30))));
        assertTrue(answer instanceof Answer.Registered, answer::toString);
    }

    @Test
    @Tag("full")
    void aClusterOfProcesses() throws IOException {
        Program.require("nbdcopy", "libnbd-bin");
        Program.require("jq", "jq");
        Path image = scratch.resolve("disk.img");
        Files.write(image, new byte[1 << 20]);
        String directory = scratch.resolve("c").toString();
        Map<String, String> values = Map.of("/tmp/c", directory, "disk.img", image.toString());
        String commands = block("internals/testing.md", "local-cluster start", values);
        try {
            run(ROOT, "", commands);
        } finally {
            run(ROOT, "", "ops/local-cluster stop --dir " + directory);
        }
    }
}
