package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import csi.v1.Csi.CreateVolumeRequest;
import csi.v1.Csi.CreateVolumeResponse;
import csi.v1.Csi.Volume;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.DriverOptions;
import io.ashlar.ops.kubernetes.FakeApiServer;
import io.ashlar.ops.kubernetes.node.NodeKey;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Restores the backups of claims through CreateVolume, whose calls never wait for the copy. */
@ExtendWith(OnSharedCluster.Plain.class)
@Tag("long")
class CsiRestoreIT {

    private static final int MIB = 1 << 20;
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String CREATE = "Controller/CreateVolume";
    private static final String RESTORE = "csi.ashlar.io/restore-from";

    private final byte[] data = new byte[MIB];
    private LocalCluster cluster;
    private Path store;
    private Path key;
    private FakeApiServer api;
    private EmbeddedController controller;

    @BeforeEach
    void aClaimWithABackup(LocalCluster shared, @TempDir Path scratch) throws IOException {
        cluster = shared;
        store = Files.createDirectory(scratch.resolve("store"));
        key = Files.writeString(scratch.resolve("key"), "0123456789".repeat(4));
        api = new FakeApiServer(scratch);
        controller = startController();
        new Random(1).nextBytes(data);
        controller.call(CREATE, claim("db", "1", 32, Map.of()), CreateVolumeResponse.parser());
        try (BulkClient volume = cluster.attach("server-1", "pvc-1")) {
            volume.write(31L * MIB, data, 0, MIB);
            volume.flush();
        }
        backup("create", "pvc-1");
    }

    @AfterEach
    void close() {
        controller.close();
        api.close();
    }

    private EmbeddedController startController() {
        return new EmbeddedController(
                cluster,
                new DriverOptions(
                        Optional.of(api.client()),
                        Optional.of(new BackupStoreAccess(store.toString(), Optional.of(key))),
                        Set.of(),
                        Duration.ZERO,
                        Optional.empty(),
                        NodeKey.Mode.OFF,
                        Optional.empty()));
    }

    private JsonNode backup(String... words) {
        return cluster.ashlarJson(backupCommand(words));
    }

    private String[] backupCommand(String... words) {
        return Stream.of(
                        List.of("backup"),
                        List.of(words),
                        List.of("-o", "json", "--store=" + store, "--key=" + key))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    private CreateVolumeRequest claim(
            String name, String uid, long mib, Map<String, String> annotations) {
        return CsiRequests.create(
                "pvc-" + uid,
                mib * MIB,
                api.claim("shop", name, uid, annotations, Map.of()),
                Optional.empty());
    }

    private Optional<VolumeRow> find(String volume) {
        return controller.findVolume(volume);
    }

    private void assertRestored(CreateVolumeRequest request) {
        Volume made = controller.call(CREATE, request, CreateVolumeResponse.parser()).getVolume();
        assertEquals(request.getCapacityRange().getRequiredBytes(), made.getCapacityBytes());
        try (BulkClient volume = cluster.attach("server-1", made.getVolumeId())) {
            assertArrayEquals(data, volume.read(31L * MIB, MIB));
        }
        assertTrue(backup("list").get("holds").isEmpty());
    }

    private void assertRefused(Status status, String phrase, CreateVolumeRequest request) {
        CallFailure failure = controller.failure(CREATE, request);
        assertTrue(String.valueOf(failure.getMessage()).contains(phrase), failure::getMessage);
        assertEquals(status, failure.status());
        assertEquals(Optional.empty(), find(request.getName()));
    }

    @Test
    void aClaimIsRestoredOnceItsRequestCanBeMet() throws IOException {
        JsonNode listed = backup("claims", "shop/db").at("/backups/0");
        assertEquals("pvc-1", listed.get("volume").asString());

        assertRefused(
                Status.OUT_OF_RANGE,
                "needs 32MiB, but the claim requests 16MiB",
                claim("copy", "2", 16, Map.of(RESTORE, "db")));
        assertRefused(
                Status.NOT_FOUND,
                "no backup of claim 'shop/other'",
                claim("copy", "3", 64, Map.of(RESTORE, "other")));
        String name = listed.get("name").asString();
        assertRefused(
                Status.NOT_FOUND,
                "its newest are " + name,
                claim("copy", "3", 64, Map.of(RESTORE, "db@never")));

        CreateVolumeRequest larger = claim("copy", "3", 64, Map.of(RESTORE, "db@" + name));
        String right = Files.readString(key);
        Files.writeString(key, "wrong".repeat(8));
        assertRefused(Status.NOT_FOUND, "another key", larger);
        Await.until(
                "the next attempt repeats the failure while it is in progress",
                LIMIT,
                () -> String.valueOf(controller.failureOfOneCall(CREATE, larger).getMessage()),
                message ->
                        message.matches(
                                ".* in progress: .*The last attempt failed: .*another key.*"));
        assertRefused(Status.NOT_FOUND, "another key", larger);
        Files.writeString(key, right);

        Path pack = TestFiles.dataPack(store, "pvc-1");
        byte[] intact = Files.readAllBytes(pack);
        Files.write(pack, new byte[intact.length]);
        assertRefused(Status.INTERNAL, "cannot restore 'shop/db@", larger);
        Files.write(pack, intact);

        assertRestored(larger);
        assertEquals("copy", find("pvc-3").orElseThrow().labels().get("csi.ashlar.io/claim"));
        assertEquals(
                Status.ALREADY_EXISTS,
                controller.refused(CREATE, claim("db", "1", 32, Map.of(RESTORE, "db"))));
    }

    @Test
    void theLatestReleaseReadsABackupWithLabels() {
        String launcher = ReleasedBuild.LATEST.ops().resolve("bin/ashlar").toString();
        String report =
                Program.run(
                        LIMIT, launcher, "backup", "verify", "--store=" + store, "--key=" + key);
        assertTrue(report.contains("pvc-1@"), report);
    }

    /** Runs a restore until its n-th command, and returns whether it was cut off. */
    private boolean killAfter(int commands, CreateVolumeRequest request) {
        boolean killed = controller.killAfter(CREATE, request, commands);
        controller.close();
        return killed;
    }

    /** A controller that was killed during the copy counts as running for 10 s. */
    @Test
    void aRestartedControllerCompletesTheRestore() {
        int last = TestForm.choose(1, Integer.MAX_VALUE);
        boolean killed = true;
        for (int commands = 1; killed && commands <= last; commands++) {
            CreateVolumeRequest request = claim("copy", "k" + commands, 32, Map.of(RESTORE, "db"));
            killed = killAfter(commands, request);
            assertTrue(killed || commands > 5, "a restore needs more commands");
            controller = startController();
            assertRestored(request);
        }
    }

    @Test
    void aClassCanBindAClaimBeforeItsDataIsCopied(@TempDir Path scratch) {
        CreateVolumeRequest plain = claim("copy", "2", 32, Map.of(RESTORE, "db"));
        CreateVolumeRequest instant =
                plain.toBuilder().putParameters("instantRestore", "true").build();
        try (Program _ = cluster.startRunner("r1", scratch)) {
            var _ = controller.call(CREATE, instant, CreateVolumeResponse.parser());
            cluster.ashlar("source", "wait", "pvc-2");
            Await.until(
                    "the hold is released",
                    LIMIT,
                    () -> backup("list").get("holds"),
                    JsonNode::isEmpty);
        }
        assertRestored(instant);
        String events = cluster.ashlar("events");
        assertTrue(events.contains("volume pvc-2 has copied its source"), events);
    }

    @Test
    void aRestoreContinuesAfterItsAnnotationIsRemoved() {
        assertTrue(killAfter(1, claim("copy", "2", 32, Map.of(RESTORE, "db"))));
        controller = startController();

        assertRestored(claim("copy", "2", 32, Map.of()));
    }

    @Test
    @Tag("full")
    void theInterruptedRestoreOfADeletedClaimIsDiscardedWithoutACall() {
        assertTrue(killAfter(4, claim("copy", "2", 32, Map.of(RESTORE, "db"))));
        assertFalse(backup("list").get("holds").isEmpty());
        api.deleteClaim("shop", "copy");
        controller = startController();
        Await.until("the volume is deleted", LIMIT, () -> find("pvc-2"), Optional::isEmpty);
        Await.until(
                "the hold is released",
                LIMIT,
                () -> backup("list").get("holds"),
                JsonNode::isEmpty);
    }
}
