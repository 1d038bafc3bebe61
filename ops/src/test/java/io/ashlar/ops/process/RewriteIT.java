package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.ops.attach.BulkClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Interrupts reverts, restores and imports on a server with a small device, and follows the manual
 * to finish or undo them.
 */
@Tag("long")
class RewriteIT {

    private static final int MIB = 1 << 20;
    private static final int SIZE = 56 * MIB;
    private static final int DEVICE = 384 * MIB;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static final LocalCluster CLUSTER =
            LocalCluster.start(
                    "RewriteIT",
                    "--servers=1",
                    "--device-bytes=" + DEVICE,
                    "-Dashlar.timeout.liveness=6s");

    private final Path directory;
    private final String store;

    RewriteIT(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.store = Files.createDirectory(directory.resolve("store")).toString();
    }

    @AfterEach
    void deleteVolumes() {
        CLUSTER.restore();
        Await.until(
                "the device is empty", LIMIT, RewriteIT::space, space -> space.usedBytes() < MIB);
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    /** The first heartbeats of a server report no space yet. */
    private static ServerReport.DeviceSpace space() {
        return Await.until(
                        "the server reports its device",
                        LIMIT,
                        RewriteIT::spaces,
                        spaces -> !spaces.isEmpty())
                .getFirst();
    }

    private static List<ServerReport.DeviceSpace> spaces() {
        Answer.Servers servers =
                (Answer.Servers) CLUSTER.metadata().ask(new Query.ListServers(true));
        return servers.reports().values().stream()
                .flatMap(report -> report.devices().stream())
                .toList();
    }

    private static String ashlar(String line, String... more) {
        return CLUSTER.ashlar(words(line, more));
    }

    private static void refused(String reason, String line, String... more) {
        String said = CLUSTER.ashlarFails(words(line, more));
        assertTrue(said.contains(reason), said);
    }

    private static String[] words(String line, String... more) {
        return Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toArray(String[]::new);
    }

    private static void create(String volume, int bytes) {
        ashlar("volume create " + volume + " --mirrors 1 --size " + bytes);
    }

    private static byte[] random(int bytes, int seed) {
        byte[] data = new byte[bytes];
        new SplittableRandom(seed).nextBytes(data);
        return data;
    }

    /** Writes random data from the start of a volume, and returns it. */
    private static byte[] write(String volume, int bytes, int seed) {
        return write(volume, random(bytes, seed));
    }

    private static byte[] write(String volume, byte[] data) {
        try (BulkClient client = CLUSTER.attach("server-1", volume)) {
            for (int at = 0; at < data.length; at += MIB) {
                client.write(at, data, at, MIB);
            }
            client.flush();
        }
        return data;
    }

    private static byte[] read(String volume) {
        try (BulkClient client = CLUSTER.attach("server-1", volume)) {
            byte[] data = new byte[(int) client.bytes()];
            for (int at = 0; at < data.length; at += MIB) {
                System.arraycopy(client.read(at, MIB), 0, data, at, MIB);
            }
            return data;
        }
    }

    private static List<RewriteRow> rewrites() {
        return ((Answer.Rewrites)
                        CLUSTER.metadata()
                                .ask(new Query.ListRewrites(Optional.empty(), Optional.empty())))
                .rows();
    }

    /** Starts a rewrite of "db" under a rate limit, and freezes it when it has written a part. */
    private static Program halfway(String line, String... more) {
        ashlar("volume set db --bandwidth 8MiB --burst 0");
        Program command = CLUSTER.daemon(words(line, more));
        Await.until(
                "writing has begun",
                LIMIT,
                RewriteIT::rewrites,
                rows -> rows.stream().anyMatch(row -> row.progress().mixed()));
        long used = space().usedBytes();
        Await.until(
                "a part is written",
                LIMIT,
                RewriteIT::space,
                space -> space.usedBytes() > used + MIB);
        command.pause();
        return command;
    }

    private static void removeLimit() {
        ashlar("volume set db --bandwidth 0");
    }

    private static List<String> snapshots() {
        return LocalCluster.json(ashlar("snapshot list db -o json"))
                .get("snapshots")
                .findValuesAsString("name");
    }

    /** Writes to another volume until the device refuses. */
    private static void fillDevice() {
        create("filler", DEVICE);
        StorageException full =
                assertThrows(StorageException.class, () -> write("filler", DEVICE, 9));
        assertEquals(ErrorCode.NO_SPACE, full.code(), full::getMessage);
    }

    @Test
    void aFileSystemComesBackAfterARestoreOverItIsKilledAndUndone() throws IOException {
        Program.require("qemu-img", "qemu-utils");
        Path image = Ext4Image.make(directory, 16, SIZE / MIB);
        create("db", SIZE);
        write("db", SIZE, 1);
        ashlar("backup create db --store", store);
        Program.run(
                LIMIT,
                Clients.forQemu(
                        "qemu-img",
                        "convert",
                        "-n",
                        "-O",
                        "raw",
                        image.toString(),
                        CLUSTER.uri("server-1", "db")));
        String old =
                LocalCluster.json(ashlar("backup list db -o json --store", store))
                        .findValue("name")
                        .asString();
        ashlar("snapshot create db@good");
        ashlar("backup create db@good --store", store);
        ashlar("snapshot delete db@good --yes");

        try (Program restore =
                halfway("backup restore db@" + old + " --overwrite --store", store)) {
            restore.kill();
        }
        removeLimit();

        String reason = "is being rewritten (restore of backup db@" + old + ")";
        refused(reason, "snapshot create db@half");
        refused(reason, "backup create db --store", store);
        refused(reason, "volume publish db --node host");
        refused(reason, "volume export db", directory.resolve("half.img").toString());
        assertThrows(StorageException.class, () -> CLUSTER.attach("server-1", "db").close());
        assertTrue(ashlar("volume list").contains("rewriting"));
        assertEquals(
                "restore of backup db@" + old,
                LocalCluster.json(ashlar("volume list -o json")).findValue("rewrite").asString());
        assertTrue(ashlar("hold list db").contains("db@until-restore-"));
        ashlar("backup prune db --keep 1 --store", store);
        assertTrue(ashlar("backup verify db@" + old + " --store", store).contains(old));
        fillDevice();

        ashlar("rewrite undo db");

        assertArrayEquals(Files.readAllBytes(image), read("db"));
        assertEquals(List.of(), snapshots());
        assertEquals(List.of(), rewrites());
        ashlar("backup prune db --keep 1 --store", store);
        refused("there is no backup", "backup verify db@" + old + " --store", store);
    }

    @Test
    @Tag("full")
    void aRevertIsFinishedOnAFullDeviceAndItsFrozenFirstAttemptIsFenced() {
        create("db", SIZE);
        byte[] monday = write("db", SIZE, 1);
        ashlar("snapshot schedule db --every 1d --keep 7");
        String source =
                Await.until(
                                "the snapshot is taken",
                                LIMIT,
                                () -> LocalCluster.json(ashlar("snapshot list db -o json")),
                                list -> list.findValuesAsString("state").contains("taken"))
                        .findValue("name")
                        .asString();
        write("db", SIZE, 2);

        try (Program revert = halfway("snapshot revert db@" + source + " --yes")) {
            removeLimit();
            fillDevice();
            refused("is held by the revert", "snapshot delete db@" + source + " --yes");
            ashlar("rewrite finish db --force");
            assertArrayEquals(monday, read("db"));

            ashlar("volume delete filler --force --purge");
            ashlar("snapshot unschedule db --snapshots --yes");
            Await.until(
                    "there is free space",
                    LIMIT,
                    RewriteIT::space,
                    space -> space.freeBytes() > 2 * SIZE);
            byte[] newer = write("db", SIZE, 3);
            revert.resume();
            String said = revert.end(LIMIT);
            assertTrue(said.contains("has taken this rewrite over"), said);
            assertArrayEquals(newer, read("db"));
        }
    }

    @Test
    @Tag("full")
    void aKilledRevertContinuesFromItsCheckpoint() {
        ashlar("volume create db --mirrors 1 --extent-size 8MiB --size " + SIZE);
        // The first two extents give a checkpoint. The next four need a request for each block,
        // so that the revert cannot end within LIMIT, however late its heartbeats are.
        byte[] monday = random(SIZE, 1);
        for (int at = 16 * MIB; at < 48 * MIB; at += 2 * Blocks.SIZE) {
            Arrays.fill(monday, at, at + Blocks.SIZE, (byte) 0);
        }
        write("db", monday);
        ashlar("snapshot create db@monday");
        write("db", SIZE, 2);
        ashlar("volume set db --iops 100 --burst 0");
        try (Program revert = CLUSTER.daemon(words("snapshot revert db@monday --yes"))) {
            Await.until(
                    "a checkpoint is recorded",
                    LIMIT,
                    RewriteIT::rewrites,
                    rows -> rows.stream().anyMatch(row -> row.completeExtents(0) > 0));
            revert.kill();
        }
        ashlar("volume set db --iops 0");
        ashlar("rewrite finish db --force");
        assertArrayEquals(monday, read("db"));

        ashlar("snapshot create db@after");
        List<SnapshotMark.Place> changes =
                SnapshotMark.parse(
                                LocalCluster.json(ashlar("snapshot mark db@after -o json"))
                                        .get("mark")
                                        .asString())
                        .orElseThrow()
                        .places();
        assertTrue(
                changes.getFirst().seq() < changes.getLast().seq(),
                "only the later extents were discarded and written again: " + changes);
    }

    @Test
    void aStoppedImportIsFinished() throws IOException {
        Program.require("qemu-img", "qemu-utils");
        create("db", SIZE + MIB);
        byte[] image = write("db", SIZE, 1);
        Path file = Files.write(directory.resolve("disk.raw"), image);
        byte[] expected = write("db", SIZE + MIB, 2);

        try (Program command = halfway("volume import db", file.toString())) {
            command.resume();
            command.terminate();
            command.end(LIMIT);
        }
        removeLimit();
        assertTrue(ashlar("rewrite list").contains("interrupted"));
        assertTrue(ashlar("explain db").contains("ashlar rewrite finish db"));
        assertTrue(ashlar("explain").contains("ashlar rewrite finish db"));
        ashlar("rewrite finish db");
        System.arraycopy(image, 0, expected, 0, SIZE);
        assertArrayEquals(expected, read("db"));
    }

    @Test
    @Tag("full")
    void anUndoListsThePreviousBlocksThatCannotBeRead() throws IOException {
        create("db", SIZE);
        write("db", SIZE, 1);
        ashlar("backup create db --store", store);
        byte[] before = write("db", SIZE, 4);
        damage(Arrays.copyOfRange(before, 8192, 8192 + 64));
        try (Program restore = halfway("backup restore db --overwrite --store", store)) {
            restore.kill();
        }
        removeLimit();

        refused("cannot be read at offset 8192", "rewrite undo db --force");
        refused("unreadable: 4096 bytes at offset 8192", "rewrite undo db --skip-unreadable");

        Arrays.fill(before, 8192, 8192 + 4096, (byte) 0);
        assertArrayEquals(before, read("db"));
        assertEquals(1, snapshots().size());
    }

    /** Inverts the first byte of the place in the device's files that has these bytes. */
    private static void damage(byte[] stored) throws IOException {
        String wanted = new String(stored, StandardCharsets.ISO_8859_1);
        try (Stream<Path> files = Files.list(CLUSTER.device("server-1"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(wanted);
                if (at >= 0) {
                    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                        channel.write(ByteBuffer.wrap(new byte[] {(byte) ~stored[0]}), at);
                        channel.force(false);
                    }
                    return;
                }
            }
        }
        fail("the block is not on the device");
    }

    @Test
    @Tag("full")
    void aRewriteWithoutRoomIsRefusedAndChangesNothing() {
        int size = (int) (space().usableBytes() * 6 / 10 / MIB) * MIB;
        create("db", size);
        byte[] saved = write("db", size, 1);
        ashlar("backup create db --store", store);
        write("db", MIB, 2);
        byte[] before = read("db");
        Await.until(
                "the server reports the data",
                LIMIT,
                RewriteIT::space,
                space -> space.usedBytes() >= size);

        refused(
                "volume 'db' is unchanged: free space, or add --no-snapshot",
                "backup restore db --overwrite --store",
                store);
        assertArrayEquals(before, read("db"));
        assertEquals(List.of(), snapshots());
        assertEquals(List.of(), rewrites());

        ashlar("backup restore db --overwrite --no-snapshot --store", store);
        assertArrayEquals(saved, read("db"));
    }
}
