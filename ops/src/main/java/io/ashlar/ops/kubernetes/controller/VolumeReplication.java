package io.ashlar.ops.kubernetes.controller;

import static replication.Replication.GetVolumeReplicationInfoResponse.Status.DEGRADED;
import static replication.Replication.GetVolumeReplicationInfoResponse.Status.ERROR;
import static replication.Replication.GetVolumeReplicationInfoResponse.Status.HEALTHY;

import identity.IdentityOuterClass.Capability;
import identity.IdentityOuterClass.GetCapabilitiesRequest;
import identity.IdentityOuterClass.GetCapabilitiesResponse;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.kubernetes.service.Responses;
import io.ashlar.ops.replication.ReplicationGroups;
import io.ashlar.ops.replication.RoleChanges;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import replication.Replication.DemoteVolumeRequest;
import replication.Replication.DisableVolumeReplicationRequest;
import replication.Replication.EnableVolumeReplicationRequest;
import replication.Replication.GetVolumeReplicationInfoRequest;
import replication.Replication.GetVolumeReplicationInfoResponse;
import replication.Replication.PromoteVolumeRequest;
import replication.Replication.ReplicationSource;
import replication.Replication.ResyncVolumeRequest;
import replication.Replication.ResyncVolumeResponse;

/**
 * The replication service of csi-addons. A volume gets a group of its own, unless it is in one
 * already.
 */
public record VolumeReplication(ClusterCalls cluster, OperationLocks locks) {

    private static final String REMOTE = "remote";
    private static final String INTERVAL = "schedulingInterval";
    private static final String FORCE = "allowForcedPromotion";

    /** Less than the three minutes after which the sidecar gives up. */
    private static final Duration PROMOTION_TIMEOUT = Duration.ofSeconds(80);

    public void addTo(Methods methods) {
        methods.add(GetCapabilitiesRequest.parser(), _ -> capabilities());
        methods.addAction(
                EnableVolumeReplicationRequest.parser(),
                call ->
                        change(
                                volume(call.getVolumeId(), call.getReplicationSource()),
                                volume -> enable(volume, call.getParametersMap())));
        methods.addAction(
                DisableVolumeReplicationRequest.parser(),
                call ->
                        change(
                                volume(call.getVolumeId(), call.getReplicationSource()),
                                this::disable));
        methods.addAction(
                PromoteVolumeRequest.parser(),
                call ->
                        change(
                                volume(call.getVolumeId(), call.getReplicationSource()),
                                volume -> promote(volume, call)));
        methods.addAction(
                DemoteVolumeRequest.parser(),
                call ->
                        change(
                                volume(call.getVolumeId(), call.getReplicationSource()),
                                volume -> roles(volume).demote()));
        methods.add(
                ResyncVolumeRequest.parser(),
                call ->
                        resync(
                                volume(call.getVolumeId(), call.getReplicationSource()),
                                call.getForce()));
        methods.add(
                GetVolumeReplicationInfoRequest.parser(),
                call -> info(group(volume(call.getVolumeId(), call.getReplicationSource()))));
    }

    private static GetCapabilitiesResponse capabilities() {
        var all = GetCapabilitiesResponse.newBuilder();
        all.addCapabilitiesBuilder()
                .getServiceBuilder()
                .setType(Capability.Service.Type.CONTROLLER_SERVICE);
        all.addCapabilitiesBuilder()
                .getVolumeReplicationBuilder()
                .setType(Capability.VolumeReplication.Type.VOLUME_REPLICATION);
        return all.build();
    }

    /** Older callers give an id, and no source. */
    private static String volume(String id, ReplicationSource source) {
        return Requests.required(
                source.hasVolume() ? source.getVolume().getVolumeId() : id,
                "replication_source.volume");
    }

    /** No refusal may become FAILED_PRECONDITION, which makes the caller force a promotion. */
    private void change(String volume, Consumer<String> change) {
        try (var _ = locks.lock(volume)) {
            change.accept(volume);
        } catch (StorageException e) {
            throw e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.INVALID
                    ? e
                    : new StorageException(
                            ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        }
    }

    private Optional<ReplicationGroups.Found> find(String volume) {
        return Optional.ofNullable(
                        cluster.volume(volume).volume().labels().get(ReplicationRow.LABEL))
                .flatMap(new ReplicationGroups(cluster)::find);
    }

    private ReplicationGroups.Found group(String volume) {
        return find(volume)
                .orElseThrow(() ->
                        new CallFailure(
                                Status.NOT_FOUND, "volume '" + volume + "' is not replicated"));
    }

    private RoleChanges roles(String volume) {
        return new RoleChanges(cluster, group(volume).row().name());
    }

    private void enable(String volume, Map<String, String> parameters) {
        Requests.known(parameters.keySet(), Set.of(REMOTE, INTERVAL, FORCE));
        if (!parameters.getOrDefault(FORCE, "false").matches("(?i)true|false")) {
            throw Requests.invalid("parameter '" + FORCE + "' must be true or false");
        }
        if (find(volume).isEmpty()) {
            ReplicationSettings settings =
                    ReplicationSettings.DEFAULT.with(
                            Optional.ofNullable(parameters.get(INTERVAL)).map(Period::parse),
                            Optional.empty());
            cluster.submit(
                    new Command.CreateReplication(
                            volume,
                            UUID.randomUUID(),
                            Requests.required(parameters.getOrDefault(REMOTE, ""), REMOTE),
                            List.of(volume),
                            settings,
                            false),
                    Answer.Done.class);
        }
    }

    /** Leaves a replica, a handover in progress and an operator's group alone. */
    private void disable(String volume) {
        find(volume)
                .map(ReplicationGroups.Found::row)
                .filter(row ->
                        row.state().role() == GroupRole.PRIMARY
                                && row.name().equals(volume)
                                && row.volumes().size() == 1)
                .ifPresent(row ->
                        cluster.submit(
                                new Command.DeleteReplication(row.name(), false),
                                Answer.Done.class));
    }

    private void promote(String volume, PromoteVolumeRequest call) {
        try {
            roles(volume).promote(false, PROMOTION_TIMEOUT);
        } catch (StorageException e) {
            ReplicationGroups.Found group = group(volume);
            if (e.code() != ErrorCode.CONFLICT
                    || !isPrimaryLost(group)
                    || !Boolean.parseBoolean(call.getParametersMap().get(FORCE))) {
                throw e;
            }
            if (!call.getForce()) {
                throw new CallFailure(Status.FAILED_PRECONDITION, group.row().status().failure());
            }
            roles(volume).promote(true, PROMOTION_TIMEOUT);
        }
    }

    /** A short outage, or one during a planned move, is no reason to give up writes. */
    private static boolean isPrimaryLost(ReplicationGroups.Found group) {
        ReplicationRow row = group.row();
        return row.status().unreachable()
                && row.isLate(group.nowMillis())
                && !row.status().peerRole().equals(Optional.of(GroupRole.DEMOTED));
    }

    private ResyncVolumeResponse resync(String volume, boolean force) {
        ReplicationRow row = group(volume).row();
        ReplicationState state = row.state();
        if (force && row.isSplit() && state.role() == GroupRole.DEMOTED) {
            roles(volume).rejoin();
        }
        boolean ready =
                switch (state.role()) {
                    case PRIMARY, PROMOTING -> false;
                    case DEMOTED ->
                            !row.isSplit()
                                    && state.pending()
                                            .filter(point ->
                                                    point.kind() == ReplicationPoint.Kind.FINAL
                                                            && row.status().syncedMillis()
                                                                    > point.atMillis())
                                            .isPresent();
                    case REPLICA -> group(volume).hasCaughtUp();
                };
        return ResyncVolumeResponse.newBuilder().setReady(ready).build();
    }

    private static GetVolumeReplicationInfoResponse info(ReplicationGroups.Found group) {
        ReplicationRow row = group.row();
        ReplicationStatus status = row.status();
        if (status.syncedMillis() == 0) {
            throw new CallFailure(
                    Status.NOT_FOUND, "the replica of group '" + row.name() + "' has no point yet");
        }
        GetVolumeReplicationInfoResponse.Status health =
                row.isSplit()
                        ? ERROR
                        : row.isLate(group.nowMillis()) || !status.failure().isEmpty()
                                ? DEGRADED
                                : HEALTHY;
        var info = GetVolumeReplicationInfoResponse.newBuilder();
        Duration last = Duration.ofMillis(status.lastMillis());
        info.getLastSyncDurationBuilder().setSeconds(last.toSeconds()).setNanos(last.toNanosPart());
        return info.setLastSyncTime(Responses.timestamp(status.syncedMillis()))
                .setLastSyncBytes(status.lastBytes())
                .setStatus(health)
                .setStatusMessage((group.report().state() + " " + status.failure()).strip())
                .build();
    }
}
