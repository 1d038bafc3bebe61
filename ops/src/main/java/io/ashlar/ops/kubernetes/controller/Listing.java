package io.ashlar.ops.kubernetes.controller;

import csi.v1.Csi;
import csi.v1.Csi.ControllerGetVolumeRequest;
import csi.v1.Csi.ControllerGetVolumeResponse;
import csi.v1.Csi.ListVolumesRequest;
import csi.v1.Csi.ListVolumesResponse;
import io.ashlar.common.id.VolumeId;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.Verdict;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.kubernetes.service.Responses;
import io.ashlar.ops.volume.Conditions;
import io.grpc.Status;
import java.util.Map;
import java.util.Optional;

/** The Controller calls that list volumes and report their condition. */
public record Listing(ClusterCalls cluster) {

    /** Prefix of a page token, which continues with the name of the last volume returned. */
    private static final String AFTER = "after:";

    public void addTo(Methods methods) {
        methods.add(ListVolumesRequest.parser(), this::list);
        methods.add(ControllerGetVolumeRequest.parser(), this::get);
    }

    private ListVolumesResponse list(ListVolumesRequest request) {
        if (request.getMaxEntries() < 0) {
            throw Requests.invalid("'max_entries' must not be negative");
        }
        Answer.Volumes page =
                cluster.volumePages()
                        .all(
                                true,
                                VolumeSelection.ALL.after(
                                        place(request.getStartingToken()),
                                        request.getMaxEntries()));
        Map<VolumeId, VolumeCondition> conditions = Conditions.of(cluster, page);
        var response = ListVolumesResponse.newBuilder();
        for (int i = 0; i < page.volumes().size(); i++) {
            VolumeRow volume = page.volumes().get(i);
            response.addEntriesBuilder()
                    .setVolume(message(volume))
                    .getStatusBuilder()
                    .setVolumeCondition(condition(volume, page.health().get(i), conditions));
        }
        return response.setNextToken(page.next().isEmpty() ? "" : AFTER + page.next()).build();
    }

    private static String place(String token) {
        if (!token.isEmpty() && !token.startsWith(AFTER)) {
            throw new CallFailure(Status.ABORTED, "invalid 'starting_token'; restart the listing");
        }
        return token.isEmpty() ? "" : token.substring(AFTER.length());
    }

    private ControllerGetVolumeResponse get(ControllerGetVolumeRequest which) {
        String name = Requests.required(which.getVolumeId(), "volume_id");
        Answer.Volumes found = cluster.volumePages().all(true, VolumeSelection.named(name));
        if (found.volumes().isEmpty() || !found.volumes().getFirst().name().equals(name)) {
            throw new CallFailure(Status.NOT_FOUND, "no volume '" + name + "'");
        }
        VolumeRow volume = found.volumes().getFirst();
        var response = ControllerGetVolumeResponse.newBuilder().setVolume(message(volume));
        response.getStatusBuilder()
                .setVolumeCondition(
                        condition(
                                volume, found.health().getFirst(), Conditions.of(cluster, found)));
        return response.build();
    }

    private static Csi.Volume message(VolumeRow volume) {
        return Csi.Volume.newBuilder()
                .setCapacityBytes(volume.sizeBytes())
                .setVolumeId(volume.name())
                .build();
    }

    private static Csi.VolumeCondition condition(
            VolumeRow volume, VolumeHealth health, Map<VolumeId, VolumeCondition> conditions) {
        return Optional.ofNullable(conditions.get(volume.id()))
                .map(known -> condition(volume.policy(), known))
                .orElseGet(() -> condition(volume.policy(), health));
    }

    /** Describes the most severe fault that the number of mirrors does not show. */
    static Csi.VolumeCondition condition(VolumePolicy policy, VolumeCondition condition) {
        Csi.VolumeCondition mirrors = condition(policy, condition.counts());
        return condition.faults().stream()
                .filter(fault -> fault.kind() != VolumeFault.Kind.REPLICA)
                .filter(fault ->
                        fault.kind().reads() != Verdict.YES || fault.kind().writes() == Verdict.NO)
                .findFirst()
                .filter(fault ->
                        fault.kind() != VolumeFault.Kind.NO_MIRROR
                                && fault.kind() != VolumeFault.Kind.TOO_FEW_COPIES)
                .map(fault ->
                        switch (fault.kind().reads().and(fault.kind().writes())) {
                            case NO ->
                                    Responses.condition(
                                            true, fault.cause() + "; I/O fails or is blocked");
                            case UNKNOWN, YES ->
                                    Responses.condition(
                                            mirrors.getAbnormal()
                                                    || fault.kind()
                                                            == VolumeFault.Kind.PARENT_DAMAGED,
                                            "the state is unknown: " + fault.cause());
                        })
                .orElse(mirrors);
    }

    /** Describes the number of reachable mirrors. */
    static Csi.VolumeCondition condition(VolumePolicy policy, VolumeHealth health) {
        int reachable = health.reachable();
        if (reachable >= policy.mirrors()) {
            return Responses.condition(false, "all mirrors are in sync");
        }
        if (reachable == 0) {
            return Responses.condition(true, "no in-sync mirror is reachable; I/O is blocked");
        }
        return Responses.condition(
                true,
                "%d of %d mirrors are in sync and reachable%s"
                        .formatted(
                                reachable,
                                policy.mirrors(),
                                reachable < policy.minCopies()
                                        ? "; writes are blocked until there are "
                                                + policy.minCopies()
                                        : ""));
    }
}
