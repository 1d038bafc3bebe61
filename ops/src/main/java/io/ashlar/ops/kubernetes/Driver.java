package io.ashlar.ops.kubernetes;

import csi.v1.Csi.ControllerGetCapabilitiesRequest;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.UnixServer;
import io.ashlar.ops.kubernetes.claim.ClaimMonitor;
import io.ashlar.ops.kubernetes.claim.Claims;
import io.ashlar.ops.kubernetes.claim.EarlierBackups;
import io.ashlar.ops.kubernetes.claim.Kubernetes;
import io.ashlar.ops.kubernetes.claim.Restores;
import io.ashlar.ops.kubernetes.controller.GroupSnapshots;
import io.ashlar.ops.kubernetes.controller.Listing;
import io.ashlar.ops.kubernetes.controller.SnapshotMetadata;
import io.ashlar.ops.kubernetes.controller.Snapshots;
import io.ashlar.ops.kubernetes.controller.VolumeReplication;
import io.ashlar.ops.kubernetes.controller.Volumes;
import io.ashlar.ops.kubernetes.node.Cgroups;
import io.ashlar.ops.kubernetes.node.Disks;
import io.ashlar.ops.kubernetes.node.FuseDisks;
import io.ashlar.ops.kubernetes.node.Heartbeats;
import io.ashlar.ops.kubernetes.node.KernelDisks;
import io.ashlar.ops.kubernetes.node.Node;
import io.ashlar.ops.kubernetes.node.NodeKey;
import io.ashlar.ops.kubernetes.node.NodeService;
import io.ashlar.ops.kubernetes.node.NvmeDisks;
import io.ashlar.ops.kubernetes.node.NvmeHost;
import io.ashlar.ops.kubernetes.node.NvmeNotes;
import io.ashlar.ops.kubernetes.node.Trims;
import io.ashlar.ops.kubernetes.publish.NvmePublications;
import io.ashlar.ops.kubernetes.publish.Publishing;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Identity;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.ServiceCapabilities;
import io.ashlar.ops.kubernetes.service.Sharing;
import io.ashlar.ops.kubernetes.service.Zones;
import io.ashlar.ops.kubernetes.share.ShareStore;
import io.ashlar.ops.kubernetes.share.Shares;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The CSI driver: serves its gRPC services on a Unix socket. */
public final class Driver implements AutoCloseable {

    /** Which services the driver provides. */
    public enum Mode {
        /** The Controller service, which creates and deletes volumes. One runs per cluster. */
        CONTROLLER,
        /** The Node service, which attaches and mounts volumes. One runs on each node. */
        NODE,
        /** Both services. */
        ALL
    }

    /** How a node attaches volumes as block devices. */
    public enum Way {
        /** With the kernel's NBD driver. */
        KERNEL,
        /**
         * With qemu-storage-daemon and a loop device, for nodes without the kernel's NBD driver.
         */
        FUSE,
        /** With the kernel's NVMe over TCP driver, through several servers at once. */
        NVME
    }

    /**
     * The options of the Node service.
     *
     * @param name the node's name, unique in the cluster
     * @param zone the node's zone; if empty, the zone of the storage server that has the same name
     *     as the node
     * @param way the method of attaching volumes
     * @param mostVolumes the maximum number of attached volumes; 0 for no limit
     * @param notes the directory that records which volumes are attached through FUSE or NVMe
     * @param cgroupRoot the host's cgroup file system, to which FUSE daemons are moved
     */
    public record NodeOptions(
            String name,
            Optional<String> zone,
            Way way,
            long mostVolumes,
            Path notes,
            Optional<Path> cgroupRoot) {}

    private final ClusterCalls cluster;
    private final DriverOptions options;
    private final Methods methods = new Methods();

    /** What {@link #close} runs, in this order. */
    private final List<Runnable> stops = new ArrayList<>();

    private Driver(ClusterCalls cluster, DriverOptions options) {
        this.cluster = cluster;
        this.options = options;
    }

    /** The CSI node id of a node that attaches with NBD. Volumes are published to this id. */
    public static String nodeId(String name) {
        return Publishing.NODE + name;
    }

    /**
     * Starts the background work of the driver, which runs until it is closed.
     *
     * @param keys asked for the master keys whenever an encrypted volume is created
     * @param topology whether to report zones to Kubernetes
     */
    public static Driver start(
            ClusterCalls cluster,
            Supplier<MasterKeys> keys,
            Mode mode,
            boolean topology,
            NodeOptions node,
            DriverOptions options) {
        Driver driver = new Driver(cluster, options);
        Zones zones = new Zones(cluster, topology);
        new Identity(mode != Mode.NODE, zones).addTo(driver.methods);
        if (mode != Mode.NODE) {
            driver.startController(zones, keys);
        }
        if (mode != Mode.CONTROLLER) {
            driver.startNode(zones, node);
        }
        return driver;
    }

    public Methods methods() {
        return methods;
    }

    /** Serves the methods on a socket until the driver is closed. */
    public void listen(Path socket) {
        stops.addFirst(UnixServer.start(socket, methods)::close);
    }

    private void startController(Zones zones, Supplier<MasterKeys> keys) {
        OperationLocks locks = new OperationLocks();
        Claims claims = claims(keys, locks);
        Sharing sharing = options.shares().map(this::shares).orElse(Sharing.NONE);
        new Volumes(cluster, zones, keys, locks, claims, sharing).addTo(methods);
        new Publishing(cluster, locks, sharing, options.kubernetes()).addTo(methods);
        Snapshots snapshots = new Snapshots(cluster, locks);
        snapshots.addTo(methods);
        new GroupSnapshots(cluster, snapshots, locks).addTo(methods);
        new SnapshotMetadata(cluster).addTo(methods);
        new Listing(cluster).addTo(methods);
        new VolumeReplication(cluster, locks).addTo(methods);
        methods.add(
                ControllerGetCapabilitiesRequest.parser(), _ -> ServiceCapabilities.ofController());
    }

    private void startNode(Zones zones, NodeOptions here) {
        checkNothingIsAttachedAnotherWay(here);
        String id =
                here.way() == Way.NVME ? Publishing.nvmeNodeId(here.name()) : nodeId(here.name());
        Disks disks = disks(here, id);
        Supplier<List<String>> attached = () -> attachedVolumes(here.way(), here.notes());
        Trims trims = new Trims(Trims.Host.local(attached, disks), Trims.Timeouts.DEFAULT);
        options.trimEvery()
                .map(every -> Trims.times(every, here.name()))
                .ifPresent(times -> start(Thread.ofVirtual(), "trim", () -> trims.repeat(times)));
        stops.add(trims::killAll);
        Node.Description description =
                new Node.Description(
                        id, here.mostVolumes(), () -> zones.ofNode(here.name(), here.zone()));
        Node node = new Node(description, cluster, disks, trims, here.notes());
        new NodeService(node, here.notes()).addTo(methods);
        Heartbeats heartbeats =
                new Heartbeats(cluster, here.name(), attached, node::releaseIfFenced);
        start(Thread.ofPlatform().daemon(), "heartbeats", heartbeats::repeat);
        stops.add(disks::close);
    }

    private void start(Thread.Builder kind, String name, Runnable task) {
        stops.add(kind.name(name).start(task)::interrupt);
    }

    private Claims claims(Supplier<MasterKeys> keys, OperationLocks locks) {
        Restores restores =
                new Restores(cluster, () -> Volumes.newKey(cluster, keys), options.restoreWait());
        stops.add(restores::close);
        Optional<Kubernetes> kubernetes = options.kubernetes().map(Kubernetes::new);
        kubernetes.ifPresent(api -> {
            ClaimMonitor monitor =
                    new ClaimMonitor(
                            cluster, api, restores, locks, options.store(), InstantSource.system());
            start(Thread.ofVirtual(), "claim-monitor", monitor::repeat);
        });
        return new Claims(
                cluster,
                kubernetes,
                options.store(),
                options.allowedRestores(),
                restores,
                new EarlierBackups(cluster, options.restoreWait()));
    }

    private Disks disks(NodeOptions node, String id) {
        Function<String, List<HostPort>> servers = volume -> cluster.servers(volume, node.name());
        return switch (node.way()) {
            case KERNEL -> new KernelDisks(servers, cluster.connector());
            case FUSE ->
                    new FuseDisks(
                            node.notes(),
                            node.cgroupRoot().map(Cgroups::new),
                            servers,
                            cluster.connector());
            case NVME ->
                    new NvmeDisks(
                                    NvmeHost.local(),
                                    id,
                                    new NvmeNotes(node.notes()),
                                    new NvmePublications(cluster, id)::addresses,
                                    new NodeKey(options.nvmeAuth(), id, cluster),
                                    NvmeDisks.DEVICE_TIMEOUT)
                            .startRepairs();
        };
    }

    private static List<String> attachedVolumes(Way way, Path notes) {
        return switch (way) {
            case KERNEL -> KernelDisks.volumes().toList();
            case FUSE -> FuseDisks.volumes(notes).toList();
            case NVME -> new NvmeNotes(notes).volumes();
        };
    }

    private Sharing shares(DriverOptions.ShareOptions given) {
        ShareStore store = new ShareStore(options.kubernetes().orElseThrow(), given.namespace());
        Shares shares =
                new Shares(
                        cluster,
                        store,
                        given.podTemplate(),
                        given.trustedNetwork(),
                        InstantSource.system());
        start(Thread.ofVirtual(), "shares", shares::repeat);
        return shares;
    }

    /** The plugin would report such a volume as unstaged, without flushing or detaching it. */
    static void checkNothingIsAttachedAnotherWay(NodeOptions options) {
        List<String> volumes =
                Stream.of(Way.values())
                        .filter(way -> way != options.way())
                        .flatMap(way -> attachedVolumes(way, options.notes()).stream())
                        .toList();
        if (!volumes.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "this node has attached %s in another way: restore the previous --attach, and drain the node before you change it"
                            .formatted(volumes));
        }
    }

    /** Stops serving. Attached volumes stay attached. */
    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
