package io.ashlar.ops.kubernetes.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.replication.ModelPair;
import io.ashlar.ops.replication.ReplicationGroups;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import replication.Replication.DisableVolumeReplicationRequest;
import replication.Replication.EnableVolumeReplicationRequest;
import replication.Replication.GetVolumeReplicationInfoRequest;
import replication.Replication.GetVolumeReplicationInfoResponse;
import replication.Replication.PromoteVolumeRequest;
import replication.Replication.ReplicationSource;
import replication.Replication.ResyncVolumeResponse;

/** Makes the calls of csi-addons' controller on two simulated clusters. */
class VolumeReplicationTest {
    private static final Map<String, String> MAY_FORCE = Map.of("allowForcedPromotion", "true");
    private static final ReplicationSource DATA =
            ReplicationSource.newBuilder()
                    .setVolume(ReplicationSource.VolumeSource.newBuilder().setVolumeId("data"))
                    .build();

    private final ModelPair pair = new ModelPair();

    private byte[] call(int site, String method, Message request) {
        Methods methods = new Methods();
        new VolumeReplication(
                        new ClusterCalls(pair.client(site), Optional::empty), new OperationLocks())
                .addTo(methods);
        return CsiRequests.call(methods, "replication.Controller/" + method, request.toByteArray());
    }

    /** The requests to demote and to resync have the same fields. */
    private static PromoteVolumeRequest change(boolean force, Map<String, String> parameters) {
        return PromoteVolumeRequest.newBuilder()
                .setForce(force)
                .putAllParameters(parameters)
                .setReplicationSource(DATA)
                .build();
    }

    private Status refusal(boolean force, Map<String, String> parameters) {
        return assertThrows(
                        CallFailure.class,
                        () -> call(1, "PromoteVolume", change(force, parameters)))
                .status();
    }

    private boolean isReady(boolean force) {
        return CsiRequests.parse(
                        ResyncVolumeResponse.parser(),
                        call(0, "ResyncVolume", change(force, Map.of())))
                .getReady();
    }

    private int health() {
        return CsiRequests.parse(
                        GetVolumeReplicationInfoResponse.parser(),
                        call(
                                0,
                                "GetVolumeReplicationInfo",
                                GetVolumeReplicationInfoRequest.newBuilder()
                                        .setReplicationSource(DATA)
                                        .build()))
                .getStatusValue();
    }

    @Test
    void aRelocationWaitsForTheFinalPointAndCanBeRepeated() {
        assertEquals(Status.NOT_FOUND, assertThrows(CallFailure.class, this::health).status());
        pair.run(1);
        assertEquals(1, health());
        call(0, "DemoteVolume", change(false, Map.of()));
        assertFalse(isReady(true));
        pair.run(1);
        assertTrue(isReady(false));
        pair.setLinked(false);
        pair.pass(Duration.ofMinutes(2));
        assertEquals(Status.UNAVAILABLE, refusal(true, MAY_FORCE));
        pair.setLinked(true);
        for (int i = 0; i < 2; i++) {
            call(
                    1,
                    "EnableVolumeReplication",
                    EnableVolumeReplicationRequest.newBuilder().setReplicationSource(DATA).build());
            call(1, "PromoteVolume", change(false, Map.of()));
            call(0, "DemoteVolume", change(false, Map.of()));
            call(
                    0,
                    "DisableVolumeReplication",
                    DisableVolumeReplicationRequest.newBuilder()
                            .setReplicationSource(DATA)
                            .build());
        }
        assertEquals(
                List.of(GroupRole.REPLICA, GroupRole.PRIMARY), List.of(pair.role(0), pair.role(1)));
    }

    @Test
    void forceNeedsAnUnreachableRemoteAndTheConsentOfTheClass() {
        pair.run(1);
        pair.setLinked(false);
        assertEquals(Status.UNAVAILABLE, refusal(true, MAY_FORCE));
        pair.pass(Duration.ofMinutes(2));
        for (boolean force : List.of(false, true)) {
            pair.setLinked(true);
            assertEquals(Status.UNAVAILABLE, refusal(force, MAY_FORCE));
            pair.setLinked(false);
            assertEquals(Status.UNAVAILABLE, refusal(force, Map.of()));
        }
        assertEquals(Status.FAILED_PRECONDITION, refusal(false, MAY_FORCE));
        call(1, "PromoteVolume", change(true, MAY_FORCE));

        pair.setLinked(true);
        pair.run(1);
        assertEquals(3, health());
        call(0, "DemoteVolume", change(false, Map.of()));
        assertFalse(isReady(false));
        assertEquals(GroupRole.DEMOTED, pair.role(0));
        assertFalse(isReady(true));
        assertFalse(isReady(true));
        pair.run(0);
        assertTrue(isReady(false));
    }

    @Test
    void aVolumeGetsItsOwnGroupUntilReplicationIsDisabled() {
        pair.client(0)
                .submit(
                        new Command.CreateVolume(
                                new UUID(7, 1), "pvc", 4096, 0, new VolumePolicy(1, 1)));
        ReplicationGroups groups = new ReplicationGroups(pair.client(0));
        EnableVolumeReplicationRequest request =
                EnableVolumeReplicationRequest.newBuilder()
                        .setVolumeId("pvc")
                        .putAllParameters(Map.of("remote", "other", "schedulingInterval", "1m"))
                        .build();
        call(0, "EnableVolumeReplication", request);
        call(0, "EnableVolumeReplication", request);
        assertEquals(60, groups.get("pvc").row().settings().every().seconds());
        call(0, "DisableVolumeReplication", request);
        assertEquals(Optional.empty(), groups.find("pvc"));
    }
}
