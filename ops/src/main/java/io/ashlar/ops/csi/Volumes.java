package io.ashlar.ops.csi;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.action.VolumeCreation;
import io.ashlar.ops.csi.message.Capability;
import io.ashlar.ops.csi.message.ControllerCalls;
import io.ashlar.ops.csi.message.ControllerCalls.Capacity;
import io.ashlar.ops.csi.message.ControllerCalls.Confirmed;
import io.ashlar.ops.csi.message.ControllerCalls.CreateVolume;
import io.ashlar.ops.csi.message.ControllerCalls.Created;
import io.ashlar.ops.csi.message.ControllerCalls.Done;
import io.ashlar.ops.csi.message.ControllerCalls.Expanded;
import io.ashlar.ops.csi.message.ControllerCalls.GetCapacity;
import io.ashlar.ops.csi.message.ControllerCalls.OneVolume;
import io.ashlar.ops.csi.message.ControllerCalls.Validate;
import io.ashlar.ops.csi.message.ControllerCalls.Validated;
import io.ashlar.ops.csi.message.Volume;
import io.ashlar.ops.csi.message.Volume.Range;
import io.ashlar.ops.csi.message.Volume.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The Controller calls that create, clone, grow and delete volumes. */
final class Volumes {

    private static final Range ANY = new Range(0, 0);
    private static final String MIRRORS = "mirrors";
    private static final String MIN_IN_SYNC = "minInSync";
    private static final String IOPS = "iops";
    private static final String BANDWIDTH = "bandwidth";
    private static final String ENCRYPTED = "encrypted";
    private static final Set<String> PARAMETERS =
            Set.of(MIRRORS, MIN_IN_SYNC, IOPS, BANDWIDTH, ENCRYPTED);
    private static final int DEFAULT_MIRRORS = 3;

    private final Cluster cluster;
    private final VolumeCreation creation;
    private final Zones zones;
    private final MasterKeys keys;
    private final OperationLocks locks;

    Volumes(Cluster cluster, Zones zones, MasterKeys keys, OperationLocks locks) {
        this.zones = zones;
        this.cluster = cluster;
        this.creation = new VolumeCreation(new ClusterRequests(cluster));
        this.keys = keys;
        this.locks = locks;
    }

    void addTo(Methods methods) {
        methods.add("Controller/CreateVolume", CreateVolume.class, this::create);
        methods.add("Controller/DeleteVolume", OneVolume.class, this::delete);
        methods.add("Controller/ControllerExpandVolume", ControllerCalls.Expand.class, this::grow);
        methods.add("Controller/ValidateVolumeCapabilities", Validate.class, this::validate);
        methods.add("Controller/GetCapacity", GetCapacity.class, this::capacity);
    }

    // ---- creating ----

    private Created create(CreateVolume wanted) {
        String name = Names.of(Requests.required(wanted.name(), "name"));
        List<Capability> uses = Requests.required(wanted.capabilities());
        VolumePolicy policy = policy(wanted.parameters());
        Requests.known(wanted.mutable().keySet(), Set.of());
        List<Volume.Topology> usedFrom = zones.ofVolume(wanted.topology());
        return locks.run(
                name,
                () -> {
                    Optional<VolumeView> existing = find(name);
                    VolumeView made =
                            existing.isPresent()
                                    ? compatible(existing.get(), wanted, policy)
                                    : make(name, wanted, uses, policy);
                    deleteSourceSnapshot(name, wanted.source());
                    return new Created(
                            Optional.of(
                                    new Volume(
                                            made.volume().sizeBytes(),
                                            name,
                                            Map.of(),
                                            wanted.source(),
                                            usedFrom)));
                });
    }

    private VolumePolicy policy(Map<String, String> parameters) {
        Requests.known(parameters.keySet(), PARAMETERS);
        Optional<WrappedKey> key =
                encrypted(parameters.getOrDefault(ENCRYPTED, "false"))
                        ? Optional.of(keys.wrap(VolumeKey.random()))
                        : Optional.empty();
        try {
            int mirrors = number(parameters, MIRRORS, DEFAULT_MIRRORS);
            ByteSize bandwidth = ByteSize.parse(parameters.getOrDefault(BANDWIDTH, "0"));
            return new VolumePolicy(
                    mirrors,
                    number(parameters, MIN_IN_SYNC, 1),
                    new VolumeLimits(number(parameters, IOPS, 0), bandwidth.bytes(), Duration.ZERO),
                    key);
        } catch (IllegalArgumentException e) {
            throw Requests.invalid("parameters: " + e.getMessage());
        }
    }

    private static boolean encrypted(String value) {
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default ->
                    throw Requests.invalid(
                            "parameters: '%s' is '%s'; it must be true or false"
                                    .formatted(ENCRYPTED, value));
        };
    }

    private static int number(Map<String, String> parameters, String name, int fallback) {
        return Optional.ofNullable(parameters.get(name)).map(Integer::parseInt).orElse(fallback);
    }

    Optional<VolumeView> find(String name) {
        try {
            return Optional.of(view(name));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    VolumeView view(String name) {
        return cluster.ask(new Query.ShowVolume(name), Answer.Volume.class).view();
    }

    private static VolumeView compatible(
            VolumeView existing, CreateVolume wanted, VolumePolicy policy) {
        long size = existing.volume().sizeBytes();
        VolumePolicy kept = existing.volume().policy();
        if (!Sizes.fit(wanted.range().orElse(ANY), size)
                || !kept.equals(policy.withKey(kept.key()))
                || (policy.key().isPresent() && kept.key().isEmpty())) {
            throw new CallFailure(
                    Status.ALREADY_EXISTS,
                    "volume '%s' exists with %s and %d mirrors%s"
                            .formatted(
                                    existing.volume().name(),
                                    new ByteSize(size),
                                    kept.mirrors(),
                                    kept.key().isPresent() ? ", encrypted" : ""));
        }
        return existing;
    }

    private VolumeView make(
            String name, CreateVolume wanted, List<Capability> uses, VolumePolicy policy) {
        long least = Sizes.least(uses);
        if (wanted.source().isPresent()) {
            return copy(name, wanted.source().get(), wanted.range().orElse(ANY), policy);
        }
        long size = Sizes.of(wanted.range().orElse(ANY), least);
        return creation.create(name, size, 0, policy);
    }

    private VolumeView copy(String name, Source source, Range range, VolumePolicy policy) {
        if (source.snapshot().isPresent()) {
            SnapshotName from = Names.snapshot(source.snapshot().get().id());
            return copy(name, from, taken(from), range, policy);
        }
        String volume =
                source.volume()
                        .map(Volume.OfVolume::id)
                        .orElseThrow(() -> Requests.invalid("'volume_content_source' is empty"));
        view(volume); // throws NOT_FOUND if the source is missing
        SnapshotName temporary = new SnapshotName(volume, Names.ofSource(name));
        if (find(temporary).isEmpty()) {
            cluster.take(temporary);
        }
        return copy(name, temporary, taken(temporary), range, policy);
    }

    /**
     * Deletes the temporary snapshot of a clone's source volume, including one that an interrupted
     * call left behind. Its blocks are kept until the clone has copied them.
     */
    private void deleteSourceSnapshot(String made, Optional<Source> source) {
        source.flatMap(Source::volume)
                .map(volume -> new SnapshotName(volume.id(), Names.ofSource(made)))
                .ifPresent(cluster::delete);
    }

    private VolumeView copy(
            String name, SnapshotName from, SnapshotRow row, Range range, VolumePolicy policy) {
        long size = range.required() == 0 ? row.sizeBytes() : Sizes.of(range, row.sizeBytes());
        if (!Sizes.fit(range, size)) {
            throw new CallFailure(
                    Status.OUT_OF_RANGE,
                    "'%s' has a size of %s; a clone cannot be smaller"
                            .formatted(from, new ByteSize(row.sizeBytes())));
        }
        if (policy.key().isPresent() && view(from.volume()).volume().policy().key().isEmpty()) {
            throw Requests.invalid(
                    "'%s' is not encrypted, so its clone cannot be encrypted".formatted(from));
        }
        return creation.createClone(from, name, size, policy);
    }

    private SnapshotRow taken(SnapshotName name) {
        return find(name)
                .orElseThrow(() ->
                        new CallFailure(Status.NOT_FOUND, "there is no snapshot '" + name + "'"));
    }

    private Optional<SnapshotRow> find(SnapshotName name) {
        return find(name.volume()).stream()
                .flatMap(view -> view.namedSnapshots().stream())
                .filter(row -> row.name().equals(name.snapshot()) && row.taken())
                .findFirst();
    }

    // ---- deleting, growing and capacity ----

    private Done delete(OneVolume which) {
        String name = Requests.required(which.volume(), "volume_id");
        return locks.run(
                name,
                () -> {
                    find(name).stream()
                            .flatMap(view -> view.namedSnapshots().stream())
                            .map(row -> new SnapshotName(name, row.name()))
                            .filter(Names::isOfSource) // temporary, so no caller would delete them
                            .forEach(cluster::delete);
                    try {
                        cluster.delete(name);
                    } catch (StorageException e) {
                        if (e.code() == ErrorCode.CONFLICT) { // it has snapshots
                            throw new CallFailure(
                                    Status.FAILED_PRECONDITION, String.valueOf(e.getMessage()));
                        } else if (e.code() != ErrorCode.NOT_FOUND) {
                            throw e;
                        }
                    }
                    return new Done();
                });
    }

    private Expanded grow(ControllerCalls.Expand wanted) {
        String name = Requests.required(wanted.volume(), "volume_id");
        Range range =
                wanted.range().orElseThrow(() -> Requests.invalid("'capacity_range' is missing"));
        wanted.capability().ifPresent(use -> Requests.required(Optional.of(use)));
        boolean block = wanted.capability().map(use -> use.block().isPresent()).orElse(false);
        return locks.run(
                name,
                () -> {
                    long has = view(name).volume().sizeBytes();
                    long size = range.required() <= has ? has : Sizes.of(range, has);
                    if (!Sizes.fit(range, size)) {
                        throw new CallFailure(
                                Status.OUT_OF_RANGE,
                                "volume '%s' has a size of %s and cannot shrink"
                                        .formatted(name, new ByteSize(has)));
                    }
                    cluster.grow(name, size); // even if unchanged: nodes may not know the size yet
                    return new Expanded(size, !block);
                });
    }

    private Validated validate(Validate request) {
        String name = Requests.required(request.volume(), "volume_id");
        if (request.capabilities().isEmpty()) {
            throw Requests.invalid("'volume_capabilities' is missing");
        }
        view(name);
        Optional<String> problem =
                request.capabilities().stream()
                        .flatMap(use -> Requests.problem(use).stream())
                        .findFirst();
        return problem.isPresent()
                ? new Validated(Optional.empty(), problem.get())
                : new Validated(
                        Optional.of(
                                new Confirmed(
                                        request.context(),
                                        request.capabilities(),
                                        request.parameters())),
                        "");
    }

    /** The device capacity that is not yet provisioned, divided by the number of mirrors. */
    private Capacity capacity(GetCapacity request) {
        VolumePolicy policy = policy(request.parameters());
        if (!zones.serves(request.topology())) {
            return new Capacity(0, Optional.empty());
        }
        Answer.Servers servers = cluster.ask(new Query.ListServers(), Answer.Servers.class);
        long free = 0;
        for (int i = 0; i < servers.devices().size(); i++) {
            if (servers.devices().get(i).state() == DeviceState.ONLINE) {
                long left =
                        servers.devices().get(i).capacityBytes() - servers.usage().get(i).bytes();
                free += Math.max(0, left);
            }
        }
        return new Capacity(free / policy.mirrors(), Optional.empty());
    }
}
