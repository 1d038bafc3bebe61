package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.volume.VolumeReport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Kills each server in turn while a file system image is copied in and compared (P1, P7). */
class MirrorLossIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final long MIB = 1L << 20;
    private static final int FILES_MIB = TestForm.choose(80, 160);
    private static final int IMAGE_MIB = TestForm.choose(128, 256);
    private static final int CHANGED_MIB = 8;

    @AutoClose
    private final LocalCluster cluster =
            LocalCluster.start("mirror-loss", LocalCluster.THREE_PEERS);

    @Test
    void aCopyOutlivesEveryServerInTurn(@TempDir Path scratch) {
        Program.require("python3", "python3");
        Program.require("mkfs.ext4", "e2fsprogs");
        Program.require("qemu-img", "qemu-utils");
        Program.require("nbdcopy", "libnbd-bin");
        String image = Ext4Image.make(scratch, FILES_MIB, IMAGE_MIB).toString();

        cluster.createVolume("files", IMAGE_MIB + "MiB");

        // 1. A mirror's server dies while the image is copied in through server-1.
        copyInAndKill(image, "server-2");
        assertIdentical(image, "server-1");
        assertTrue(missing(cluster.volume("files")).contains("server-2"));

        // 2. The server returns and resyncs, until the metadata shows its mirror in sync.
        cluster.restart("server-2");
        cluster.awaitInSync("files", LIMIT);
        long missedMost = bytesCopied(Instant.EPOCH);
        assertTrue(missedMost > 0, "nothing was copied");
        assertTrue(missedMost <= IMAGE_MIB * MIB, () -> missedMost + " bytes copied");

        // 3. After missing a small change, it resyncs about that much, not the whole volume.
        cluster.kill("server-2");
        Instant killed = Instant.now();
        change(image);
        change(cluster.uri("server-1", "files"));
        cluster.restart("server-2");
        cluster.awaitInSync("files", LIMIT);
        long missedLittle = bytesCopied(killed);
        // An interrupted resync does not count the blocks whose replies were lost.
        List<Long> staleMib = logged(killed, "is back, (\\d+)[.\\d]*MiB to copy");
        assertTrue(Collections.max(staleMib) >= CHANGED_MIB, staleMib::toString);
        assertTrue(Collections.max(staleMib) <= 2 * CHANGED_MIB, staleMib::toString);
        System.out.println(
                "resync: %d bytes copied after the image, %d after a change of %d MiB"
                        .formatted(missedMost, missedLittle, CHANGED_MIB));

        assertTrue(missedLittle <= 2 * CHANGED_MIB * MIB, () -> missedLittle + " bytes copied");
        JsonNode shown = cluster.ashlarJson("volume", "show", "files", "-o", "json");
        shown.get("mirrors").forEach(m -> assertTrue(m.get("inSync").asBoolean()));

        awaitDevicesThatTellTheirUse();

        // 4. The other two servers die in turn. The resynced mirror must have all the data.
        cluster.kill("server-3");
        assertIdentical(image, "server-1");
        cluster.kill("server-1");
        assertIdentical(image, "server-2");

        // 5. The killed servers start again, and the volume can be deleted.
        cluster.restore();
    }

    /** Waits until every device reports at least the size of the image's files as used. */
    private void awaitDevicesThatTellTheirUse() {
        Await.until(
                "all devices tell how full they are",
                LIMIT,
                () -> cluster.ashlarJson("server", "list", "-o", "json"),
                list ->
                        list.findValues("devices").stream()
                                .map(devices -> devices.get(0))
                                .allMatch(device ->
                                        device.get("used").asLong() >= FILES_MIB * MIB
                                                && device.get("free").asLong() > 0));
    }

    private void copyInAndKill(String image, String victim) {
        String uri = cluster.uri("server-1", "files");
        try (Program copy = Program.start(List.of("nbdcopy", "--flush", image, uri))) {
            cluster.await("the copy has begun", "files", LIMIT, v -> v.coordinator().isPresent());
            copy.pause();
            assertTrue(copy.running(), "the copy was over before the kill");
            cluster.kill(victim);
            copy.resume();
            copy.succeed(LIMIT);
        }
    }

    /** Overwrites a few MiB with a fixed pattern, in an image file or a volume. */
    private static void change(String imageOrUri) {
        String write = "write -P 90 " + (IMAGE_MIB - 2 * CHANGED_MIB) + "M " + CHANGED_MIB + "M";
        Clients.qemuIo(LIMIT, imageOrUri, write, "flush");
    }

    private void assertIdentical(String image, String server) {
        String verdict = Clients.compareRaw(LIMIT, image, cluster.uri(server, "files"));
        assertTrue(verdict.contains("Images are identical."), verdict);
    }

    private static List<String> missing(VolumeReport volume) {
        return volume.mirrors().stream()
                .filter(mirror -> !mirror.inSync())
                .map(VolumeReport.Mirror::server)
                .toList();
    }

    /** Waits until the logs report a resync of server-2 after a time, and returns its bytes. */
    private long bytesCopied(Instant since) {
        return logged(since, "is in sync again, (\\d+) bytes").stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /**
     * Waits for log lines about the mirror on server-2, and returns the number in each. Any server
     * may coordinate a resync.
     */
    private List<Long> logged(Instant since, String message) {
        long mirror =
                cluster.volume("files").mirrors().stream()
                        .filter(one -> one.server().equals("server-2"))
                        .findFirst()
                        .orElseThrow()
                        .id();
        Pattern pattern = Pattern.compile("(?m)^(\\S+Z) .* mirror " + mirror + " " + message);
        return Await.until(
                "a log has '" + message + "'",
                LIMIT,
                () ->
                        Stream.of("server-1", "server-2", "server-3")
                                .flatMap(server -> pattern.matcher(cluster.log(server)).results())
                                .filter(line -> Instant.parse(line.group(1)).isAfter(since))
                                .map(line -> Long.parseLong(line.group(2)))
                                .toList(),
                found -> !found.isEmpty());
    }
}
