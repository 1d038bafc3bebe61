package io.ashlar.ops.kubernetes.node;

import csi.v1.Csi.NodeExpandVolumeRequest;
import csi.v1.Csi.NodeExpandVolumeResponse;
import csi.v1.Csi.NodeGetInfoResponse;
import csi.v1.Csi.NodeGetVolumeStatsRequest;
import csi.v1.Csi.NodeGetVolumeStatsResponse;
import csi.v1.Csi.NodePublishVolumeRequest;
import csi.v1.Csi.NodeStageVolumeRequest;
import csi.v1.Csi.NodeUnpublishVolumeRequest;
import csi.v1.Csi.NodeUnstageVolumeRequest;
import csi.v1.Csi.Topology;
import csi.v1.Csi.VolumeCapability;
import csi.v1.Csi.VolumeCapability.AccessMode.Mode;
import csi.v1.Csi.VolumeUsage;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.kubernetes.nfs.ShareLayout;
import io.ashlar.ops.kubernetes.node.Disks.Disk;
import io.ashlar.ops.kubernetes.node.MountTable.Mounted;
import io.ashlar.ops.kubernetes.publish.Publishing;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Requests;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Node calls for volumes that are attached as block devices. Staging attaches a volume and,
 * unless it is a raw block volume, mounts it at the staging path. Publishing bind-mounts it at the
 * workload's path.
 */
public final class Node {

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private static final String DEFAULT_FS_TYPE = "ext4";

    /**
     * The properties of this node.
     *
     * @param mostVolumes the maximum number of attached volumes; 0 for no limit
     */
    public record Description(String id, long mostVolumes, Supplier<Optional<Topology>> topology) {}

    private final Description here;
    private final ClusterCalls cluster;
    private final Disks disks;
    private final DeviceReservations reservations;
    private final Trims trims;
    private final OperationLocks locks = new OperationLocks();

    /** Volumes whose final sync has failed and whose failure was already reported to the caller. */
    private final Set<String> knownLost = ConcurrentHashMap.newKeySet();

    private final ReleasedDevices released;

    /** {@code notes} is the directory in which the plugin records its attachments. */
    public Node(Description here, ClusterCalls cluster, Disks disks, Trims trims, Path notes) {
        this.released = new ReleasedDevices(notes);
        this.trims = trims;
        this.here = here;
        this.cluster = cluster;
        this.disks = disks;
        this.reservations = new DeviceReservations(disks);
    }

    NodeGetInfoResponse info() {
        var info =
                NodeGetInfoResponse.newBuilder()
                        .setNodeId(here.id())
                        .setMaxVolumesPerNode(here.mostVolumes());
        here.topology().get().ifPresent(info::setAccessibleTopology);
        return info.build();
    }

    private static String volume(String id) {
        return Names.volumeOf(Requests.required(id, "volume_id"));
    }

    private VolumeRow row(String volume) {
        return cluster.volume(volume).volume();
    }

    private static String type(VolumeCapability capability) {
        String type = capability.getMount().getFsType();
        return type.isEmpty() ? DEFAULT_FS_TYPE : type;
    }

    // ---- staging ----

    void stage(NodeStageVolumeRequest request) {
        String volume = volume(request.getVolumeId());
        Path staging = Requests.path(request.getStagingTargetPath(), "staging_target_path");
        VolumeCapability capability = Requests.required(request.getVolumeCapability());
        VolumeRow row = row(volume);
        String export = request.getPublishContextMap().getOrDefault(Publishing.EXPORT, "");
        if (export.isEmpty()) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    "'publish_context' has no export: publish it first");
        }
        boolean readOnly =
                Requests.readOnly(capability)
                        || publication(row, export).filter(Publication::readOnly).isPresent();
        try (var _ = locks.lock(volume)) {
            boolean fresh = disks.find(volume).isEmpty();
            Path device = attached(row, export, request.getPublishContextMap(), readOnly, staging);
            FirstFormat first = new FirstFormat(cluster, row, () -> hasData(volume, export));
            try {
                if (capability.hasMount()) {
                    reservations.during(
                            volume,
                            device,
                            () -> mount(device, staging, capability, readOnly, first));
                    if (!Names.isOfNfsServer(request.getVolumeId())) {
                        showOnlyExport(device, staging, readOnly);
                    }
                }
                if (!readOnly) {
                    first.end();
                }
            } catch (StorageException | CallFailure e) {
                if (fresh) {
                    undoStaging(volume, device, staging);
                }
                throw e;
            }
        }
    }

    /** Asks over NBD however the volume is attached, because a device does not show its holes. */
    private boolean hasData(String volume, String export) {
        return SnapshotSource.hasData(
                new BulkExport(
                        cluster.servers(volume),
                        export,
                        cluster.tls(),
                        () -> {},
                        BulkExport.TIMEOUT));
    }

    /** The kubelet does not unstage a volume whose staging has failed, so its device would stay. */
    private void undoStaging(String volume, Path device, Path staging) {
        try {
            if (MountTable.read().has(device, staging)) {
                FileSystems.clear(staging);
            }
            disks.detach(volume);
            reservations.releaseUnused();
        } catch (StorageException e) {
            LOG.warn("volume '{}' stays attached: {}", volume, e.getMessage());
        }
    }

    private Path attached(
            VolumeRow row,
            String export,
            Map<String, String> context,
            boolean readOnly,
            Path staging) {
        String volume = row.name();
        Optional<Disk> disk = disks.find(volume);
        if (disk.filter(has -> has.isOf(row) && has.export().equals(export)).isPresent()) {
            return disk.get().device();
        }
        disk.ifPresent(old -> detachRevoked(volume, old, _ -> true));
        released.find(volume)
                .map(device -> MountTable.read().fileSystemsOf(device))
                .filter(mountPoints -> mountPoints.contains(staging))
                .ifPresent(mountPoints -> mountPoints.forEach(FileSystems::unmountLazily));
        released.remove(volume);
        if (disks.removesDevices() && MountTable.read().at(staging).isPresent()) {
            FileSystems.unmountLazily(staging); // its device is gone
        }
        return disks.attach(volume, context, readOnly);
    }

    /** Detaches the device of a revoked publication. Its writes no longer reach the volume. */
    private void detachRevoked(String volume, Disk old, Predicate<Path> unmounted) {
        // The mount of a device node keeps its reservation, until its workload has ended.
        List<Path> mountPoints =
                disks.removesDevices()
                        ? MountTable.read().fileSystemsOf(old.device())
                        : mountPoints(old.device());
        // If the kernel has removed the device meanwhile, another volume may have its name.
        boolean same = !disks.removesDevices() || disks.find(volume).equals(Optional.of(old));
        detach(volume, old);
        if (same) {
            mountPoints.stream().filter(unmounted).forEach(FileSystems::unmountLazily);
        }
    }

    private void detach(String volume, Disk disk) {
        if (!disks.removesDevices()) {
            LoopDevices.findReadOnlyOver(disk.device()).ifPresent(LoopDevices::remove);
        }
        disks.detach(volume);
    }

    /** The mount points of a disk and of the read-only loop device over it. */
    private static List<Path> mountPoints(Path device) {
        MountTable mounts = MountTable.read();
        return Stream.concat(Stream.of(device), LoopDevices.findReadOnlyOver(device).stream())
                .flatMap(each -> mounts.mountPointsOf(each).stream())
                .toList();
    }

    /**
     * Detaches a volume if this node is fenced, without waiting for the kubelet. That unmounts only
     * after the pod's processes have exited, which their blocked requests prevent.
     */
    public void releaseIfFenced(String volume) {
        Optional<Disk> disk = disks.find(volume).filter(found -> fenced(volume, found));
        if (disk.isEmpty()) {
            return;
        }
        LOG.warn("this node is fenced from volume '{}'; detaching it", volume);
        try (var _ = locks.lock(volume);
                var _ = trims.pause(volume)) {
            if (disks.find(volume).equals(disk)) {
                // A container that restarts must find its failed file system, and not
                // an empty directory of the node.
                List<Path> fileSystems = MountTable.read().fileSystemsOf(disk.get().device());
                detachRevoked(volume, disk.get(), at -> !fileSystems.contains(at));
                if (!disks.removesDevices()) {
                    released.add(volume, disk.get().device());
                }
            }
        }
    }

    /** Detaches the volume if this node is fenced, so that blocked requests fail. */
    private void detachIfFenced(String volume) {
        disks.find(volume)
                .filter(disk -> fenced(volume, disk))
                .ifPresent(disk -> detachRevoked(volume, disk, _ -> true));
    }

    /**
     * Whether this node's publication was revoked, or its volume deleted. False if the metadata
     * group is unreachable.
     */
    private boolean fenced(String volume, Disk disk) {
        try {
            VolumeRow row = row(volume);
            return !disk.isOf(row) || publication(row, disk.export()).isEmpty();
        } catch (StorageException e) {
            return e.code() == ErrorCode.NOT_FOUND;
        }
    }

    private static Optional<Publication> publication(VolumeRow volume, String export) {
        return volume.publications().rows().stream()
                .filter(row ->
                        new PublishedName(volume.name(), row.number()).toString().equals(export))
                .findAny();
    }

    private static void mount(
            Path device,
            Path staging,
            VolumeCapability capability,
            boolean readOnly,
            FirstFormat first) {
        String type = type(capability);
        Optional<Mounted> existing = MountTable.read().at(staging);
        if (existing.isEmpty()) {
            if (!readOnly) {
                FileSystems.prepare(device, type, first);
            }
            List<String> flags = capability.getMount().getMountFlagsList();
            FileSystems.mount(device, staging, type, flags, readOnly);
        } else if (!existing.get().isOf(device) || !existing.get().fsType().equals(type)) {
            throw new CallFailure(
                    Status.ALREADY_EXISTS,
                    "%s is already a mount of %s (%s)"
                            .formatted(staging, existing.get().source(), existing.get().fsType()));
        }
        // It may be a clone of a smaller volume, and an earlier call may have failed at this step.
        growFileSystem(device);
    }

    /**
     * Gives the pods of a copy of a shared volume the files that the NFS clients saw. This is
     * decided only while no pod has the file system, because a pod could replace the directory with
     * a link between the check and the mount.
     */
    private static void showOnlyExport(Path device, Path staging, boolean readOnly) {
        ShareLayout layout = new ShareLayout(staging);
        if (layout.exists() && MountTable.read().fileSystemsOf(device).equals(List.of(staging))) {
            FileSystems.bindDirectory(layout.export(), staging, readOnly);
        }
    }

    /** Grows the file system on a device through one of its writable mounts, if it has one. */
    private static void growFileSystem(Path device) {
        MountTable.read().rows().stream()
                .filter(mount -> mount.isOf(device) && !mount.isNode(device) && !mount.readOnly())
                .findFirst()
                .ifPresent(mount -> FileSystems.grow(device, mount.at(), mount.fsType()));
    }

    void unstage(NodeUnstageVolumeRequest request) {
        String volume = volume(request.getVolumeId());
        Path staging = Requests.path(request.getStagingTargetPath(), "staging_target_path");
        try (var _ = locks.lock(volume);
                Trims.Pause pause = trims.pause(volume)) {
            detachIfFenced(volume);
            Optional<Disk> disk = disks.find(volume);
            disk.ifPresent(existing -> sync(volume, existing.device(), staging));
            pause.release(staging);
            FileSystems.clear(staging);
            if (disk.isPresent()) {
                List<Path> users = mountPoints(disk.get().device());
                if (!users.isEmpty()) {
                    throw new CallFailure(
                            Status.FAILED_PRECONDITION,
                            "volume '%s' is still published at %s".formatted(volume, users));
                }
                detach(volume, disk.get());
            } else {
                disks.detach(volume); // clean up after a failed attach
            }
            reservations.releaseUnused();
            knownLost.remove(volume);
            released.remove(volume);
        }
    }

    /**
     * Flushes a volume before it is unstaged. Unmounting is not enough: it flushes only the last
     * mount, and other mount namespaces may still have the file system. The kernel does not retry
     * failed writes, so the first failure is reported to the caller and the next call proceeds.
     */
    private void sync(String volume, Path device, Path staging) {
        try {
            if (MountTable.read().has(device, staging)) {
                FileSystems.sync(staging);
            }
            FileSystems.syncDevice(device);
        } catch (StorageException e) {
            if (knownLost.add(volume)) {
                throw e;
            }
            LOG.error(
                    "volume '{}' is being unstaged although its last writes were lost: {}",
                    volume,
                    e.getMessage());
        }
    }

    // ---- publishing ----

    void publish(NodePublishVolumeRequest request) {
        String volume = volume(request.getVolumeId());
        Path target = Requests.path(request.getTargetPath(), "target_path");
        VolumeCapability capability = Requests.required(request.getVolumeCapability());
        if (request.getStagingTargetPath().isEmpty()) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION, "'staging_target_path' is missing: stage it first");
        }
        Path staging = Path.of(request.getStagingTargetPath());

        try (var _ = locks.lock(volume)) {
            Path device = staged(volume);
            reservations.during(
                    volume, device, () -> bind(request, capability, device, staging, target));
        }
    }

    private void bind(
            NodePublishVolumeRequest request,
            VolumeCapability capability,
            Path device,
            Path staging,
            Path target) {
        boolean writable = !Usage.readOnly(device);
        boolean readOnly = !writable || request.getReadonly() || Requests.readOnly(capability);
        boolean block = capability.hasBlock();
        // A read-only mount of a device node does not prevent writes to the device.
        Path exposed = block && readOnly && writable ? LoopDevices.readOnlyOver(device) : device;
        MountTable mounts = MountTable.read();
        Optional<Mounted> existing = mounts.at(target);
        if (existing.isPresent()) {
            checkSame(existing.get(), exposed, capability, readOnly);
            return;
        }
        checkExclusive(device, staging, capability);
        if (block) {
            reservations.bindNode(volume(request.getVolumeId()), device, exposed, target, readOnly);
        } else if (mounts.has(device, staging)) {
            FileSystems.bind(staging, target, readOnly);
        } else {
            throw notStaged(request.getVolumeId());
        }
    }

    private Path staged(String volume) {
        Optional<Disk> disk = disks.find(volume);
        if (disk.isEmpty()) {
            row(volume); // throws NOT_FOUND if the volume does not exist
            throw notStaged(volume);
        }
        return disk.get().device();
    }

    static CallFailure notStaged(String volume) {
        return new CallFailure(
                Status.FAILED_PRECONDITION, "volume '" + volume + "' is not staged on this node");
    }

    private static void checkSame(
            Mounted existing, Path device, VolumeCapability capability, boolean readOnly) {
        if (!existing.isOf(device)
                || existing.isNode(device) != capability.hasBlock()
                || existing.readOnly() != readOnly) {
            throw new CallFailure(
                    Status.ALREADY_EXISTS,
                    existing.at() + " is already mounted with another source or mode");
        }
    }

    private static void checkExclusive(Path device, Path staging, VolumeCapability capability) {
        boolean alone = mountPoints(device).stream().allMatch(at -> at.equals(staging));
        if (Requests.mode(capability) == Mode.SINGLE_NODE_SINGLE_WRITER && !alone) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    "another workload has exclusive access to the volume");
        }
    }

    void unpublish(NodeUnpublishVolumeRequest request) {
        String volume = volume(request.getVolumeId());
        Path target = Requests.path(request.getTargetPath(), "target_path");
        try (var _ = locks.lock(volume);
                Trims.Pause pause = trims.pause(volume)) {
            detachIfFenced(volume);
            pause.release(target);
            FileSystems.clear(target);
            reservations.releaseUnused();
        }
    }

    // ---- statistics and expansion ----

    NodeGetVolumeStatsResponse stats(NodeGetVolumeStatsRequest request) {
        String volume = volume(request.getVolumeId());
        Path path = Requests.path(request.getVolumePath(), "volume_path");
        if (disks.isLost(volume)) {
            return Usage.response(
                    Usage.ofSize(0),
                    true,
                    "the volume's device is gone; this node was probably fenced");
        }
        Disk disk = at(volume, path);
        List<VolumeUsage> usage = Usage.of(path, disk.device());
        return fenced(volume, disk)
                ? Usage.response(
                        usage, true, "this node is fenced: the volume is no longer published to it")
                : Usage.response(usage, false, "the volume is published to this node");
    }

    /** The volume's disk, which must be mounted at the given path. */
    private Disk at(String volume, Path path) {
        return disks.find(volume)
                .filter(disk -> mountPoints(disk.device()).contains(path))
                .orElseThrow(() ->
                        new CallFailure(
                                Status.NOT_FOUND,
                                "volume '%s' is not mounted at %s".formatted(volume, path)));
    }

    NodeExpandVolumeResponse expand(NodeExpandVolumeRequest request) {
        String volume = volume(request.getVolumeId());
        Path path = Requests.path(request.getVolumePath(), "volume_path");
        try (var _ = locks.lock(volume)) {
            long bytes = row(volume).sizeBytes();
            Disk disk = at(volume, path);
            if (Usage.size(disk.device()) < bytes) {
                disks.grow(volume, bytes);
            }
            LoopDevices.findReadOnlyOver(disk.device()).ifPresent(LoopDevices::grow);
            growFileSystem(disk.device());
            return NodeExpandVolumeResponse.newBuilder().setCapacityBytes(bytes).build();
        }
    }
}
