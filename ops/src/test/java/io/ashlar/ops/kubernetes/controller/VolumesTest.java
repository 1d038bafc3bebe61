package io.ashlar.ops.kubernetes.controller;

import static io.ashlar.ops.kubernetes.CsiRequests.BLOCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import csi.v1.Csi.CapacityRange;
import csi.v1.Csi.ControllerExpandVolumeRequest;
import csi.v1.Csi.ControllerExpandVolumeResponse;
import csi.v1.Csi.CreateVolumeRequest;
import csi.v1.Csi.ListSnapshotsRequest;
import csi.v1.Csi.ListSnapshotsResponse;
import csi.v1.Csi.VolumeContentSource;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.claim.Claims;
import io.ashlar.ops.kubernetes.claim.EarlierBackups;
import io.ashlar.ops.kubernetes.claim.Restores;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Sharing;
import io.ashlar.ops.kubernetes.service.Zones;
import io.ashlar.ops.testing.MemoryCluster;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Creates and grows volumes, with an in-memory metadata group. */
class VolumesTest {

    /** The empty string stands for no source. */
    private static final List<String> SOURCES =
            List.of("", "data", "log", "data@monday", "data@tuesday", "log@monday");

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();
    private final ClusterCalls cluster = new ClusterCalls(catalog, Optional::empty);
    private final Methods methods = new Methods();

    VolumesTest() {
        catalog.on(Command.PlanSnapshots.class)
                .after((_, answer) -> take((Answer.Snapshots) answer));
        Restores restores =
                new Restores(
                        cluster,
                        () -> Volumes.newKey(cluster, () -> MasterKeys.NONE),
                        Duration.ZERO);
        Claims claims =
                new Claims(
                        cluster,
                        Optional.empty(),
                        Optional.empty(),
                        Set.of(),
                        restores,
                        new EarlierBackups(cluster, Duration.ZERO));
        new Volumes(
                        cluster,
                        new Zones(cluster, false),
                        () -> MasterKeys.NONE,
                        new OperationLocks(),
                        claims,
                        Sharing.NONE)
                .addTo(methods);
        SOURCES.stream()
                .flatMap(id -> SnapshotName.of(id).stream())
                .forEach(name -> cluster.take(List.of(name)));
    }

    /** The clones of early releases have no label that names their source. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRepeatedCreationSucceedsOnlyWithTheSameSource(boolean labelsAreStored) {
        if (!labelsAreStored) {
            catalog.on(Command.CloneSnapshot.class)
                    .around((clone, send) ->
                            clone.labels().isEmpty()
                                    ? send.get()
                                    : catalog.submit(
                                            Copy.of(Command.CloneSnapshot.class, clone)
                                                    .with(Command.CloneSnapshot::labels, Map.of())
                                                    .build()));
        }
        for (String source : SOURCES) {
            String name = "claim-" + SOURCES.indexOf(source);
            create(name, source);
            assertAcceptsOnly(name, source);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data@monday"})
    void aFlattenedCloneKeepsItsSource(String source) {
        create("claim", source);
        VolumeRow clone = lease("claim");
        cluster.submit(
                new Command.OriginCopied(clone.id(), clone.lease().epoch()), Answer.Done.class);
        assertEquals(Optional.empty(), cluster.volume("claim").volume().origin());

        assertAcceptsOnly("claim", source);
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "false"})
    void everyClaimFollowsTheEncryptionSettingWithoutAKeyFile(String encrypted) {
        MasterId master = catalog.requireEncryption();
        for (String source : SOURCES) {
            String name = "claim-" + SOURCES.indexOf(source);
            create(name, source, Map.of("mirrors", "1", "encrypted", encrypted));
            create(name, source, Map.of("mirrors", "1", "encrypted", encrypted));
            assertEquals(master, catalog.masterKeyOf(name));
        }
    }

    @Test
    void aRawBlockVolumeIsAlsoExpandedOnItsNode() {
        catalog.on(Query.WantReconnect.class)
                .answer(_ -> new Answer.Reconnect(new VolumeId(1), 1, List.of()));
        ControllerExpandVolumeRequest request =
                ControllerExpandVolumeRequest.newBuilder()
                        .setVolumeId("data")
                        .setCapacityRange(
                                CapacityRange.newBuilder().setRequiredBytes(2L << 30).build())
                        .setVolumeCapability(BLOCK)
                        .build();
        byte[] response =
                CsiRequests.call(
                        methods, "csi.v1.Controller/ControllerExpandVolume", request.toByteArray());
        assertEquals(
                ControllerExpandVolumeResponse.newBuilder()
                        .setCapacityBytes(2L << 30)
                        .setNodeExpansionRequired(true)
                        .build(),
                CsiRequests.parse(ControllerExpandVolumeResponse.parser(), response));
    }

    @Test
    void snapshotsAreListedPageByPage() {
        new Snapshots(cluster, new OperationLocks()).addTo(methods);
        ListSnapshotsResponse first = listSnapshots(2, "");
        assertEquals(List.of("data@monday", "data@tuesday"), ids(first));

        cluster.delete(new SnapshotName("data", "monday"));
        ListSnapshotsResponse last = listSnapshots(1, first.getNextToken());
        assertEquals(List.of("log@monday"), ids(last));
        assertEquals("", last.getNextToken());

        assertEquals(List.of("data@tuesday", "log@monday"), ids(listSnapshots(0, "")));
        assertEquals(
                Status.ABORTED,
                assertThrows(CallFailure.class, () -> listSnapshots(1, "x")).status());
    }

    private ListSnapshotsResponse listSnapshots(int maxEntries, String token) {
        var request =
                ListSnapshotsRequest.newBuilder()
                        .setMaxEntries(maxEntries)
                        .setStartingToken(token)
                        .build();
        return CsiRequests.parse(
                ListSnapshotsResponse.parser(),
                CsiRequests.call(
                        methods, "csi.v1.Controller/ListSnapshots", request.toByteArray()));
    }

    private static List<String> ids(ListSnapshotsResponse page) {
        return page.getEntriesList().stream()
                .map(each -> each.getSnapshot().getSnapshotId())
                .toList();
    }

    @Test
    void aNodeWithDotsHasTheZoneOfTheServerWithHyphens() {
        Zones zones = new Zones(cluster, true);
        Map.of("server-1", "zone", "server.1", "zone", "server.2", "none")
                .forEach((node, zone) ->
                        assertEquals(
                                Map.of("topology.csi.ashlar.io/zone", zone),
                                zones.ofNode(node, Optional.empty())
                                        .orElseThrow()
                                        .getSegmentsMap()));
    }

    private void assertAcceptsOnly(String name, String source) {
        for (String other : SOURCES) {
            if (!other.equals(source)) {
                CallFailure refusal = assertThrows(CallFailure.class, () -> create(name, other));
                String message = String.valueOf(refusal.getMessage());
                assertEquals(Status.ALREADY_EXISTS, refusal.status(), message);
                assertTrue(
                        message.endsWith(source.isEmpty() ? "no content source" : source + "'"),
                        message);
            }
        }
        create(name, source);
    }

    private void create(String name, String id) {
        create(name, id, Map.of("mirrors", "1"));
    }

    private void create(String name, String id, Map<String, String> parameters) {
        VolumeContentSource source =
                id.contains("@") ? CsiRequests.ofSnapshot(id) : CsiRequests.ofVolume(id);
        Optional<VolumeContentSource> content =
                id.isEmpty() ? Optional.empty() : Optional.of(source);
        CreateVolumeRequest request = CsiRequests.create(name, 1 << 30, parameters, content);
        CsiRequests.call(methods, "csi.v1.Controller/CreateVolume", request.toByteArray());
    }

    /** Plays the coordinators of the snapshots' volumes. */
    private void take(Answer.Snapshots planned) {
        for (SnapshotRow row : planned.snapshots()) {
            catalog.accept(new Command.AcquireLease(row.volume(), catalog.process(1), false));
            catalog.finishSnapshot(row);
            catalog.release(row.volume());
        }
    }

    private VolumeRow lease(String volume) {
        VolumeId id = cluster.volume(volume).volume().id();
        catalog.accept(new Command.AcquireLease(id, catalog.process(1), false));
        return cluster.volume(volume).volume();
    }
}
