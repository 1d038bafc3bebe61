package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import csi.v1.Csi.CapacityRange;
import csi.v1.Csi.ControllerExpandVolumeRequest;
import csi.v1.Csi.ControllerExpandVolumeResponse;
import csi.v1.Csi.ControllerPublishVolumeRequest;
import csi.v1.Csi.ControllerPublishVolumeResponse;
import csi.v1.Csi.ControllerUnpublishVolumeRequest;
import csi.v1.Csi.CreateVolumeRequest;
import csi.v1.Csi.CreateVolumeResponse;
import csi.v1.Csi.DeleteVolumeRequest;
import csi.v1.Csi.NodeExpandVolumeRequest;
import csi.v1.Csi.NodeExpandVolumeResponse;
import csi.v1.Csi.NodePublishVolumeRequest;
import csi.v1.Csi.NodeStageVolumeRequest;
import csi.v1.Csi.NodeUnpublishVolumeRequest;
import csi.v1.Csi.NodeUnstageVolumeRequest;
import csi.v1.Csi.VolumeCapability;
import csi.v1.Csi.VolumeCapability.AccessMode.Mode;
import csi.v1.Csi.VolumeContentSource;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Takes volumes through their Kubernetes life cycle with calls to the CSI driver's socket. */
@ExtendWith(OnSharedCluster.Plain.class)
@Tag("long")
class CsiIT {

    private static final long MIB = 1 << 20;
    private static final VolumeCapability EXT4 =
            CsiRequests.mounted(Mode.SINGLE_NODE_WRITER, "ext4");

    private static final VolumeCapability XFS = CsiRequests.mounted(Mode.SINGLE_NODE_WRITER, "xfs");
    private static final VolumeCapability BLOCK = CsiRequests.block(Mode.SINGLE_NODE_WRITER);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @BeforeAll
    static void require() {
        CsiDriver.require();
    }

    @Test
    void aPodWritesAndItsVolumeMovesOn(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-1", 100 * MIB + 1, EXT4);
            assertEquals(101 * MIB, cluster.volume(volume).size());

            Path pod = driver.at("pod");
            use(driver, volume, publish(driver, volume, "node-a", EXT4), pod, EXT4);
            Files.writeString(pod.resolve("file"), "written");
            leave(driver, volume, pod);
            assertFalse(Files.exists(pod));
            unpublish(driver, volume, "node-a");

            use(driver, volume, publish(driver, volume, "node-a", EXT4), pod, EXT4);
            assertEquals("written", Files.readString(pod.resolve("file")));
            leave(driver, volume, pod);
            unpublish(driver, volume, "node-a");

            driver.call(
                    "Controller/DeleteVolume",
                    DeleteVolumeRequest.newBuilder().setVolumeId(volume).build(),
                    Empty.parser());
            cluster.ashlarFails("volume", "show", volume);
            assertFalse(driver.log().contains("SO_KEEPALIVE"), driver::log);
        }
    }

    @Test
    void aVolumeThatWasWrittenIsNotFormatted(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-written", 64 * MIB, EXT4);
            byte[] data = "data".repeat(1024).getBytes(StandardCharsets.US_ASCII);
            try (BulkClient client = cluster.attach("server-1", volume)) {
                client.write(32 * MIB, data, 0, data.length);
                client.flush();
            }
            String copy =
                    create(
                            driver,
                            "pvc-clone",
                            64 * MIB,
                            EXT4,
                            Optional.of(CsiRequests.ofVolume(volume)));
            for (String each : List.of(volume, copy)) {
                Map<String, String> told = publish(driver, each, "node-a", EXT4);
                CallFailure refusal =
                        assertThrows(
                                CallFailure.class,
                                () -> use(driver, each, told, driver.at("pod"), EXT4));
                assertTrue(
                        String.valueOf(refusal.getMessage()).contains("refusing to format"),
                        refusal::getMessage);
                unpublish(driver, each, "node-a");
            }
        }
    }

    @Test
    @Tag("full")
    void trimmingFreesTheBlocksOfDeletedFiles(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a", "--trim-every=1s")) {
            String volume = create(driver, "pvc-trim", 64 * MIB, EXT4);
            Path pod = driver.at("pod");
            use(driver, volume, publish(driver, volume, "node-a", EXT4), pod, EXT4);
            Files.writeString(pod.resolve("kept"), "kept");
            Files.writeString(pod.resolve("deleted"), "deleted\n".repeat(1 << 20));
            Program.run(LIMIT, "sync", "--file-system", pod.toString());
            Files.delete(pod.resolve("deleted"));
            // If blocks are freed during a trim, ext4 can skip their group until the next mount.
            leave(driver, volume, pod);
            use(driver, volume, publish(driver, volume, "node-a", EXT4), pod, EXT4);
            // The next logged trim may have begun before the deletion.
            long before = trims(driver);
            Await.until("two trims", LIMIT, () -> trims(driver), count -> count >= before + 2);
            leave(driver, volume, pod);
            unpublish(driver, volume, "node-a");
            try (BulkClient client = cluster.attach("server-1", volume)) {
                StringBuilder content = new StringBuilder();
                for (long at = 0; at < 64 * MIB; at += MIB) {
                    content.append(
                            new String(client.read(at, (int) MIB), StandardCharsets.ISO_8859_1)
                                    .replace("\0", ""));
                }
                assertTrue(content.indexOf("kept") >= 0);
                assertEquals(-1, content.indexOf("deleted\ndeleted\n"));
            }
        }
    }

    private static long trims(CsiDriver driver) {
        return driver.log().lines().filter(line -> line.contains("trimmed volume")).count();
    }

    /** A clone has the file system UUID of its source. One node must be able to mount both. */
    @Test
    @Tag("full")
    void aCopyIsMountedBesideItsSourceAndFillsItsVolume(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-3", 300 * MIB, XFS);
            Path source = driver.at("source");
            use(driver, volume, publish(driver, volume, "node-a", XFS), source, XFS);
            Files.writeString(source.resolve("file"), "copied");
            Program.run(LIMIT, "sync", "--file-system", source.toString());

            String copy =
                    create(
                            driver,
                            "pvc-4",
                            600 * MIB,
                            XFS,
                            Optional.of(CsiRequests.ofVolume(volume)));
            Path beside = driver.at("beside");
            use(driver, copy, publish(driver, copy, "node-a", XFS), beside, XFS);
            assertEquals("copied", Files.readString(beside.resolve("file")));
            assertTrue(Files.getFileStore(beside).getTotalSpace() > 500 * MIB);
            leave(driver, copy, beside);
            leave(driver, volume, source);
            unpublish(driver, copy, "node-a");
            unpublish(driver, volume, "node-a");
        }
    }

    /** Another process keeps the mount in its own mount namespace, as monitoring agents do. */
    @Test
    @Tag("full")
    void whatAPodWroteIsThereThoughAnotherHoldsItsMount(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-5", 32 * MIB, EXT4);
            Path pod = driver.at("pod");
            use(driver, volume, publish(driver, volume, "node-a", EXT4), pod, EXT4);
            Path looking = scratch.resolve("looking");
            String look = "touch %s; exec sleep 600".formatted(looking);
            try (Program _ = Program.start(List.of("unshare", "--mount", "sh", "-c", look))) {
                Await.until("the agent looks", LIMIT, () -> Files.exists(looking), sees -> sees);
                Files.writeString(pod.resolve("file"), "written last");
                leave(driver, volume, pod);
                unpublish(driver, volume, "node-a");

                use(driver, volume, publish(driver, volume, "node-a", EXT4), pod, EXT4);
                assertEquals("written last", Files.readString(pod.resolve("file")));
            }
            leave(driver, volume, pod);
            unpublish(driver, volume, "node-a");
        }
    }

    /** A file system that is mounted without replaying its journal can show incomplete files. */
    @Test
    @Tag("full")
    void readersGetAFileSystemThatIsWhole(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        VolumeCapability reading = CsiRequests.mounted(Mode.MULTI_NODE_READER_ONLY, "ext4");
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-6", 32 * MIB, EXT4);
            Path pod = driver.at("pod");
            use(driver, volume, publish(driver, volume, "node-a", EXT4), pod, EXT4);
            Files.writeString(pod.resolve("file"), "whole");
            String torn =
                    create(
                            driver,
                            "pvc-7",
                            32 * MIB,
                            reading,
                            Optional.of(CsiRequests.ofVolume(volume)));
            NodeStageVolumeRequest stage =
                    NodeStageVolumeRequest.newBuilder()
                            .setVolumeId(torn)
                            .putAllPublishContext(publish(driver, torn, "node-a", reading))
                            .setStagingTargetPath(driver.at("staging-" + torn).toString())
                            .setVolumeCapability(reading)
                            .build();
            assertEquals(Status.FAILED_PRECONDITION, driver.refused("Node/NodeStageVolume", stage));
            assertFalse(Files.exists(driver.at("node-a.notes/" + torn)), "it is still attached");
            driver.call(
                    "Node/NodeUnstageVolume",
                    NodeUnstageVolumeRequest.newBuilder()
                            .setVolumeId(torn)
                            .setStagingTargetPath(stage.getStagingTargetPath())
                            .build(),
                    Empty.parser());
            leave(driver, volume, pod);
            unpublish(driver, volume, "node-a");

            String whole =
                    create(
                            driver,
                            "pvc-8",
                            32 * MIB,
                            reading,
                            Optional.of(CsiRequests.ofVolume(volume)));
            use(driver, whole, publish(driver, whole, "node-a", reading), pod, reading);
            assertEquals("whole", Files.readString(pod.resolve("file")));
            leave(driver, whole, pod);
            unpublish(driver, whole, "node-a");
        }
    }

    /**
     * Simulates a controller that crashed after growing the volume, before notifying its clients.
     */
    @Test
    @Tag("full")
    void growthIsHeardOfWhenItIsAskedForAgain(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-9", 300 * MIB, XFS);
            Path pod = driver.at("pod");
            use(driver, volume, publish(driver, volume, "node-a", XFS), pod, XFS);
            cluster.ashlar("volume", "grow", volume, "--size", "600MiB");
            CapacityRange range = CapacityRange.newBuilder().setRequiredBytes(600 * MIB).build();
            driver.call(
                    "Controller/ControllerExpandVolume",
                    ControllerExpandVolumeRequest.newBuilder()
                            .setVolumeId(volume)
                            .setCapacityRange(range)
                            .setVolumeCapability(XFS)
                            .build(),
                    ControllerExpandVolumeResponse.parser());
            driver.call(
                    "Node/NodeExpandVolume",
                    NodeExpandVolumeRequest.newBuilder()
                            .setVolumeId(volume)
                            .setVolumePath(pod.toString())
                            .setCapacityRange(range)
                            .setVolumeCapability(XFS)
                            .build(),
                    NodeExpandVolumeResponse.parser());
            assertTrue(Files.getFileStore(pod).getTotalSpace() > 500 * MIB);
            leave(driver, volume, pod);
            unpublish(driver, volume, "node-a");
        }
    }

    /** Simulates a staging call that failed after mounting, before it grew the file system. */
    @Test
    @Tag("full")
    void aRepeatedStagingGrowsTheFileSystem(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-10", 600 * MIB, XFS);
            Map<String, String> context = publish(driver, volume, "node-a", XFS);
            Path pod = driver.at("pod");
            Path staging = Files.createDirectory(driver.at("staging-" + volume));
            driver.call(
                    "Node/NodeStageVolume",
                    NodeStageVolumeRequest.newBuilder()
                            .setVolumeId(volume)
                            .putAllPublishContext(context)
                            .setStagingTargetPath(staging.toString())
                            .setVolumeCapability(BLOCK)
                            .build(),
                    Empty.parser());
            String device = Files.readString(driver.at("node-a.notes/" + volume + "/device"));
            Program.run(LIMIT, "mkfs.xfs", "-q", "-K", "-d", "size=300m", device);
            Program.run(LIMIT, "mount", device, staging.toString());

            use(driver, volume, context, pod, XFS);
            assertTrue(Files.getFileStore(pod).getTotalSpace() > 500 * MIB);
            leave(driver, volume, pod);
            unpublish(driver, volume, "node-a");
        }
    }

    @Test
    @Tag("full")
    void aWritableRawVolumeIsPublishedReadOnly(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-11", 16 * MIB, BLOCK);
            Path writer = driver.at("writer");
            use(driver, volume, publish(driver, volume, "node-a", BLOCK), writer, BLOCK);
            Path reader = publishReadOnly(driver, volume);
            publishReadOnly(driver, volume);
            fill(writer, 'a');
            Program.runToFailure(LIMIT, "sh", "-c", filling(reader, 'b'));
            assertEquals("a", contents(reader));

            driver.call(
                    "Node/NodeUnpublishVolume",
                    NodeUnpublishVolumeRequest.newBuilder()
                            .setVolumeId(volume)
                            .setTargetPath(writer.toString())
                            .build(),
                    Empty.parser());
            NodeUnstageVolumeRequest unstage =
                    NodeUnstageVolumeRequest.newBuilder()
                            .setVolumeId(volume)
                            .setStagingTargetPath(driver.at("staging-" + volume).toString())
                            .build();
            assertEquals(
                    Status.FAILED_PRECONDITION, driver.refused("Node/NodeUnstageVolume", unstage));
            assertEquals("a", contents(reader));
            leave(driver, volume, reader);
            unpublish(driver, volume, "node-a");
        }
    }

    /** The new volume gets the same export name as the one whose device is still attached. */
    @Test
    @Tag("full")
    void aVolumeThatIsCreatedAgainGetsANewDevice(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(driver, "pvc-13", 16 * MIB, BLOCK);
            Path disk = driver.at("disk");
            Map<String, String> context = publish(driver, volume, "node-a", BLOCK);
            use(driver, volume, context, disk, BLOCK);
            fill(disk, 'a');
            cluster.ashlar("volume", "delete", volume, "--force");

            create(driver, "pvc-13", 32 * MIB, BLOCK);
            assertEquals(context, publish(driver, volume, "node-a", BLOCK));
            use(driver, volume, context, disk, BLOCK);
            assertEquals(
                    32 * MIB + "\n",
                    Program.run(LIMIT, "blockdev", "--getsize64", disk.toString()));
            fill(disk, 'b');
            assertEquals("b", first(disk));
            leave(driver, volume, disk);
            unpublish(driver, volume, "node-a");
        }
    }

    @Test
    void writesContinueAfterTheServerAndThePluginAreKilled(
            LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver first = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(first, "pvc-12", 16 * MIB, BLOCK);
            Path disk = first.at("disk");
            use(first, volume, publish(first, volume, "node-a", BLOCK), disk, BLOCK);
            fill(disk, 'a');
            String connected =
                    Stream.of("server-1", "server-2", "server-3")
                            .filter(server ->
                                    first.log().contains("is connected to " + cluster.nbd(server)))
                            .findAny()
                            .orElseThrow();
            cluster.kill(connected);
            fill(disk, 'b');
            assertEquals("b", contents(disk));

            first.kill();
            try (Program writer = Program.start(List.of("sh", "-c", filling(disk, 'c')));
                    CsiDriver second = CsiDriver.start(cluster, scratch, "node-a")) {
                writer.succeed(LIMIT);
                assertEquals("c", contents(disk));
                leave(second, volume, disk);
                unpublish(second, volume, "node-a");
            }
        }
    }

    /** A kubelet that restarts stages its volumes again, and does not unstage them first. */
    @Test
    @Tag("full")
    void aFencedNodeStagesAVolumeThatIsPublishedAgain(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        try (CsiDriver first = CsiDriver.start(cluster, scratch, "node-a")) {
            String volume = create(first, "pvc-14", 16 * MIB, EXT4);
            Path pod = first.at("pod");
            use(first, volume, publish(first, volume, "node-a", EXT4), pod, EXT4);
            Files.writeString(pod.resolve("file"), "flushed");
            Program.run(LIMIT, "sync", "--file-system", pod.toString());
            unpublish(first, volume, "node-a");
            first.kill();
            try (CsiDriver second = CsiDriver.start(cluster, scratch, "node-a")) {
                Path note = second.at("node-a.notes/." + volume + ".released");
                Await.until("it detaches", LIMIT, () -> Files.isSymbolicLink(note), found -> found);
                second.kill();
                try (CsiDriver third = CsiDriver.start(cluster, scratch, "node-a")) {
                    use(third, volume, publish(third, volume, "node-a", EXT4), pod, EXT4);
                    assertEquals("flushed", Files.readString(pod.resolve("file")));
                    Program.run(LIMIT, "sync", "--file-system", pod.toString());
                    leave(third, volume, pod);
                    unpublish(third, volume, "node-a");
                }
            }
        }
    }

    private static String create(CsiDriver driver, String name, long bytes, VolumeCapability use) {
        return create(driver, name, bytes, use, Optional.empty());
    }

    private static String create(
            CsiDriver driver,
            String name,
            long bytes,
            VolumeCapability use,
            Optional<VolumeContentSource> source) {
        CreateVolumeRequest request =
                CsiRequests.create(name, bytes, Map.of("mirrors", "2"), source).toBuilder()
                        .setVolumeCapabilities(0, use)
                        .build();
        return driver.call("Controller/CreateVolume", request, CreateVolumeResponse.parser())
                .getVolume()
                .getVolumeId();
    }

    /** Publishes a volume to a node, and returns the publish context for that node. */
    private static Map<String, String> publish(
            CsiDriver driver, String volume, String node, VolumeCapability use) {
        return driver.call(
                        "Controller/ControllerPublishVolume",
                        ControllerPublishVolumeRequest.newBuilder()
                                .setVolumeId(volume)
                                .setNodeId("node:" + node)
                                .setVolumeCapability(use)
                                .build(),
                        ControllerPublishVolumeResponse.parser())
                .getPublishContextMap();
    }

    private static void unpublish(CsiDriver driver, String volume, String node) {
        driver.call(
                "Controller/ControllerUnpublishVolume",
                ControllerUnpublishVolumeRequest.newBuilder()
                        .setVolumeId(volume)
                        .setNodeId("node:" + node)
                        .build(),
                Empty.parser());
    }

    private static void use(
            CsiDriver driver,
            String volume,
            Map<String, String> told,
            Path pod,
            VolumeCapability use) {
        String staging = driver.at("staging-" + volume).toString();
        driver.call(
                "Node/NodeStageVolume",
                NodeStageVolumeRequest.newBuilder()
                        .setVolumeId(volume)
                        .putAllPublishContext(told)
                        .setStagingTargetPath(staging)
                        .setVolumeCapability(use)
                        .build(),
                Empty.parser());
        driver.call(
                "Node/NodePublishVolume",
                NodePublishVolumeRequest.newBuilder()
                        .setVolumeId(volume)
                        .putAllPublishContext(told)
                        .setStagingTargetPath(staging)
                        .setTargetPath(pod.toString())
                        .setVolumeCapability(use)
                        .build(),
                Empty.parser());
    }

    private static void leave(CsiDriver driver, String volume, Path pod) {
        driver.call(
                "Node/NodeUnpublishVolume",
                NodeUnpublishVolumeRequest.newBuilder()
                        .setVolumeId(volume)
                        .setTargetPath(pod.toString())
                        .build(),
                Empty.parser());
        driver.call(
                "Node/NodeUnstageVolume",
                NodeUnstageVolumeRequest.newBuilder()
                        .setVolumeId(volume)
                        .setStagingTargetPath(driver.at("staging-" + volume).toString())
                        .build(),
                Empty.parser());
    }

    /**
     * Makes the calls that follow a node failure: none goes to the old node, which resumes later.
     */
    @Test
    @Tag("exclusive") // it has a time limit
    void aNodeThatWasFrozenNeverWritesAgain(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        try (CsiDriver old = CsiDriver.start(cluster, scratch.resolve("a"), "node-a");
                CsiDriver next = CsiDriver.start(cluster, scratch.resolve("b"), "node-b")) {
            String volume = create(old, "pvc-2", 16 * MIB, BLOCK);
            Path before = old.at("disk");
            use(old, volume, publish(old, volume, "node-a", BLOCK), before, BLOCK);

            try (Program writer = writing(before, 'a')) {
                Await.until("it writes", LIMIT, () -> first(before), text -> text.equals("a"));
                String client = Files.readString(old.at("node-a.notes/" + volume + "/pid")).strip();
                Program.run(LIMIT, "kill", "-STOP", client);

                long begun = System.nanoTime();
                unpublish(next, volume, "node-a");
                Path after = next.at("disk");
                use(next, volume, publish(next, volume, "node-b", BLOCK), after, BLOCK);
                fill(after, 'b');
                Duration moved = Duration.ofNanos(System.nanoTime() - begun);
                assertTrue(moved.compareTo(Duration.ofSeconds(10)) < 0, moved::toString);

                Program.run(LIMIT, "kill", "-CONT", client);
                leave(old, volume, before);
                writer.end(LIMIT);
                assertEquals("b", contents(after));
                leave(next, volume, after);
                unpublish(next, volume, "node-b");
            }
        }
    }

    private static Path publishReadOnly(CsiDriver driver, String volume) {
        driver.call(
                "Node/NodePublishVolume",
                NodePublishVolumeRequest.newBuilder()
                        .setVolumeId(volume)
                        .setStagingTargetPath(driver.at("staging-" + volume).toString())
                        .setTargetPath(driver.at("reader").toString())
                        .setVolumeCapability(BLOCK)
                        .setReadonly(true)
                        .build(),
                Empty.parser());
        return driver.at("reader");
    }

    /** Fills the disk with one letter repeatedly, with direct I/O, until a write fails. */
    private static Program writing(Path disk, char letter) {
        return Program.start(
                List.of("sh", "-c", "while " + filling(disk, letter) + "; do :; done"));
    }

    private static void fill(Path disk, char letter) {
        Program.run(LIMIT, "sh", "-c", filling(disk, letter));
    }

    private static String filling(Path disk, char letter) {
        return "head -c 16777216 /dev/zero | tr '\\0' %s | dd of=%s bs=1M iflag=fullblock oflag=direct conv=notrunc,fsync status=none"
                .formatted(letter, disk);
    }

    private static String first(Path disk) {
        return Program.run(
                        LIMIT,
                        "sh",
                        "-c",
                        "dd if=" + disk + " bs=4096 count=1 iflag=direct status=none | head -c 1")
                .replace("\0", "");
    }

    /**
     * Returns the contents of the disk, with each run of one letter shortened to a single letter.
     */
    private static String contents(Path disk) {
        return Program.run(
                LIMIT,
                "sh",
                "-c",
                "dd if=" + disk + " bs=1M iflag=direct status=none | tr -s 'a-z\\0'");
    }
}
