package io.ashlar.ops.kubernetes.controller;

import com.google.protobuf.Int64Value;
import csi.v1.Csi.CapacityRange;
import csi.v1.Csi.ControllerExpandVolumeRequest;
import csi.v1.Csi.ControllerExpandVolumeResponse;
import csi.v1.Csi.ControllerModifyVolumeRequest;
import csi.v1.Csi.CreateVolumeRequest;
import csi.v1.Csi.CreateVolumeResponse;
import csi.v1.Csi.DeleteVolumeRequest;
import csi.v1.Csi.GetCapacityRequest;
import csi.v1.Csi.GetCapacityResponse;
import csi.v1.Csi.Topology;
import csi.v1.Csi.ValidateVolumeCapabilitiesRequest;
import csi.v1.Csi.ValidateVolumeCapabilitiesResponse;
import csi.v1.Csi.Volume;
import csi.v1.Csi.VolumeContentSource;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.kubernetes.claim.Claims;
import io.ashlar.ops.kubernetes.claim.Restores;
import io.ashlar.ops.kubernetes.claim.Sizes;
import io.ashlar.ops.kubernetes.claim.StorageClass;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.NamedSnapshot;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.kubernetes.service.Sharing;
import io.ashlar.ops.kubernetes.service.Zones;
import io.ashlar.ops.machine.FreeCapacity;
import io.ashlar.ops.volume.ClusterEncryption;
import io.ashlar.ops.volume.VolumeCreation;
import io.ashlar.ops.volume.VolumeDeletion;
import io.ashlar.ops.volume.VolumeGrowth;
import io.ashlar.ops.volume.VolumeSettingsChange;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The Controller calls that create, clone, change and delete volumes. */
public record Volumes(
        ClusterCalls cluster,
        Zones zones,
        Supplier<MasterKeys> keys,
        OperationLocks locks,
        Claims claims,
        Sharing sharing) {

    public void addTo(Methods methods) {
        methods.add(CreateVolumeRequest.parser(), this::create);
        methods.addAction(DeleteVolumeRequest.parser(), this::delete);
        methods.add(ControllerExpandVolumeRequest.parser(), this::grow);
        methods.addAction(ControllerModifyVolumeRequest.parser(), this::modify);
        methods.add(ValidateVolumeCapabilitiesRequest.parser(), this::validate);
        methods.add(GetCapacityRequest.parser(), this::capacity);
    }

    // ---- creating ----

    private CreateVolumeResponse create(CreateVolumeRequest wanted) {
        String name = Names.of(Requests.required(wanted.getName(), "name"));
        Requests.required(wanted.getVolumeCapabilitiesList()).forEach(sharing::check);
        StorageClass given = StorageClass.of(wanted);
        VolumePolicy policy = given.policy();
        List<Topology> usedFrom =
                zones.ofVolume(wanted.getAccessibilityRequirements().getRequisiteList());
        try (var _ = locks.lock(name)) {
            Claims.Prepared prepared = claims.prepare(name, wanted);
            // An interrupted call may have left its snapshot, which has outdated content.
            deleteSourceSnapshot(name, wanted.getVolumeContentSource());
            Optional<VolumeView> found = find(name);
            prepared.restoredFrom()
                    .ifPresent(backup ->
                            Restores.requireRestored(found.map(VolumeView::volume), backup));
            VolumeView made =
                    found.map(existing -> compatible(existing, wanted, policy))
                            .orElseGet(() -> makeOnce(name, wanted, policy));
            complete(name, given.settings());
            prepared.completion().run();
            Volume.Builder volume =
                    Volume.newBuilder()
                            .setCapacityBytes(made.volume().sizeBytes())
                            .setVolumeId(name)
                            .putAllVolumeContext(given.volumeContext())
                            .addAllAccessibleTopology(usedFrom);
            if (wanted.hasVolumeContentSource()) {
                volume.setContentSource(wanted.getVolumeContentSource());
            }
            return CreateVolumeResponse.newBuilder().setVolume(volume).build();
        }
    }

    /** Sets what a restore, or an interrupted call of an earlier version, has left out. */
    private void complete(String name, VolumeSettings settings) {
        VolumeSettings rest =
                settings.only(setting -> setting.storage() != VolumeSetting.Storage.POLICY);
        if (!rest.isEmpty()) {
            new VolumeSettingsChange(cluster, name).run(rest);
        }
    }

    private VolumeView makeOnce(String name, CreateVolumeRequest wanted, VolumePolicy policy) {
        try {
            return make(name, wanted, policy);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.ALREADY_EXISTS) {
                throw e;
            }
            // The request of an interrupted call may have been applied just now.
            return compatible(find(name).orElseThrow(() -> e), wanted, policy);
        }
    }

    private Optional<VolumeView> find(String name) {
        return cluster.findView(new Query.ShowVolume(name));
    }

    private VolumeView compatible(
            VolumeView existing, CreateVolumeRequest wanted, VolumePolicy policy) {
        long size = existing.volume().sizeBytes();
        VolumePolicy kept = existing.volume().policy().withMinCopiesDeferred(false);
        if (!Sizes.fit(wanted.getCapacityRange(), size)
                || !kept.equals(policy.withKey(kept.key()))
                || (StorageClass.of(wanted).encrypted() && kept.key().isEmpty())) {
            throw new CallFailure(
                    Status.ALREADY_EXISTS,
                    "volume '%s' exists with %s and %d mirrors%s"
                            .formatted(
                                    existing.volume().name(),
                                    new ByteSize(size),
                                    kept.mirrors(),
                                    kept.key().isPresent() ? ", encrypted" : ""));
        }
        Optional<String> source = ContentSource.of(cluster, existing.volume());
        if (!source.equals(ContentSource.of(wanted))) {
            throw new CallFailure(
                    Status.ALREADY_EXISTS,
                    "volume '%s' exists with %s"
                            .formatted(
                                    existing.volume().name(),
                                    source.map(id -> "the content source '" + id + "'")
                                            .orElse("no content source")));
        }
        return existing;
    }

    private VolumeView make(String name, CreateVolumeRequest wanted, VolumePolicy policy) {
        StorageClass given = StorageClass.of(wanted);
        Optional<String> source = ContentSource.of(wanted);
        if (source.isEmpty()) {
            long size = Sizes.of(wanted);
            VolumePolicy keyed =
                    given.encrypted() ? policy.withKey(Optional.of(newKey(cluster, keys))) : policy;
            return new VolumeCreation(cluster, given.settings(), Map.of())
                    .create(name, size, 0, keyed);
        }
        if (wanted.getVolumeContentSource().hasSnapshot()) {
            return copy(name, Names.snapshot(source.get()), policy, wanted);
        }
        SnapshotName temporary = new SnapshotName(source.get(), Names.ofSource(name));
        try {
            cluster.take(List.of(temporary));
        } catch (StorageException e) {
            // Only the delayed request of an interrupted call can have taken the name. A retry
            // deletes its snapshot.
            throw e.code() == ErrorCode.ALREADY_EXISTS
                    ? new StorageException(
                            ErrorCode.CONFLICT,
                            "an earlier call for '" + name + "' was still in progress; try again",
                            e)
                    : e;
        }
        try {
            return copy(name, temporary, policy, wanted);
        } finally {
            cluster.delete(temporary);
        }
    }

    /**
     * Reads the master keys for each new key, so that a repaired or rotated file needs no restart.
     */
    public static WrappedKey newKey(MetadataClient cluster, Supplier<MasterKeys> keys) {
        try {
            MasterKeys file = keys.get();
            Optional<WrappedKey> ofCluster =
                    file.all().isEmpty()
                            ? VolumeCreation.clusterKey(cluster, true)
                            : Optional.empty();
            return ofCluster.orElseGet(() -> file.wrap(VolumeKey.random()));
        } catch (StorageException e) {
            throw new StorageException(
                    e.code() == ErrorCode.UNAVAILABLE ? e.code() : ErrorCode.LOCKED,
                    "cannot create an encrypted volume: " + e.getMessage(),
                    e);
        }
    }

    /**
     * Deletes the temporary snapshot of a clone's source volume, if there is one. Its blocks are
     * kept, and shared, while the clone needs them.
     */
    private void deleteSourceSnapshot(String made, VolumeContentSource source) {
        if (source.hasVolume()) {
            cluster.delete(
                    new SnapshotName(source.getVolume().getVolumeId(), Names.ofSource(made)));
        }
    }

    private VolumeView copy(
            String name, SnapshotName from, VolumePolicy policy, CreateVolumeRequest wanted) {
        CapacityRange range = wanted.getCapacityRange();
        SnapshotRow row = NamedSnapshot.taken(cluster, from).row();
        long size =
                range.getRequiredBytes() == 0 ? row.sizeBytes() : Sizes.of(range, row.sizeBytes());
        if (!Sizes.fit(range, size)) {
            throw new CallFailure(
                    Status.OUT_OF_RANGE,
                    "'%s' has a size of %s; a clone cannot be smaller"
                            .formatted(from, new ByteSize(row.sizeBytes())));
        }
        if (StorageClass.of(wanted).encrypted()
                && cluster.volumeOrRetained(from.volume()).volume().policy().key().isEmpty()
                && !ClusterEncryption.state(cluster).required()) {
            throw Requests.invalid(
                    "'%s' is not encrypted, so its clone cannot be encrypted".formatted(from));
        }
        Map<String, String> labels = Map.of(ContentSource.LABEL, ContentSource.id(name, from));
        return new VolumeCreation(cluster, StorageClass.of(wanted).settings(), labels)
                .createClone(from, name, size, policy);
    }

    // ---- deleting, changing and capacity ----

    private void delete(DeleteVolumeRequest which) {
        String name = Requests.required(which.getVolumeId(), "volume_id");
        try (var _ = locks.lock(name)) {
            find(name).ifPresent(view -> checkNotProtected(view.volume()));
            sharing.remove(name);
            claims.cancelRestore(name);
            temporarySnapshots(name).forEach(each -> cluster.delete(each.name()));
            try {
                claims.delete(name);
            } catch (StorageException e) {
                // It was protected meanwhile.
                if (e.code() == ErrorCode.CONFLICT) {
                    throw new CallFailure(
                            Status.FAILED_PRECONDITION, String.valueOf(e.getMessage()));
                } else if (e.code() != ErrorCode.NOT_FOUND) {
                    throw e;
                }
            }
        }
    }

    /** The leader would refuse only the last step, after snapshots were deleted. */
    private void checkNotProtected(VolumeRow volume) {
        if (VolumeDeletion.isProtected(cluster, volume.id())) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    Rejections.ofProtectedVolume(volume.name()).message());
        }
    }

    /**
     * Finds the temporary snapshots that interrupted calls left, and that no caller would delete:
     * those of a volume or, if the volume was never created, that of its source.
     */
    private List<NamedSnapshot> temporarySnapshots(String volume) {
        Stream<NamedSnapshot> own =
                NamedSnapshot.ofVolume(cluster, volume).stream()
                        .filter(each -> Names.isOfSource(each.row().name()));
        return find(volume).isPresent()
                ? own.toList()
                : Stream.concat(own, NamedSnapshot.named(cluster, Names.ofSource(volume)).stream())
                        .toList();
    }

    /** Returns when the volume's coordinator uses the new policy. Mirrors are copied afterwards. */
    private void modify(ControllerModifyVolumeRequest wanted) {
        String name = Requests.required(wanted.getVolumeId(), "volume_id");
        try (var _ = locks.lock(name)) {
            StorageClass given = new StorageClass(Map.of(), wanted.getModifiableParametersMap());
            VolumePolicy _ = given.applyTo(cluster.volume(name).volume().policy());
            new VolumeSettingsChange(cluster, name).run(given.settings());
        }
    }

    private ControllerExpandVolumeResponse grow(ControllerExpandVolumeRequest wanted) {
        String name = Names.volumeOf(Requests.required(wanted.getVolumeId(), "volume_id"));
        if (!wanted.hasCapacityRange()) {
            throw Requests.invalid("'capacity_range' is missing");
        }
        CapacityRange range = wanted.getCapacityRange();
        boolean shared =
                wanted.hasVolumeCapability()
                        && Sharing.isNeeded(Requests.required(wanted.getVolumeCapability()));
        try (var _ = locks.lock(name)) {
            long has = cluster.volume(name).volume().sizeBytes();
            long size = range.getRequiredBytes() <= has ? has : Sizes.of(range, has);
            if (!Sizes.fit(range, size)) {
                throw new CallFailure(
                        Status.OUT_OF_RANGE,
                        "volume '%s' has a size of %s and cannot shrink"
                                .formatted(name, new ByteSize(has)));
            }
            // Even if it is unchanged: nodes may not know the size yet.
            new VolumeGrowth(cluster, name).run(size, /* reconnect= */ true);
            if (shared) {
                sharing.grow(name, size);
            }
            // Also for raw block volumes: a loop device does not follow its file or disk.
            return ControllerExpandVolumeResponse.newBuilder()
                    .setCapacityBytes(size)
                    .setNodeExpansionRequired(!shared)
                    .build();
        }
    }

    private ValidateVolumeCapabilitiesResponse validate(ValidateVolumeCapabilitiesRequest request) {
        String name = Requests.required(request.getVolumeId(), "volume_id");
        if (request.getVolumeCapabilitiesList().isEmpty()) {
            throw Requests.invalid("'volume_capabilities' is missing");
        }
        VolumePolicy policy = cluster.volume(name).volume().policy();
        Optional<String> problem =
                request.getVolumeCapabilitiesList().stream()
                        .flatMap(use ->
                                Requests.problem(use).or(() -> sharing.problem(use)).stream())
                        .findFirst()
                        .or(() -> problem(policy, request.getModifiableParametersMap()));
        var response = ValidateVolumeCapabilitiesResponse.newBuilder();
        if (problem.isPresent()) {
            return response.setMessage(problem.get()).build();
        }
        response.getConfirmedBuilder()
                .putAllVolumeContext(request.getVolumeContextMap())
                .addAllVolumeCapabilities(request.getVolumeCapabilitiesList())
                .putAllParameters(request.getParametersMap())
                .putAllModifiableParameters(request.getModifiableParametersMap());
        return response.build();
    }

    /** Why a volume cannot take these mutable parameters; empty if it can. */
    private static Optional<String> problem(VolumePolicy policy, Map<String, String> mutable) {
        try {
            new StorageClass(Map.of(), mutable).applyTo(policy);
            return Optional.empty();
        } catch (CallFailure e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private GetCapacityResponse capacity(GetCapacityRequest request) {
        VolumePolicy policy = new StorageClass(request.getParametersMap(), Map.of()).policy();
        FreeCapacity free =
                !request.hasAccessibleTopology() || zones.serves(request.getAccessibleTopology())
                        ? FreeCapacity.of(cluster.serverDetails(), policy)
                        : FreeCapacity.NONE;
        return GetCapacityResponse.newBuilder()
                .setAvailableCapacity(free.availableBytes())
                .setMaximumVolumeSize(Int64Value.of(free.largestBytes()))
                .build();
    }
}
