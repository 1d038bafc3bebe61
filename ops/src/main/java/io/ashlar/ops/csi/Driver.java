package io.ashlar.ops.csi;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.rpc.Rpc;
import io.ashlar.ops.csi.message.IdentityCalls.Nothing;
import java.nio.file.Path;
import java.util.Optional;

/** The CSI driver: serves the Identity, Controller and Node services on a Unix socket. */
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
        FUSE
    }

    /**
     * The options of the Node service.
     *
     * @param name the node's name, unique in the cluster
     * @param zone the node's zone; if empty, the zone of the storage server that has the same name
     *     as the node
     * @param way the method of attaching volumes
     * @param mostVolumes the maximum number of attached volumes; 0 for no limit
     * @param notes the directory that records which volumes are attached through FUSE
     */
    public record NodeOptions(
            String name, Optional<String> zone, Way way, long mostVolumes, Path notes) {}

    private final Rpc.Server server;
    private final Optional<Disks> disks;

    private Driver(Rpc.Server server, Optional<Disks> disks) {
        this.server = server;
        this.disks = disks;
    }

    /** The CSI node id for a node name. Volumes are published to this id. */
    public static String nodeId(String name) {
        return Publishing.NODE + name;
    }

    /**
     * Starts the driver, which serves until it is closed.
     *
     * @param keys the master keys that wrap the keys of new encrypted volumes
     * @param topology whether to report zones to Kubernetes
     */
    public static Driver start(
            Rpc rpc,
            Path socket,
            Cluster cluster,
            MasterKeys keys,
            Mode mode,
            boolean topology,
            NodeOptions options) {
        Zones zones = new Zones(cluster, topology);
        Methods methods = new Methods();
        new Identity(cluster, mode != Mode.NODE, zones).addTo(methods);
        if (mode != Mode.NODE) {
            OperationLocks locks = new OperationLocks();
            new Volumes(cluster, zones, keys, locks).addTo(methods);
            new Publishing(cluster, locks).addTo(methods);
            new Snapshots(cluster, locks).addTo(methods);
            new Listing(cluster).addTo(methods);
            methods.add(
                    "Controller/ControllerGetCapabilities",
                    Nothing.class,
                    _ -> ServiceCapabilities.ofController());
        }
        Optional<Disks> disks = Optional.empty();
        if (mode != Mode.CONTROLLER) {
            disks =
                    Optional.of(
                            switch (options.way()) {
                                case KERNEL -> new KernelDisks(cluster::servers);
                                case FUSE ->
                                        new FuseDisks(
                                                options.notes(),
                                                volume -> cluster.servers(volume).getFirst());
                            });
            Node.Description description =
                    new Node.Description(
                            nodeId(options.name()),
                            options.mostVolumes(),
                            () -> zones.ofNode(options.name(), options.zone()));
            new Node(description, cluster, disks.get()).addTo(methods);
        }
        return new Driver(rpc.serve(socket, methods), disks);
    }

    /** Stops serving. Attached volumes stay attached. */
    @Override
    public void close() {
        server.close();
        disks.ifPresent(Disks::close);
    }
}
